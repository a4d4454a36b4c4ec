package dev.isochrone.zone.admin.grpc;

import static dev.isochrone.model.access.Action.MONITOR;
import static dev.isochrone.model.access.Action.OPERATE;
import static dev.isochrone.server.access.Demand.toChange;
import static dev.isochrone.server.access.Demand.toInspect;
import static dev.isochrone.zone.grpc.Permissions.dryRun;
import static dev.isochrone.zone.grpc.Permissions.flag;

import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.FinalizeUpgradeRequest;
import dev.isochrone.api.internal.v1.PausePreparesAnswer;
import dev.isochrone.api.internal.v1.PausePreparesRequest;
import dev.isochrone.api.internal.v1.RemoveNodeRequest;
import dev.isochrone.api.internal.v1.ReplaceNodeRequest;
import dev.isochrone.api.internal.v1.SplitsGrpc;
import dev.isochrone.api.v1.MergeRequest;
import dev.isochrone.api.v1.NodesGrpc;
import dev.isochrone.api.v1.SplitRequest;
import dev.isochrone.api.v1.UpgradesGrpc;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.FutureOutcomes;
import dev.isochrone.server.Services;
import dev.isochrone.server.directory.SlotChanges;
import dev.isochrone.wire.cluster.MoveWire;
import dev.isochrone.wire.cluster.ReplicaMove;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.grpc.Permissions;
import dev.isochrone.zone.grpc.Relay;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.LocalReplicas;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Serves {@code isochrone.v1.Nodes} and {@code Upgrades}: operators' calls about servers and
 * partitions. The node passes most of them on to the leader of its region's controllers, either
 * unchanged ({@code forward}) or as another message ({@code translate}). {@code declare} states the
 * right that each call needs.
 */
