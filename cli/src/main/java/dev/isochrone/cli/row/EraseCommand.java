package dev.isochrone.cli.row;

import com.google.common.collect.Lists;
import com.google.common.graph.Traverser;
import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.backup.ErasureEffect;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.Ancestry;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone erase}. */
@Command(
    name = "erase",
    description = {
      "Erases the rows of a prefix in all regions, with their history and conflict records.",
      "It follows foreign keys, and covers indexes and materialized views.",
      "Restores leave them out. It reports where their bytes remain, and until when."
    },
    footer = "  isochrone erase orders eu-west/42 --yes")
public final class EraseCommand extends ClientCommand {
  /** A place that may still have bytes of the rows. */
  private record Remainder(String where, String what, String until) {}

  private static final TableColumns<Remainder> REMAINDERS =
      new TableColumns<Remainder>()
          .add("BYTES REMAIN IN", "where", Remainder::where)
          .add("OF", "what", Remainder::what)
          .add("UNTIL", "until", Remainder::until);

  private static final TableColumns<ErasureEffect> EFFECTS =
      new TableColumns<ErasureEffect>()
          .add("RELATION", "relation", ErasureEffect::relation)
          .add("ACTION", "action", ErasureEffect::action)
          .add("ROWS", "rows", ErasureEffect::rows);

  /** A segment of history spans an eighth of the window, and leaves the disk as a whole. */
  private static final int SEGMENTS_PER_WINDOW = 8;

  @Parameters(index = "0", paramLabel = "TABLE", description = "The table, such as orders.")
  private String table = "";

  @Parameters(
      index = "1",
      paramLabel = "PREFIX",
      description = "The first components of the keys, such as eu-west/42.")
  private String prefix = "";

  @Option(names = "--yes", description = "Confirm: this can't be undone.")
  private boolean isConfirmed;

  @Option(names = "--dry-run", description = "Only count the rows of each table.")
  private boolean isDryRun;

  public EraseCommand() {
    super(/* timeoutSeconds= */ 30);
  }

  @Override
  protected ExitCode run() throws Exception {
    if (prefix.isEmpty()) {
      throw new InputException(
          "the prefix is empty; to erase all rows, run 'isochrone table drop --purge'");
    }
    IsochroneClient client = connect();
    Table rows = client.table(table);
    TableSpec spec = client.directory().table(rows.name()).orElseThrow();
    Key first = HomePrefixes.parse(client, spec, prefix).get(0);
    if (isDryRun) {
      output.print(new CommandOutput().table("effects", EFFECTS, rows.previewErasure(first)));
      return ExitCode.DONE;
    } else if (!isConfirmed) {
      throw new InputException(
          "this erases the rows for good, also for restores; see what it reaches with --dry-run, and confirm with --yes");
    }
    Table.Erased erased = rows.erase(first);
    CommandOutput result =
        new CommandOutput()
            .add("erased rows", "rows", erased.rows())
            .add("at", "time", MomentText.time(erased.at()));
    if (!erased.effects().isEmpty()) {
      result.line("").table("effects", EFFECTS, erased.effects());
    }
    output.print(
        result
            .line("")
            .table(
                "remains",
                REMAINDERS,
                remainders(client, spec, Instant.ofEpochMilli(erased.at().millis()))));
    return ExitCode.DONE;
  }

  private static List<Remainder> remainders(IsochroneClient client, TableSpec spec, Instant at)
      throws RefusedException {
    List<TableSpec> tables = withDescendants(client.directory().sqlTables(), spec);
    List<Remainder> all = new ArrayList<>();
    tables.forEach(each -> history(each, at).ifPresent(all::add));
    all.add(
        new Remainder(
            "traces of deletions", "keys", "the nodes' retention.deleted-rows has passed"));
    all.add(
        new Remainder(
            "logs, checkpoints, store files",
            "unreachable versions",
            "later writes have replaced them"));
    all.addAll(otherTables(client, tables));
    all.add(
        new Remainder(
            "backups, if any",
            "versions that restores leave out",
            "the chains from before now are pruned"));
    return all;
  }

  /** The table, and those that an erasure can reach from it by foreign keys and views. */
  private static List<TableSpec> withDescendants(SqlTables all, TableSpec root) {
    Traverser<TableSpec> children =
        Traverser.forGraph(parent ->
            all.linkedTo(parent.name()).stream()
                .filter(child -> !child.attributes().links().isInternal())
                .toList());
    return Lists.newArrayList(children.breadthFirst(root));
  }

  private static Optional<Remainder> history(TableSpec table, Instant at) {
    Duration window = table.attributes().history();
    Instant end =
        at.plus(window).plus(window.dividedBy(SEGMENTS_PER_WINDOW)).truncatedTo(ChronoUnit.SECONDS);
    String until = end + ", or 'isochrone history purge " + table.name() + "'";
    return window.isZero()
        ? Optional.empty()
        : Optional.of(new Remainder("history", "hidden versions", until));
  }

  /**
   * Lists the other tables that may still have the rows: the originals, restored copies and
   * predecessors of these tables, and dropped tables of the same names. A predecessor is a table
   * that a load has replaced.
   */
  private static List<Remainder> otherTables(IsochroneClient client, List<TableSpec> tables)
      throws RefusedException {
    Directory directory = client.directory();
    ClusterId cluster = directory.cluster().id();
    List<TableSpec> inUse = directory.sqlTables().inUse().toList();
    List<Remainder> all = new ArrayList<>();
    for (TableSpec table : tables) {
      for (TableSpec copy : Ancestry.relativesOf(cluster, table, inUse)) {
        all.add(
            new Remainder(
                "table " + copy.label(),
                "rows that a restore has copied",
                "you erase them there too"));
      }
    }
    KeptUntil keptUntil = new KeptUntil(client.schema().keptUntil());
    for (TableSpec dropped : client.schema().droppedTables()) {
      if (tables.stream().anyMatch(table -> mayHaveRowsOf(cluster, dropped, table))) {
        TableSpec former = dropped.undropped();
        boolean isClosed =
            dropped.attributes().ancestry().hasErasedRows()
                || former.attributes().links().isInternal();
        all.add(
            new Remainder(
                "dropped table " + dropped.id(),
                isClosed ? "rows that only administrators reach" : "rows, for an undrop",
                "%s, or 'isochrone table drop %s --purge --id %s'"
                    .formatted(keptUntil.text(dropped), former.name(), dropped.id())));
      }
    }
    return all;
  }

  private static boolean mayHaveRowsOf(ClusterId cluster, TableSpec dropped, TableSpec table) {
    TableSpec former = dropped.undropped();
    return Ancestry.rootOf(cluster, dropped).equals(Ancestry.rootOf(cluster, table))
        || former.name().equals(table.name())
        || former.attributes().links().follows(table.name());
  }
}
