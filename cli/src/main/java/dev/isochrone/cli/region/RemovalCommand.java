package dev.isochrone.cli.region;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.OutputValue;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RegionRemovals;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.wire.cluster.RemovalOrder;
import dev.isochrone.wire.cluster.RemovalPreview;
import dev.isochrone.wire.cluster.RemovalPreview.TableChange;
import java.io.Console;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options and steps that {@code region remove} and {@code region forget} share. */
abstract class RemovalCommand extends ClientCommand {
  /** With fewer voters, the loss of one leaves no majority. */
  private static final int SAFE_VOTERS = 3;

  @Parameters(paramLabel = "REGION", description = "The region.")
  private String name = "";

  @Option(
      names = "--to",
      paramLabel = "HEIR",
      description =
          "The new home of its rows, where residency allows it (default: the nearest region with a copy). Tables by hash or location spread them over their other regions.")
  private String heir = "";

  @Option(names = "--dry-run", description = "Only check, and show what would happen.")
  private boolean isDryRun;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      defaultValue = "600",
      description =
          "How long to wait for the end (default: ${DEFAULT-VALUE}). Then the exit code is 3, and the removal goes on.")
  private int waitSeconds;

  void remove(boolean isLost) throws InputException, RefusedException, InterruptedException {
    RemovalOrder order =
        new RemovalOrder(
            Inputs.region("", name),
            heir.isEmpty() ? Optional.empty() : Optional.of(Inputs.region("", heir)),
            isLost);
    if (waitSeconds < 0) {
      throw new InputException("--wait " + waitSeconds + ": must not be negative");
    }
    IsochroneClient client = connect();
    RegionRemovals removals = client.removals();
    CopyWarnings warnings = CopyWarnings.of(client.directory(), order);
    if (isDryRun) {
      RemovalPreview preview = removals.preview(order);
      output.print(
          describe(order, preview, warnings)
              .text("dry run", "nothing has changed")
              .json("removed", preview.isAlreadyRemoved()));
      return;
    } else if (!yes) {
      confirm(order, removals.preview(order), warnings, System.console());
    }
    CommandOutput result = describe(order, removals.begin(order), warnings);
    try {
      SortedSet<NodeId> silent =
          removals.await(order.region(), Duration.ofSeconds(waitSeconds), this::printProgress);
      output.print(
          result
              .text("removed", order.region())
              .json("removed", true)
              .text(
                  "known to",
                  silent.isEmpty()
                      ? "all remaining nodes"
                      : "all but these nodes, which do not answer: " + OutputValue.text(silent))
              .json("not_known_to", silent)
              .text("next", "stop its servers for good, and delete it from the cluster's file"));
    } catch (RefusedException e) {
      result.toText().forEach(err()::println); // It can't be shown after the end.
      throw e;
    }
  }

  private void printProgress(String waitsFor) {
    err().println("waiting for " + waitsFor);
    err().flush();
  }

  private static void confirm(
      RemovalOrder order, RemovalPreview preview, CopyWarnings warnings, @Nullable Console console)
      throws InputException {
    if (preview.isAlreadyRemoved()) {
      return;
    } else if (console == null) {
      throw new InputException(
          "this removes "
              + order.region()
              + " for good; see --dry-run and, without a terminal, confirm with --yes");
    }
    describe(order, preview, warnings).toText().forEach(console.writer()::println);
    String typed =
        console.readLine(
            "This removes %s for good. To confirm, type the region's name: ", order.region());
    if (typed == null || !typed.strip().equals(order.region().name())) {
      throw new InputException("the name does not match; the region was not removed");
    }
  }

  private static CommandOutput describe(
      RemovalOrder order, RemovalPreview preview, CopyWarnings warnings) {
    CommandOutput result =
        new CommandOutput()
            .json("region", order.region())
            .json("already_removed", preview.isAlreadyRemoved());
    boolean isLost = preview.tables().stream().anyMatch(table -> table.lostAfter().isPresent());
    if (preview.tables().isEmpty()) {
      result
          .json("tables", List.of())
          .text(
              "region",
              order.region()
                  + (preview.isAlreadyRemoved()
                      ? " was removed before"
                      : " is the home of no rows"));
    } else {
      result.table("tables", columns(isLost), preview.tables()).line("");
    }
    if (isLost) {
      result.text(
          "lost",
          "later writes of "
              + order.region()
              + " may be in no other region; their number can't be known");
    }
    warnings.addTo(result);
    return result
        .json("voters", preview.voters())
        .text(
            "voters",
            OutputValue.text(preview.voters())
                + (preview.voters().size() < SAFE_VOTERS
                    ? "; without any one of them, tables and regions can't change, and region leases run out"
                    : ""));
  }

  private static TableColumns<TableChange> columns(boolean isLost) {
    TableColumns<TableChange> columns =
        new TableColumns<TableChange>()
            .add("TABLE", "table", TableChange::table)
            .add("NEW HOMES", "new_homes", TableChange::newHomes)
            .text("ROWS THAT MOVE", RemovalCommand::movingRows)
            .json("rows", TableChange::rows)
            .json("inherited_rows_max", TableChange::inheritedRowsMax);
    return isLost
        ? columns
            .text(
                "WRITES MAY BE LOST AFTER",
                table ->
                    table
                        .lostAfter()
                        .map(at ->
                            at.equals(HlcTimestamp.MIN)
                                ? "any time"
                                : Instant.ofEpochMilli(at.millis()).toString()))
            .json("lost_after", TableChange::lostAfter)
        : columns;
  }

  private static String movingRows(TableChange table) {
    if (table.newHomes().isEmpty()) {
      return "-";
    }
    return table
        .rows()
        .map(rows ->
            table.inheritedRowsMax() == 0
                ? String.format(Locale.ROOT, "%,d", rows)
                : String.format(Locale.ROOT, "%,d to %,d", rows, rows + table.inheritedRowsMax()))
        .orElse("?");
  }
}
