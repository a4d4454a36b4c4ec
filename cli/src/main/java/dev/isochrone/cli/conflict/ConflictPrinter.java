package dev.isochrone.cli.conflict;

import dev.isochrone.cli.command.TokenFormat;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.importer.format.DocumentJson;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.wire.conflict.Conflict;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Prints conflict records as text or JSON. */
final class ConflictPrinter {
  private static final String LATE = "failover: the write reached the row's new home too late";

  private static final TableColumns<Conflict.Writing> WRITING =
      new TableColumns<Conflict.Writing>()
          .json("version", Conflict.Writing::version)
          .json("at", ConflictPrinter::time)
          .json("region", Conflict.Writing::region);

  private ConflictPrinter() {}

  /** The columns for conflicts of one table. */
  static TableColumns<Conflict> columns(List<Conflict> conflicts) {
    boolean isTransactional =
        conflicts.stream().anyMatch(conflict -> conflict.committedAt().isPresent());
    TableColumns<Conflict> columns =
        new TableColumns<Conflict>()
            .json("id", conflict -> TokenFormat.format(conflict.id()))
            .add("KEY", "key", conflict -> KeyText.format(conflict.key()), KeyText::forTerminal)
            .text("LOST", conflict -> time(conflict.loser()))
            .text("OF REGION", conflict -> region(conflict.loser()))
            .json("loser", conflict -> WRITING.toJson(conflict.loser()))
            .json("deleted", conflict -> conflict.document().isEmpty())
            .json("row", conflict -> conflict.document().map(DocumentJson::toJson))
            .text("TO", conflict -> time(conflict.winner()))
            .text("OF REGION", conflict -> region(conflict.winner()))
            .json("winner", conflict -> WRITING.toJson(conflict.winner()))
            .json("policy", ConflictPrinter::policy)
            .json("policy_version", conflict -> conflict.policy().version())
            .add("STATE", "state", ConflictPrinter::state);
    return (isTransactional
            ? columns.add("TRANSACTION", "committed_at", Conflict::committedAt)
            : columns)
        .text("ID", conflict -> TokenFormat.format(conflict.id()));
  }

  static CommandOutput output(Optional<Conflict> found) {
    CommandOutput output = new CommandOutput();
    if (found.isEmpty()) {
      output.text("conflict", "no conflict with this id in the caller's region");
    } else {
      Conflict conflict = found.get();
      output
          .text("key", KeyText.forTerminal(KeyText.format(conflict.key())))
          .text("lost", conflict.document().map(DocumentJson::text).orElse("a deletion"))
          .text("written", written(conflict.loser()))
          .text("replaced", written(conflict.winner()))
          .text(
              "policy",
              conflict.late()
                  ? LATE
                  : policy(conflict) + ", version " + conflict.policy().version())
          .text("state", state(conflict))
          .json(columns(List.of(conflict)).toJson(conflict));
      conflict.committedAt().ifPresent(time -> output.text("transaction", time));
    }
    return output.json("found", found.isPresent());
  }

  private static String written(Conflict.Writing writing) {
    return time(writing) + " in " + region(writing) + " (" + writing.version() + ")";
  }

  private static String policy(Conflict conflict) {
    return conflict.late()
        ? "failover"
        : conflict.policy().policy().name().toLowerCase(Locale.ROOT);
  }

  private static String state(Conflict conflict) {
    return conflict
        .settled()
        .map(ConflictPrinter::state)
        .orElse(conflict.withdrawn() ? "withdrawn" : "recorded");
  }

  static String state(Settlement settlement) {
    return settlement.state().name().toLowerCase(Locale.ROOT);
  }

  private static String region(Conflict.Writing writing) {
    return writing.region().map(Region::name).orElse("unknown");
  }

  private static Instant time(Conflict.Writing writing) {
    return Instant.ofEpochMilli(writing.version().stamp().at().millis());
  }
}
