package dev.isochrone.cli.partition;

import dev.isochrone.cli.CommandOutput;
import dev.isochrone.cli.EndpointOptions;
import dev.isochrone.cli.ExitCode;
import dev.isochrone.cli.OutputOptions;
import dev.isochrone.cli.TableColumns;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import dev.isochrone.placement.PartitionEntry;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code isochrone partition list}. */
@Command(
    name = "list",
    description = "Shows the partitions of a region, with their numbers of slots, logs and nodes.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExample:%n",
    footer = "  isochrone partition list eu-west")
final class ListCommand implements Callable<Integer> {
  private static final TableColumns<PartitionEntry> COLUMNS =
      new TableColumns<PartitionEntry>()
          .add("PARTITION", "partition", PartitionEntry::id)
          .add("SLOTS", "slots", partition -> PartitionCommand.count(partition.slots()))
          .add("LOG", "log", PartitionEntry::log)
          .text(
              "SPLIT FROM",
              partition -> partition.isChild() ? String.valueOf(partition.parent()) : "-")
          .json("parent", PartitionEntry::parent)
          .add("NODES", "nodes", PartitionEntry::replicas);

  @Mixin private EndpointOptions endpoints = new EndpointOptions();
  @Mixin private OutputOptions output = new OutputOptions();

  @Parameters(paramLabel = "REGION", description = "The region of the partitions.")
  private String name = "";

  @Override
  public Integer call() throws Exception {
    Region region = PartitionCommand.region(name);
    try (IsochroneClient client = IsochroneClient.connect(endpoints.clientConfig())) {
      List<PartitionEntry> partitions = client.partitions().layout(region).partitions();
      output.print(
          new CommandOutput().json("region", region).table("partitions", COLUMNS, partitions));
      return ExitCode.DONE.number();
    }
  }
}
