package dev.isochrone.wire.cluster;

import dev.isochrone.api.v1.NodeState;
import dev.isochrone.api.v1.NodesAnswer;
import dev.isochrone.api.v1.ZoneAdvice;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Zone;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.wire.FieldPath;
import java.time.Duration;
import java.util.TreeSet;

/** Converts the report about a region's nodes to and from protobuf. */
public final class NodeReportWire {
  private NodeReportWire() {}

  public static NodesAnswer toProto(NodeReport report) {
    NodesAnswer.Builder answer = NodesAnswer.newBuilder().addAllUpkeep(report.upkeep());
    for (NodeReport.Place place : report.nodes()) {
      answer
          .addNodeBuilder()
          .setNode(place.node().name())
          .setZone(place.zone().name())
          .addAllPartition(place.partitions())
          .addAllTarget(place.target())
          .setSilentMillis(place.silent().toMillis());
    }
    for (NodeReport.Advice advice : report.advice()) {
      answer
          .addAdviceBuilder()
          .setZone(advice.zone().name())
          .addAllNode(advice.nodes().stream().map(NodeId::name).toList())
          .setAdvised(advice.advised())
          .setReason(advice.reason());
    }
    return answer.build();
  }

  public static Outcome<NodeReport> fromProto(NodesAnswer answer) {
    return FieldPath.toOutcome(() ->
        new NodeReport(
            FieldPath.of("node")
                .list(answer.getNodeList(), (node, at) -> at.construct(() -> place(node))),
            answer.getUpkeepList(),
            FieldPath.of("advice")
                .list(answer.getAdviceList(), (zone, at) -> at.construct(() -> advice(zone)))));
  }

  private static NodeReport.Place place(NodeState node) {
    return new NodeReport.Place(
        new NodeId(node.getNode()),
        new Zone(node.getZone()),
        new TreeSet<>(node.getPartitionList()),
        new TreeSet<>(node.getTargetList()),
        Duration.ofMillis(node.getSilentMillis()));
  }

  private static NodeReport.Advice advice(ZoneAdvice zone) {
    return new NodeReport.Advice(
        new Zone(zone.getZone()),
        zone.getNodeList().stream().map(NodeId::new).toList(),
        zone.getAdvised(),
        zone.getReason());
  }
}
