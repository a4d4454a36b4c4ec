package dev.isochrone.cli.partition;

import dev.isochrone.cli.command.ClusterOptions;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.command.PrintingCommand;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import dev.isochrone.wire.cluster.PartitionMerge;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone partition merge}. */
@Command(
    name = "merge",
    description = {
      "Returns a partition's slots to the one that it was split from, and waits for the end.",
      "Its rows are served while they are copied, and pause for the hand-over. Once the copy has begun, the merge"
          + " goes on if this command is interrupted."
    },
    footer = "  isochrone partition merge eu-west 1 --dry-run")
final class MergeCommand extends PrintingCommand {
  @Mixin private ClusterOptions cluster = new ClusterOptions();

  @Parameters(index = "0", paramLabel = "REGION", description = "The region of the partition.")
  private String name = "";

  @Parameters(
      index = "1",
      paramLabel = "PARTITION",
      description = "The number of the partition that goes.")
  private int partition;

  @Option(names = "--dry-run", description = "Only show what would happen.")
  private boolean isDryRun;

  @Override
  protected ExitCode run() throws Exception {
    Region region = Inputs.parse(() -> new Region(name));
    try (IsochroneClient client = cluster.connect()) {
      PartitionMerge merge = client.partitions().merge(region, partition, isDryRun);
      if (!isDryRun) {
        PartitionCommand.await(
            err(),
            () -> doing(client.partitions().merge(region, partition, /* isDryRun= */ false)));
      }
      output.print(
          new CommandOutput()
              .json("region", region)
              .text("partition", merge.partition() + " of " + region)
              .json("partition", merge.partition())
              .add("merges into", "into", merge.into())
              .text(
                  "now",
                  isDryRun
                      ? "nothing was merged (--dry-run)"
                      : "partition " + merge.into() + " serves the rows of both")
              .json("done", !isDryRun));
      return ExitCode.DONE;
    }
  }

  private static Optional<String> doing(PartitionMerge merge) {
    return switch (merge.stage()) {
      case MOVING ->
          Optional.of(
              "moving partition %s to the nodes of partition %s"
                  .formatted(merge.partition(), merge.into()));
      case COPYING ->
          Optional.of(
              "moving rows from partition %s to partition %s"
                  .formatted(merge.partition(), merge.into()));
      case ENDED -> Optional.empty();
    };
  }
}
