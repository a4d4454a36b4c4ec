package dev.isochrone.cli.partition;

import dev.isochrone.cli.CommandOutput;
import dev.isochrone.cli.EndpointOptions;
import dev.isochrone.cli.ExitCode;
import dev.isochrone.cli.OutputOptions;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import dev.isochrone.wire.cluster.PartitionSplit;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code isochrone partition split}. */
@Command(
    name = "split",
    description = {
      "Gives half of a partition's slots to a new partition, and waits for the end.",
      "The rows of these slots are unavailable until the new partition has copied them. A split"
          + " goes on if this command is interrupted."
    },
    mixinStandardHelpOptions = true,
    footerHeading = "%nExample:%n",
    footer = "  isochrone partition split eu-west 0 --dry-run")
final class SplitCommand implements Callable<Integer> {
  @Mixin private EndpointOptions endpoints = new EndpointOptions();
  @Mixin private OutputOptions output = new OutputOptions();
  @Spec private CommandSpec command;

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
  public Integer call() throws Exception {
    Region region = PartitionCommand.region(name);
    try (IsochroneClient client = IsochroneClient.connect(endpoints.clientConfig())) {
      PartitionSplit split = client.partitions().split(region, partition, isDryRun);
      if (!isDryRun) {
        String copying =
            "moving rows from partition %d to partition %d"
                .formatted(split.parent(), split.child());
        PartitionCommand.await(
            command,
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
      return ExitCode.DONE.number();
    }
  }
}
