package dev.isochrone.zone.admin.grpc;

import dev.isochrone.api.internal.v1.FindFrozenAnswer;
import dev.isochrone.api.internal.v1.FindFrozenRequest;
import dev.isochrone.api.internal.v1.FreezesGrpc;
import dev.isochrone.api.v1.LoadAnswer;
import dev.isochrone.api.v1.LoadRequest;
import dev.isochrone.api.v1.LoadsGrpc;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.server.Services;
import dev.isochrone.server.access.Demand;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.grpc.Permissions;
import dev.isochrone.zone.grpc.Relay;
import dev.isochrone.zone.grpc.RowDemands;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.store.record.PartitionMetadata;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The gRPC service {@code isochrone.v1.Loads}: passes the calls of a load on to the controllers.
 *
 * <p>It also answers the controllers during a fence. They must wait until every region has frozen
 * at the new home version, and has all earlier writes of the others. So they ask which slots of
 * this node's replicas have all writes up to the freeze ({@code findFrozen}).
 */
public record LoadsFeature(NodeParts node, Supplier<List<PartitionReplica>> replicas)
    implements NodeFeature {
  private static final List<MethodDescriptor<LoadRequest, LoadAnswer>> CHANGES =
      List.of(
          LoadsGrpc.getBeginMethod(),
          LoadsGrpc.getPrepareMethod(),
          LoadsGrpc.getCommitMethod(),
          LoadsGrpc.getRollBackMethod());

  /**
   * The most tables of a request that are checked and audited one by one. The controllers refuse a
   * request with more, so it need not fill the audit log.
   */
  private static final int TABLES_MAX = 100;

  /**
   * How long {@code findFrozen} waits. Even with a tick added, this stays below the second for
   * which a controller waits for the answer.
   */
  private static final Duration FREEZE_WAIT = Duration.ofMillis(300);

  private static final Duration CLOSE_PAUSE = Duration.ofMillis(30);

  @Override
  public void declare(Permissions permissions) {
    for (MethodDescriptor<LoadRequest, LoadAnswer> method : CHANGES) {
      permissions.declareAll(
          method, (rows, q) -> onEachTable(Demand.toChange(Action.SCHEMA), rows, q));
    }
    permissions.declareAll(
        LoadsGrpc.getRenewMethod(),
        (rows, q) -> onEachTable(Demand.toInspect(Action.SCHEMA), rows, q));
  }

  private static List<Demand> onEachTable(Demand demand, RowDemands rows, LoadRequest request) {
    return request.getTableCount() == 0 || request.getTableCount() > TABLES_MAX
        ? List.of(demand)
        : request.getTableList().stream()
            .map(table -> demand.on(rows.tableIfCurrent(table.getName(), table.getId())))
            .toList();
  }

  @Override
  public void serve(Services clients, Services servers) {
    Relay relay =
        node.relay(clients, "this cluster has no controllers, so no load can replace its tables");
    CHANGES.forEach(relay::forward);
    relay.forward(LoadsGrpc.getRenewMethod());
    servers.add(FreezesGrpc.getFindFrozenMethod(), this::findFrozen, answer -> answer);
  }

  /**
   * Lists the slots whose replicas here have all writes of the given origins, up to their freezes
   * of a home version. A replica also needs the outcomes of the transactions that were prepared by
   * then: the origin's resolved timestamp must have reached each freeze. For this node's own
   * region, only the replica's own partition counts.
   *
   * <p>It first waits briefly for the replicas that this node leads. It does not wait for
   * followers, because they hear of a commit only with the next entry. With a single origin, no
   * other region waits for the timestamps that are closed here.
   */
  private CompletableFuture<Outcome<FindFrozenAnswer>> findFrozen(FindFrozenRequest request)
      throws RefusedException {
    FieldPath.of("cluster_id")
        .require(request.getClusterId().equals(node.cluster().hex()), "another cluster");
    List<Origin> origins =
        FieldPath.of("origin")
            .construct(() -> request.getOriginList().stream().map(Origin::new).toList());
    Predicate<PartitionMetadata> isFrozen =
        state ->
            state.identity().isPresent()
                && origins.stream()
                    .allMatch(origin ->
                        OriginFrontier.hasResolvedFreeze(state, origin, request.getHomeVersion()));
    List<PartitionReplica> leaders =
        replicas.get().stream().filter(PartitionReplica::isLeader).toList();
    CompletableFuture<Void> waited =
        CompletableFuture.allOf(
            leaders.stream()
                .map(replica -> replica.awaitState(isFrozen, FREEZE_WAIT))
                .toArray(CompletableFuture<?>[]::new));
    if (origins.size() > 1) {
      closeTimestampsUntil(waited, leaders);
    }
    return waited.thenApply(any -> Outcome.done(listSlots(isFrozen)));
  }

  /**
   * Makes the leaders close timestamps at short intervals until {@code end} is done. Other regions
   * wait until each partition here has closed a time after the freezes of all regions. The ordinary
   * timer would add half a second to each fence, while writers wait for it.
   */
  private static void closeTimestampsUntil(Future<?> end, List<PartitionReplica> leaders) {
    CompletableFuture.delayedExecutor(CLOSE_PAUSE.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
        .execute(() -> {
          PartitionReplica.closeTimestamps(leaders);
          if (!end.isDone()) {
            closeTimestampsUntil(end, leaders);
          }
        });
  }

  private FindFrozenAnswer listSlots(Predicate<PartitionMetadata> isFrozen) {
    FindFrozenAnswer.Builder answer =
        FindFrozenAnswer.newBuilder().setOrigin(node.region().origin().number());
    HlcTimestamp time = HlcTimestamp.MIN;
    for (PartitionReplica replica : replicas.get()) {
      PartitionMetadata state = replica.metadata();
      if (isFrozen.test(state)) {
        for (SlotRange slots : state.identity().orElseThrow().slots()) {
          answer.addSlotsBuilder().setFirst(slots.first()).setLast(slots.last());
        }
        time = time.max(state.time().last());
      }
    }
    return answer.setTimeHlc(time.packed()).build();
  }
}
