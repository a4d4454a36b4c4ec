package dev.isochrone.region.votes.grpc;

import dev.isochrone.api.internal.v1.DescribeSeatsAnswer;
import dev.isochrone.api.internal.v1.RestoreDirectoryAnswer;
import dev.isochrone.api.internal.v1.RestoreDirectoryRequest;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import dev.isochrone.region.core.grpc.ClusterIds;
import dev.isochrone.region.directory.Generation;
import dev.isochrone.region.grpc.DirectoriesWire;
import dev.isochrone.region.votes.ControllerReport;
import dev.isochrone.region.votes.RestoreOrder;
import dev.isochrone.region.votes.RestoreReport;
import dev.isochrone.region.votes.Seat;
import dev.isochrone.wire.EndpointWire;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.cluster.StallWire;
import java.util.List;
import java.util.Set;

/** Translates the messages of {@code isochrone.internal.v1.Voters}. */
final class VotersWire {
  private VotersWire() {}

  static DescribeSeatsAnswer toProto(ControllerReport report) {
    return DescribeSeatsAnswer.newBuilder()
        .setClusterName(report.clusterName())
        .setClusterId(report.cluster().map(ClusterId::hex).orElse(""))
        .setDisk(report.global().disk().name())
        .setInstanceId(report.instance().hex())
        .setRaft(EndpointWire.toProto(report.raft()))
        .setGlobal(toProto(report.global()))
        .setRegion(toProto(report.region()))
        .addAllStalled(StallWire.toProto(report.stalls()))
        .build();
  }

  static ControllerReport read(DescribeSeatsAnswer answer) throws RefusedException {
    return new ControllerReport(
        answer.getClusterName(),
        ClusterIds.readOptional(answer.getClusterId()),
        DirectoriesWire.instance(answer.getInstanceId()),
        EndpointWire.read(answer.getRaft(), FieldPath.of("raft")),
        FieldPath.of("global").construct(() -> seat(answer.getDisk(), answer.getGlobal())),
        FieldPath.of("region").construct(() -> seat(answer.getDisk(), answer.getRegion())),
        StallWire.read(answer.getStalledList()));
  }

  private static dev.isochrone.api.internal.v1.Seat toProto(Seat seat) {
    return dev.isochrone.api.internal.v1.Seat.newBuilder()
        .setRole(dev.isochrone.api.internal.v1.Seat.Role.valueOf(seat.role().name()))
        .setGeneration(seat.generation().version())
        .setFounder(seat.generation().founder())
        .setTerm(seat.term())
        .addAllMember(names(seat.members()))
        .build();
  }

  private static Seat seat(String disk, dev.isochrone.api.internal.v1.Seat seat) {
    return new Seat(
        new NodeId(disk),
        Seat.Role.valueOf(seat.getRole().name()),
        new Generation(seat.getGeneration(), seat.getFounder()),
        seat.getTerm(),
        nodes(seat.getMemberList()));
  }

  static RestoreDirectoryRequest toProto(RestoreOrder order) {
    return RestoreDirectoryRequest.newBuilder()
        .setClusterName(order.clusterName())
        .setRegion(order.region().map(Region::name).orElse(""))
        .addAllWithout(order.without())
        .addAllDrop(order.drop().stream().map(TableName::toString).toList())
        .setDryRun(order.isDryRun())
        .build();
  }

  static RestoreOrder read(RestoreDirectoryRequest request) throws RefusedException {
    return new RestoreOrder(
        request.getClusterName(),
        FieldPath.of("region").optional(request.getRegion(), Region::new),
        Set.copyOf(request.getWithoutList()),
        FieldPath.of("drop")
            .construct(
                () -> Set.copyOf(request.getDropList().stream().map(TableName::parse).toList())),
        request.getDryRun());
  }

  static RestoreDirectoryAnswer toProto(RestoreReport report) {
    return RestoreDirectoryAnswer.newBuilder()
        .setVersion(report.version())
        .addAllNode(names(report.nodes()))
        .addAllMissingNode(names(report.missingNodes()))
        .addAllMissingRegion(report.missingRegions().stream().map(Region::name).toList())
        .setComplete(report.isComplete())
        .build();
  }

  static RestoreReport read(RestoreDirectoryAnswer answer) throws RefusedException {
    return FieldPath.of("answer")
        .construct(() ->
            new RestoreReport(
                answer.getVersion(),
                nodes(answer.getNodeList()),
                nodes(answer.getMissingNodeList()),
                answer.getMissingRegionList().stream().map(Region::new).toList(),
                answer.getComplete()));
  }

  private static List<String> names(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::name).toList();
  }

  private static List<NodeId> nodes(List<String> names) {
    return names.stream().map(NodeId::new).toList();
  }
}
