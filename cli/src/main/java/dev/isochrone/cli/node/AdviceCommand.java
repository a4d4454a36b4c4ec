package dev.isochrone.cli.node;

import com.google.common.collect.ImmutableMap;
import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.wire.cluster.NodeReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import picocli.CommandLine.Command;

/** {@code isochrone scale advice}. */
@Command(
    name = "advice",
    description = {
      "Shows how many nodes each zone needs, and why. It changes nothing.",
      "Terraform and the chart take the JSON as it is."
    },
    footer = "  isochrone scale advice -o json")
public final class AdviceCommand extends ClientCommand {
  private record Row(Region region, NodeReport.Advice advice) {}

  private static final TableColumns<Row> COLUMNS =
      new TableColumns<Row>()
          .text("REGION", Row::region)
          .add("ZONE", "zone", row -> row.advice().zone())
          .add("NODES", "nodes", row -> row.advice().nodes().size())
          .add("ADVISED", "advised", row -> row.advice().advised())
          .add("REASON", "reason", row -> row.advice().reason());

  @Override
  protected ExitCode run() throws Exception {
    IsochroneClient client = connect();
    List<Row> rows = new ArrayList<>();
    Map<Region, Map<String, Object>> scale = new TreeMap<>();
    for (Region region : client.directory().regions().keySet()) {
      NodeReport report = ask(client, region);
      List<Row> zones = report.advice().stream().map(zone -> new Row(region, zone)).toList();
      rows.addAll(zones);
      scale.put(region, toDeploymentInput(report, zones));
    }
    output.print(
        new CommandOutput()
            .table(COLUMNS.headers(), rows.stream().map(COLUMNS::cells).toList())
            .json("scale", scale));
    return ExitCode.DONE;
  }

  /**
   * Returns a region's report, and fails if it has no advice. The command then prints no advice at
   * all, because a deployment would shrink a region that the advice omits to its first size.
   */
  private static NodeReport ask(IsochroneClient client, Region region) throws RefusedException {
    NodeReport report = client.moves().nodes(region);
    if (report.advice().isEmpty()) {
      throw Refusal.later(
              RefusalCode.NOT_READY,
              "the controllers of " + region + " have no advice yet, or are older than 0.3.0",
              Duration.ofSeconds(10))
          .asException();
    }
    return report;
  }

  /**
   * Converts a region's advice for Terraform and the chart. They have the same number of nodes in
   * all zones, so the greatest advice counts. They keep a node until it is drained.
   */
  private static Map<String, Object> toDeploymentInput(NodeReport report, List<Row> zones) {
    int nodesPerZone = zones.stream().mapToInt(zone -> zone.advice().advised()).max().orElseThrow();
    Set<NodeId> keep = new TreeSet<>();
    zones.forEach(zone -> keep.addAll(zone.advice().nodes()));
    report.nodes().stream()
        .filter(place -> !place.partitions().isEmpty())
        .forEach(place -> keep.add(place.node()));
    return ImmutableMap.of(
        "nodes_per_zone", nodesPerZone, "keep", keep, "zones", COLUMNS.toJson(zones));
  }
}
