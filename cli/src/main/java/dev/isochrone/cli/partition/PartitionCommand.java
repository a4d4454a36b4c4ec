package dev.isochrone.cli.partition;

import dev.isochrone.cli.command.CommandGroup;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.SlotRange;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code isochrone partition}. */
@Command(
    name = "partition",
    description = "Shows the partitions of a region, and splits and merges them.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      ListCommand.class,
      SplitCommand.class,
      MergeCommand.class,
      CommandLine.HelpCommand.class
    },
    footerHeading = "%nExample:%n",
    footer = "  isochrone partition split eu-west 0")
public final class PartitionCommand extends CommandGroup {
  private static final long PAUSE_MILLIS = 200;
  private static final int PAUSES_PER_PROGRESS = 25;

  /** Asks how far a change has come. */
  interface Progress {
    /** What the change is doing; empty if it has ended. */
    Optional<String> ask() throws RefusedException;
  }

  /** Waits for the end of a change, and shows its progress. */
  static void await(PrintWriter err, Progress progress)
      throws RefusedException, InterruptedException {
    for (int pause = 0; ; pause++) {
      try {
        Optional<String> doing = progress.ask();
        if (doing.isEmpty()) {
          return;
        } else if (pause % PAUSES_PER_PROGRESS == 0) {
          err.println(doing.get());
        }
      } catch (RefusedException e) {
        if (e.refusal().kind() == RefusalKind.NEVER) {
          throw e;
        }
        err.println("still waiting: " + e.refusal().message());
      }
      err.flush();
      var _ = new CountDownLatch(1).await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  static int count(List<SlotRange> slots) {
    return slots.stream().mapToInt(SlotRange::size).sum();
  }
}
