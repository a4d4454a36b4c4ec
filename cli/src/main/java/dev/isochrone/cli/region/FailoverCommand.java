package dev.isochrone.cli.region;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.client.FailoverPreview;
import dev.isochrone.client.FailoverPreview.Loss;
import dev.isochrone.client.FailoverPreview.TableChange;
import dev.isochrone.client.Failovers;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.diagnosis.OpenFailovers;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.Cut;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.server.config.DurationText;
import dev.isochrone.wire.failover.FailoverOrder;
import java.io.Console;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone region failover}. */
@Command(
    name = "failover",
    description = {
      "Gives the rows of a region that does not answer to other regions.",
      "Its writes that the new homes lack are lost, and become conflict records if it returns. Transactions are lost whole. The region stays in the cluster. For a region that works, 'home move' loses nothing."
    },
    footer = {
      "  isochrone region failover us-east --to eu-west --dry-run",
      "  isochrone region failover us-east --to eu-west --isolated"
    })
final class FailoverCommand extends ClientCommand {
  @Parameters(paramLabel = "REGION", description = "The region.")
  private String name = "";

  @Option(
      names = "--to",
      paramLabel = "HEIR",
      description =
          "The new home of its rows, in tables that allow it (default: the nearest region with a copy).")
  private String heir = "";

  @Option(names = "--dry-run", description = "Only check, and show what would be lost.")
  private boolean isDryRun;

  @Option(
      names = "--isolated",
      description =
          "States that no client reaches the region. Without it and without region leases, the command asks.")
  private boolean isIsolated;

