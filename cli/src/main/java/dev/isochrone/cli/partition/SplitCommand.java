package dev.isochrone.cli.partition;

import dev.isochrone.cli.command.ClusterOptions;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.command.PrintingCommand;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import dev.isochrone.wire.cluster.PartitionSplit;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone partition split}. */
@Command(
    name = "split",
    description = {
      "Gives half of a partition's slots to a new partition, and waits for the end.",
      "Their rows are served while they are copied, and pause for the hand-over. A split"
          + " goes on if this command is interrupted."
    },
    footer = "  isochrone partition split eu-west 0 --dry-run")
final class SplitCommand extends PrintingCommand {
  @Mixin private ClusterOptions cluster = new ClusterOptions();

  @Parameters(index = "0", paramLabel = "REGION", description = "The region of the partition.")
  private String name = "";

  @Parameters(
      index = "1",
      paramLabel = "PARTITION",
      description = "The number of the partition within its region, from 0.")
  private int partition;

  @Option(names = "--dry-run", description = "Only show what would happen.")
  private boolean isDryRun;

  @Override
  protected ExitCode run() throws Exception {
    Region region = Inputs.parse(() -> new Region(name));
    try (IsochroneClient client = cluster.connect()) {
      PartitionSplit split = client.partitions().split(region, partition, isDryRun);
      if (!isDryRun) {
        String copying =
            "moving rows from partition %s to partition %s"
                .formatted(split.parent(), split.child());
        PartitionCommand.await(
            err(),
            () ->
                client.partitions().hasEnded(region, split)
                    ? Optional.empty()
                    : Optional.of(copying));
      }
      output.print(
          new CommandOutput()
              .json("region", region)
              .text("partition", split.parent() + " of " + region)
              .json("partition", split.parent())
              .add("new partition", "new_partition", split.child())
              .add("its slots", "slots", PartitionCommand.count(split.slots()))
              .text("now", isDryRun ? "nothing was split (--dry-run)" : "both serve their rows")
              .json("done", !isDryRun));
      return ExitCode.DONE;
    }
  }
}