public record NodesFeature(NodeParts node, Supplier<RegionEntry> region, LocalReplicas replicas)
    implements NodeFeature {
  @Override
  public void declare(Permissions permissions) {
    permissions.needs(NodesGrpc.getListMethod(), toInspect(MONITOR));
    permissions.needs(NodesGrpc.getMovesMethod(), toInspect(MONITOR));
    permissions.needs(
        NodesGrpc.getReplaceMethod(),
        q ->
            toChange(
                OPERATE,
                q.getNode(),
                q.getByNode(),
                flag(q.getCancel(), "cancel"),
                dryRun(q.getDryRun())));
    permissions.needs(NodesGrpc.getRemoveMethod(), q -> toChange(OPERATE, q.getNode()));
    permissions.needs(
        NodesGrpc.getSplitMethod(),
        q -> toChange(OPERATE, "partition", q.getPartition(), dryRun(q.getDryRun())));
    permissions.needs(
        NodesGrpc.getMergeMethod(),
        q -> toChange(OPERATE, "partition", q.getPartition(), dryRun(q.getDryRun())));
    permissions.needs(
        UpgradesGrpc.getFinalizeUpgradeMethod(),
        q -> toChange(OPERATE, "without", q.getWithoutList(), dryRun(q.getDryRun())));
  }

  @Override
  public void serve(Services clients, Services servers) {
    String cluster = node.cluster().hex();
    Relay relay = node.relay(clients, "this cluster has no controllers, so nothing moves");
    servers.add(SplitsGrpc.getPausePreparesMethod(), this::pausePrepares, answer -> answer);
    relay.forward(NodesGrpc.getListMethod());
    relay.forward(NodesGrpc.getSplitMethod(), this::checkSplit);
    relay.forward(NodesGrpc.getMergeMethod(), this::checkMerge);
    relay.translate(
        NodesGrpc.getReplaceMethod(),
        DirectoriesGrpc.getReplaceNodeMethod(),
        request ->
            ReplaceNodeRequest.newBuilder()
                .setClusterId(cluster)
                .setNode(request.getNode())
                .setByNode(request.getByNode())
                .setDryRun(request.getDryRun())
                .setCancel(request.getCancel())
                .build());
    relay.translate(
        NodesGrpc.getRemoveMethod(),
        DirectoriesGrpc.getRemoveNodeMethod(),
        request ->
            RemoveNodeRequest.newBuilder()
                .setClusterId(cluster)
                .setNode(request.getNode())
                .build());
    clients.add(
        NodesGrpc.getMovesMethod(),
        request -> CompletableFuture.completedFuture(Outcome.done(moves(region.get()))),
        MoveWire::toProto);
    node.relay(clients, "this cluster has no controllers, so an upgrade needs no end")
        .translate(
            UpgradesGrpc.getFinalizeUpgradeMethod(),
            DirectoriesGrpc.getFinalizeUpgradeMethod(),
            request ->
                FinalizeUpgradeRequest.newBuilder()
                    .setClusterId(cluster)
                    .addAllWithout(request.getWithoutList())
                    .setDryRun(request.getDryRun())
                    .build());
  }

  /**
   * Makes a partition refuse to prepare transactions, ahead of its split or merge. Answers once the
   * partition has no prepared transaction left.
   */
  private CompletableFuture<Outcome<PausePreparesAnswer>> pausePrepares(
      PausePreparesRequest request) throws RefusedException {
    if (!node.cluster().hex().equals(request.getClusterId())) {
      throw Refusal.of(RefusalCode.WRONG_CLUSTER, "this node belongs to cluster " + node.cluster())
          .asException();
    }
    return replicas
        .find(request.getPartition())
        .orElseThrow(() -> Refusal.of(RefusalCode.NO_LEADER, "no replica is here").asException())
        .pausePrepares()
        .thenCompose(refusal ->
            FutureOutcomes.unless(
                refusal, () -> FutureOutcomes.done(PausePreparesAnswer.getDefaultInstance())));
  }

  /**
   * Checks a request that begins a split. The caller repeats its request to ask for the progress,
   * and such a call is not checked. Splits are numbered, and a request with a number below the next
   * one belongs to a split that has begun. Nor is any call checked while a split or merge of the
   * region is copying rows.
   */
  private Optional<Refusal> checkSplit(SplitRequest request) {
    boolean isNew = request.getNumber() >= region.get().layout().nextSplit() && !isCopying();
    return isNew ? checkVerified(request.getPartition()) : Optional.empty();
  }

  /**
   * Checks a request that begins a merge. A call for a partition that is already merging, or is
   * gone, only asks for the progress, and is not checked. Nor is any call checked while a split or
   * merge of the region is copying rows.
   */
  private Optional<Refusal> checkMerge(MergeRequest request) {
    boolean isNew =
        region.get().layout().partitions().stream()
                .anyMatch(each -> each.id() == request.getPartition() && !each.isMerging())
            && !isCopying();
    return isNew ? checkVerified(request.getPartition()) : Optional.empty();
  }

  private boolean isCopying() {
    return SlotChanges.findCopy(region.get().moves()).isPresent();
  }

  /**
   * Refuses a split or merge that would have to wait, for example for a transaction that has long
   * been open, because the partition's rows would wait with it. If this node has no replica of the
   * partition, only the partition's leader checks.
   */
  private Optional<Refusal> checkVerified(int partition) {
    return replicas.find(partition).flatMap(PartitionReplica::checkSplittable);
  }

  private static List<ReplicaMove> moves(RegionEntry region) {
    return region.moves().entrySet().stream()
        .map(move -> {
          List<PartitionEntry> partitions = region.layout().sharing(move.getKey());
          // The partitions that share a log move together, so the first one's replicas stand for
          // all.
          return new ReplicaMove(
              new TreeSet<>(partitions.stream().map(PartitionEntry::id).toList()),
              new TreeSet<>(partitions.get(0).replicas()),
              new TreeSet<>(move.getValue().to()));
        })
        .toList();
  }
}
