package dev.isochrone.cli.conflict;

import com.google.common.base.Joiner;
import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.CommandGroup;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.importer.format.DocumentJson;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.wire.conflict.LostTransaction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone lost}. */
@Command(
    name = "lost",
    description = "Shows, replays and drops the transactions that failovers have lost.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      LostCommand.ListLost.class,
      LostCommand.Show.class,
      LostCommand.Replay.class,
      LostCommand.Drop.class,
      HelpCommand.class
    })
public final class LostCommand extends CommandGroup {
  private static final String ID = "The id of a transaction, as printed by 'isochrone lost list'.";
  private static final String UNKNOWN = "no lost transaction has this id";

  private static final TableColumns<LostTransaction> TRANSACTIONS =
      new TableColumns<LostTransaction>()
          .add("ID", "id", LostTransaction::id)
          .text("COMMITTED", lost -> Instant.ofEpochMilli(lost.committedAt().millis()))
          .json("committed_at", LostTransaction::committedAt)
          .text("ROWS", lost -> Joiner.on(", ").withKeyValueSeparator(" ").join(lost.rows()))
          .json("rows", LostTransaction::rows)
          .add("STATE", "state", lost -> lost.settled().map(ConflictPrinter::state).orElse("lost"))
          .add("MAY BE INCOMPLETE", "incomplete", LostTransaction::incomplete);

  private static final TableColumns<LostTransaction.Row> ROWS =
      new TableColumns<LostTransaction.Row>()
          .add("TABLE", "table", LostTransaction.Row::table)
          .text("KEY", row -> DocumentJson.text(row.key()))
          .text("BASE", row -> textOf(row.base()))
          .text("LOST", row -> row.document().map(DocumentJson::text).orElse("deleted"))
          .text("PRESENT", row -> textOf(row.present()))
          .json("key", row -> DocumentJson.toJson(row.key()))
          .json("deleted", row -> row.document().isEmpty())
          .json("row", row -> row.document().map(DocumentJson::toJson))
          .json("base_known", row -> row.base().isPresent())
          .json("base", row -> documentOf(row.base()).map(DocumentJson::toJson))
          .json("present_known", row -> row.present().isPresent())
          .json("present", row -> documentOf(row.present()).map(DocumentJson::toJson));

  private static String textOf(Optional<LostTransaction.Content> content) {
    return documentOf(content)
        .map(DocumentJson::text)
        .orElse(content.isPresent() ? "no row" : "unknown");
  }

  private static Optional<Document> documentOf(Optional<LostTransaction.Content> content) {
    return content.flatMap(LostTransaction.Content::document);
  }

  @Command(
      name = "list",
      description = "Lists the lost transactions of all tables, the oldest first.",
      footer = "  isochrone lost list -o json")
  static final class ListLost extends ClientCommand {
    @Option(names = "--settled", description = "Also list replayed and dropped transactions.")
    private boolean withSettled;

    @Override
    protected ExitCode run() throws Exception {
      IsochroneClient client = connect();
      List<LostTransaction> all = new ArrayList<>();
      String after = "";
      // The list comes in pages, and ends with an empty one.
      while (all.addAll(client.lostTransactions().list(after, withSettled))) {
        after = all.get(all.size() - 1).id();
      }
      CommandOutput result = new CommandOutput().table("transactions", TRANSACTIONS, all);
      Set<Region> awaited = client.directory().overrides().versions().failovers().keySet();
      awaited.forEach(region -> result.line("more can arrive when " + region + " returns"));
      output.print(result.json("open_failovers", awaited));
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "show",
      description = "Shows the rows of a lost transaction: before it, as it wrote them, and now.",
      footer = "  isochrone lost show ID")
  static final class Show extends ClientCommand {
    @Parameters(paramLabel = "ID", description = ID)
    private String id = "";

    @Override
    protected ExitCode run() throws Exception {
      LostTransaction.Page page = connect().lostTransactions().show(id);
      if (page.transactions().isEmpty()) {
        output.print(new CommandOutput().line(UNKNOWN).json("found", false));
        return ExitCode.NEGATIVE;
      }
      LostTransaction lost = page.transactions().get(0);
      output.print(
          new CommandOutput()
              .table(TRANSACTIONS.headers(), List.of(TRANSACTIONS.cells(lost)))
              .json(TRANSACTIONS.toJson(lost))
              .line("")
              .table("writes", ROWS, page.rows())
              .json("found", true));
      return ExitCode.DONE;
    }
  }

  abstract static class Settle extends ClientCommand {
    @Parameters(arity = "0..1", paramLabel = "ID", description = ID)
    private String id = "";

    @Option(names = "--all", description = "All lost transactions, the oldest first.")
    private boolean isAll;

    ExitCode settle(Settlement settlement, boolean isPartial) throws Exception {
      if (isAll != id.isEmpty()) {
        throw new InputException("give either the ID of a transaction or --all");
      }
      var lost = connect().lostTransactions();
      String done = ConflictPrinter.state(settlement);
      CommandOutput result = new CommandOutput();
      if (!isAll) {
        boolean isFound = lost.settle(id, settlement, isPartial);
        output.print(isFound ? result.add(done, done, 1) : result.line(UNKNOWN).json(done, 0));
        return isFound ? ExitCode.DONE : ExitCode.NEGATIVE;
      }
      LostTransaction.Settled all = lost.settleAll(settlement, isPartial);
      result.add(done, done, all.count()).json("skipped", all.skipped());
      all.skipped().forEach((skipped, reason) -> result.text("skipped", skipped + ": " + reason));
      output.print(result);
      return all.skipped().isEmpty() ? ExitCode.DONE : ExitCode.READ_AGAIN;
    }
  }

  @Command(
      name = "replay",
      description = {
        "Writes the rows of a lost transaction again, all or none, under the present constraints.",
        "Refused if one of the rows has changed since. Repeating the command is safe."
      },
      footer = "  isochrone lost replay --all")
  static final class Replay extends Settle {
    @Option(
        names = "--overwrite",
        description =
            "Also replace rows that have changed, which destroys these changes. See 'isochrone lost show' first.")
    private boolean isOverwrite;

    @Option(
        names = "--partial",
        description = "Replay even if rows may be missing or can't return.")
    private boolean isPartial;

    @Override
    protected ExitCode run() throws Exception {
      return settle(isOverwrite ? Settlement.OVERWRITE : Settlement.REPLAY, isPartial);
    }
  }

  @Command(
      name = "drop",
      description = "Gives a lost transaction up. It can be shown until its records expire.",
      footer = "  isochrone lost drop ID")
  static final class Drop extends Settle {
    @Override
    protected ExitCode run() throws Exception {
      return settle(Settlement.DROP, /* isPartial= */ false);
    }
  }
}
