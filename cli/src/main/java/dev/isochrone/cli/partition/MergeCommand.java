package dev.isochrone.cli.partition;

import dev.isochrone.cli.CommandOutput;
import dev.isochrone.cli.EndpointOptions;
import dev.isochrone.cli.ExitCode;
import dev.isochrone.cli.OutputOptions;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import dev.isochrone.wire.cluster.PartitionMerge;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code isochrone partition merge}. */
@Command(
    name = "merge",
    description = {
      "Returns a partition's slots to the one that it was split from, and waits for the end.",
      "Its rows are unavailable until the other partition has copied them. Once that has begun, the merge"
          + " goes on if this command is interrupted."
    },
    mixinStandardHelpOptions = true,
    footerHeading = "%nExample:%n",
    footer = "  isochrone partition merge eu-west 1 --dry-run")
final class MergeCommand implements Callable<Integer> {
  @Mixin private EndpointOptions endpoints = new EndpointOptions();
  @Mixin private OutputOptions output = new OutputOptions();
  @Spec private CommandSpec command;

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
  public Integer call() throws Exception {
    Region region = PartitionCommand.region(name);
    try (IsochroneClient client = IsochroneClient.connect(endpoints.clientConfig())) {
      PartitionMerge merge = client.partitions().merge(region, partition, isDryRun);
      if (!isDryRun) {
        PartitionCommand.await(
            command,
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
      return ExitCode.DONE.number();
    }
  }

  private static Optional<String> doing(PartitionMerge merge) {
    return switch (merge.stage()) {
      case MOVING ->
          Optional.of(
              "moving partition %d to the nodes of partition %d"
                  .formatted(merge.partition(), merge.into()));
      case COPYING ->
          Optional.of(
              "moving rows from partition %d to partition %d"
                  .formatted(merge.partition(), merge.into()));
      case ENDED -> Optional.empty();
    };
  }
}