  @Option(
      names = "--keep-all",
      description =
          "The heirs revert nothing, so transactions can tear. Also ends the reverts of a failover that is under way.")
  private boolean keepsAll;

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description =
          "How long to wait until the heirs serve transactional tables (default: ${DEFAULT-VALUE}). Then the exit code is 3, and they go on.")
  private int waitSeconds;

  @Override
  protected ExitCode run() throws Exception {
    Region region = Inputs.region("", name);
    Optional<Region> to = heir.isEmpty() ? Optional.empty() : Optional.of(Inputs.region("", heir));
    if (waitSeconds < 0) {
      throw new InputException("--wait " + waitSeconds + ": must not be negative");
    }
    FailoverOrder order = new FailoverOrder(region, to, isIsolated, Optional.empty(), keepsAll);
    IsochroneClient client = connect();
    Failovers failovers = client.failovers();
    if (isDryRun) {
      FailoverPreview preview = failovers.preview(order);
      output.print(
          describe(region, preview)
              .text("dry run", "nothing has changed")
              .json("failed_over", preview.isAlreadyFailedOver()));
      return ExitCode.DONE;
    }
    FailoverOrder confirmed = isIsolated ? order : ask(failovers, order, System.console());
    CommandOutput result =
        describe(region, failovers.failOver(confirmed))
            .text("failed over", region)
            .json("failed_over", true);
    Optional<String> waitsFor =
        failovers.awaitCut(region, Duration.ofSeconds(waitSeconds), this::printProgress);
    if (waitsFor.isPresent()) {
      output.print(
          result
              .add("cut waits for", "cut_waits_for", waitsFor.get())
              .text("next", OpenFailovers.nextStepOfCut(region)));
      return ExitCode.LATER;
    }
    findCut(client.directory().overrides().versions(), region).ifPresent(at -> addCut(result, at));
    output.print(result.text("next", OpenFailovers.nextStep(region)));
    return ExitCode.DONE;
  }

  private void printProgress(String waitsFor) {
    err().println("waiting for " + waitsFor);
    err().flush();
  }

  /**
   * Returns the time of the cut of the region's open failover; empty if there is none yet. A cut
   * belongs to that failover if both have the same home version. The time is {@code
   * HlcTimestamp.MAX} if the heirs revert nothing, as with {@code --keep-all}.
   */
  private static Optional<HlcTimestamp> findCut(HomeVersions versions, Region region) {
    return versions.cuts().stream()
        .filter(cut ->
            cut.region().equals(region)
                && cut.since() == versions.failovers().getOrDefault(region, 0))
        .findAny()
        .flatMap(Cut::at);
  }

  private static void addCut(CommandOutput result, HlcTimestamp at) {
    if (at.equals(HlcTimestamp.MAX)) {
      result
          .text("cut", "none; the heirs have kept all, also parts of transactions")
          .json("kept_all", true);
    } else {
      result
          .text("cut", "the heirs have reverted the transactions after " + time(at))
          .json("cut", at);
    }
  }

  /**
   * Shows the preview, and asks the operator to type the region's name. Returns the order with what
   * the operator has confirmed: the heirs, and without region leases also that no client reaches
   * the region. Without a terminal, or if the region was failed over before, the order stays as it
   * is.
   */
  private static FailoverOrder ask(
      Failovers failovers, FailoverOrder order, @Nullable Console console)
      throws InputException, RefusedException, InterruptedException {
    if (console == null) {
      return order;
    }
    Region region = order.region();
    FailoverPreview preview = failovers.preview(order);
    if (preview.isAlreadyFailedOver()) {
      return order;
    }
    describe(region, preview).toText().forEach(console.writer()::println);
    boolean needsStatement = preview.lease().isEmpty();
    String typed =
        console.readLine(
            needsStatement
                ? "To confirm that no client reaches %s, type its name: "
                : "To fail %s over, type its name: ",
            region);
    if (typed == null || !typed.strip().equals(region.name())) {
      throw new InputException("the name does not match; the region was not failed over");
    }
    return (needsStatement ? order.isolated() : order).expecting(preview.heirs());
  }

  private static CommandOutput describe(Region region, FailoverPreview preview) {
    CommandOutput result =
        new CommandOutput()
            .json("region", region)
            .json("already_failed_over", preview.isAlreadyFailedOver())
            .json("lease_millis", preview.lease().map(Duration::toMillis))
            .json("lost_writes", preview.lost().count())
            .json("lost_writes_exact", preview.lost().isExact())
            .json("warnings", preview.warnings());
    if (preview.isAlreadyFailedOver()) {
      return result.json("tables", List.of()).text("region", region + " was failed over before");
    }
    result.table("tables", columns(), preview.tables()).line("");
    preview.tables().stream()
        .filter(table -> table.heir().isEmpty())
        .forEach(table -> result.text("stays", table.table() + ": " + table.staysBecause()));
    result.text("lost", summary(region, preview));
    preview
        .lostTransactions()
        .ifPresent(lost ->
            result
                .text("lost transactions", count(lost))
                .json("lost_transactions", lost.count())
                .json("lost_transactions_exact", lost.isExact()));
    result.text("fence", fence(region, preview));
    preview.warnings().forEach(warning -> result.text("warning", warning));
    return result;
  }

  private static String summary(Region region, FailoverPreview preview) {
    Loss lost = preview.lost();
    if (preview.lostTransactions().isPresent()) {
      return lost.isExact()
          ? count(lost)
              + (lost.count() == 1 ? " write" : " writes")
              + ", counted by "
              + region
              + " and its heirs"
          : "all writes that the heirs lack or revert; only "
              + region
              + " can count those that they lack";
    }
    return lost.isExact()
        ? count(lost) + (lost.count() == 1 ? " write" : " writes") + ", counted by " + region
        : "all writes that the heirs lack; "
            + (lost.count() == 0
                ? "only " + region + " can count them"
                : region + " has counted a part of them");
  }

  private static String fence(Region region, FailoverPreview preview) {
    return preview
        .lease()
        .map(lease -> "its lease of " + DurationText.of(lease) + " runs out first")
        .orElse("none until " + region + " learns of the failover; no client may reach it");
  }

  private static TableColumns<TableChange> columns() {
    return new TableColumns<TableChange>()
        .add("TABLE", "table", TableChange::table)
        .add("HEIR", "heir", TableChange::heir, heir -> heir.map(Region::name).orElse("stays"))
        .json(
            "stays_because",
            table -> Optional.of(table.staysBecause()).filter(why -> !why.isEmpty()))
        .text(
            "HAS ALL WRITES UP TO",
            table ->
                table
                    .completeUpTo()
                    .map(FailoverCommand::time)
                    .orElse(table.heir().isEmpty() ? "-" : "?"))
        .json("complete_up_to", TableChange::completeUpTo)
        .text("LOST WRITES", table -> count(table.lost()))
        .json("lost_writes", table -> table.lost().count())
        .json("lost_writes_exact", table -> table.lost().isExact())
        .text("NEWEST", table -> table.lost().newest().map(FailoverCommand::time).orElse("-"))
        .json("newest_lost", table -> table.lost().newest());
  }

  private static String count(Loss lost) {
    if (!lost.isExact() && lost.count() == 0) {
      return "all later ones";
    }
    return String.format(Locale.ROOT, lost.isExact() ? "%,d" : "at least %,d", lost.count());
  }

  private static String time(HlcTimestamp at) {
    return Instant.ofEpochMilli(at.millis()).toString();
  }
}
