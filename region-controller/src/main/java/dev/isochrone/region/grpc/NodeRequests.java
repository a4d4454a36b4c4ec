package dev.isochrone.region.grpc;

import static dev.isochrone.server.FutureOutcomes.done;

import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.EndMoveAnswer;
import dev.isochrone.api.internal.v1.RegisterNodeAnswer;
import dev.isochrone.api.internal.v1.ReplaceNodeRequest;
import dev.isochrone.api.internal.v1.ReportLogsAnswer;
import dev.isochrone.api.internal.v1.ReportLogsRequest;
import dev.isochrone.api.internal.v1.StartMoveAnswer;
import dev.isochrone.api.internal.v1.StartMoveRequest;
import dev.isochrone.api.v1.MergeRequest;
import dev.isochrone.api.v1.MovesAnswer;
import dev.isochrone.api.v1.NodesGrpc;
import dev.isochrone.api.v1.RemoveAnswer;
import dev.isochrone.api.v1.SplitRequest;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.core.grpc.ClusterIds;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.nodes.LayoutCommand;
import dev.isochrone.region.nodes.RegionNodes;
import dev.isochrone.server.Services;
import dev.isochrone.server.directory.Relays;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.cluster.DirectoryVotes;
import dev.isochrone.wire.cluster.MoveWire;
import dev.isochrone.wire.cluster.NodeReportWire;
import dev.isochrone.wire.cluster.PartitionMerge;
import dev.isochrone.wire.cluster.PartitionSplit;
import dev.isochrone.wire.cluster.SplitWire;
import dev.isochrone.wire.cluster.Stall;
import dev.isochrone.wire.cluster.StallWire;
import dev.isochrone.wire.cluster.VotesWire;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The calls of {@code isochrone.internal.v1.Directories} that concern the nodes of a region.
 *
 * @param certificateExpires when this controller's certificate expires; empty without TLS
 */
record NodeRequests(
    ControlPlane controlPlane,
    RegionNodes nodes,
    Supplier<Optional<Instant>> certificateExpires,
    Supplier<List<DirectoryVotes>> votes,
    Supplier<List<Stall>> stalls) {
  void serve(Services services) {
    services.add(
        DirectoriesGrpc.getRegisterNodeMethod(),
        request -> nodes.register(DirectoriesWire.registration(request)),
        registration ->
            RegisterNodeAnswer.newBuilder()
                .setClusterId(registration.cluster().hex())
                .setNode(registration.node().name())
                .setFormatLevel(formatLevel())
                .build());
    services.add(DirectoriesGrpc.getReportLogsMethod(), this::report, answered -> answerToReport());
    services.add(DirectoriesGrpc.getReplaceNodeMethod(), this::replace, answer -> answer);
    services.add(
        DirectoriesGrpc.getRemoveNodeMethod(),
        request ->
            nodes.change(
                ClusterIds.read(request.getClusterId()),
                new LayoutCommand.RemoveNode(FieldPath.of("node").node(request.getNode()))),
        state -> RemoveAnswer.getDefaultInstance());
    services.add(
        DirectoriesGrpc.getStartMoveMethod(),
        this::startMove,
        state -> StartMoveAnswer.newBuilder().setRegionVersion(state.version()).build());
    services.add(
        DirectoriesGrpc.getEndMoveMethod(),
        request ->
            nodes.change(
                ClusterIds.read(request.getClusterId()),
                new LayoutCommand.EndMove(request.getLog(), request.getVersion())),
        state -> EndMoveAnswer.getDefaultInstance());
    Relays.serve(
        services,
        NodesGrpc.getListMethod(),
        (cluster, request) -> nodes.list(cluster),
        NodeReportWire::toProto);
    Relays.serve(services, NodesGrpc.getSplitMethod(), this::split, SplitWire::toProto);
    Relays.serve(services, NodesGrpc.getMergeMethod(), this::merge, SplitWire::toProto);
  }

  /**
   * Takes a node's report about its logs. A request that names no node reports nothing: its sender
   * only wants the answer, with this controller's format level, votes and so on.
   */
  private CompletableFuture<Outcome<ReportLogsRequest>> report(ReportLogsRequest request)
      throws RefusedException {
    return request.getNode().isEmpty()
        ? done(request)
        : nodes
            .report(ClusterIds.read(request.getClusterId()), DirectoriesWire.report(request))
            .thenApply(outcome -> outcome.map(state -> request));
  }

  private int formatLevel() {
    GlobalDirectoryState global = controlPlane.global();
    return global.cluster().isPresent() ? global.formatLevel() : FormatLevel.UNKNOWN;
  }

  private ReportLogsAnswer answerToReport() {
    ReportLogsAnswer.Builder answer = ReportLogsAnswer.newBuilder().setFormatLevel(formatLevel());
    certificateExpires.get().ifPresent(at -> answer.setCertificateExpires(at.getEpochSecond()));
    votes.get().forEach(each -> answer.addVotes(VotesWire.toProto(each)));
    answer.addAllStalled(StallWire.toProto(stalls.get()));
    return answer.build();
  }

  private CompletableFuture<Outcome<MovesAnswer>> replace(ReplaceNodeRequest request)
      throws RefusedException {
    ClusterId cluster = ClusterIds.read(request.getClusterId());
    NodeId node = FieldPath.of("node").node(request.getNode());
    if (request.getCancel()) {
      return nodes
          .change(cluster, new LayoutCommand.SetLeaving(node, /* isLeaving= */ false))
          .thenApply(outcome -> outcome.map(state -> MovesAnswer.getDefaultInstance()));
    }
    Optional<NodeId> by = FieldPath.of("by_node").optional(request.getByNode(), NodeId::new);
    return nodes
        .replace(cluster, node, by, request.getDryRun())
        .thenApply(outcome -> outcome.map(MoveWire::toProto));
  }

  private CompletableFuture<Outcome<RegionDirectoryState>> startMove(StartMoveRequest request)
      throws RefusedException {
    return nodes.change(
        ClusterIds.read(request.getClusterId()),
        new LayoutCommand.StartMove(
            request.getLog(),
            FieldPath.of("to")
                .construct(() -> request.getToList().stream().map(NodeId::new).toList())));
  }

  private CompletableFuture<Outcome<PartitionSplit>> split(ClusterId cluster, SplitRequest split)
      throws RefusedException {
    return nodes.split(
        cluster,
        FieldPath.of("partition")
            .construct(
                () -> new LayoutCommand.SplitPartition(split.getPartition(), split.getNumber())),
        split.getDryRun());
  }

  private CompletableFuture<Outcome<PartitionMerge>> merge(ClusterId cluster, MergeRequest merge)
      throws RefusedException {
    return nodes.merge(
        cluster,
        FieldPath.of("partition")
            .construct(() -> new LayoutCommand.MergePartition(merge.getPartition())),
        merge.getDryRun());
  }
}
