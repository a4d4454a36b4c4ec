package dev.isochrone.zone.admin.grpc;

import static dev.isochrone.model.access.Action.MONITOR;
import static dev.isochrone.server.access.Demand.toInspect;

import dev.isochrone.api.internal.v1.LoadGrpc;
import dev.isochrone.api.internal.v1.WritersRequest;
import dev.isochrone.api.v1.HotAnswer;
import dev.isochrone.api.v1.KeyTraffic;
import dev.isochrone.api.v1.TrafficGrpc;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.server.Services;
import dev.isochrone.server.Threads;
import dev.isochrone.server.access.Caller;
import dev.isochrone.server.audit.AuditLevel;
import dev.isochrone.wire.traffic.LoadWire;
import dev.isochrone.wire.traffic.NodeLoad;
import dev.isochrone.wire.traffic.NodeTraffic;
import dev.isochrone.wire.traffic.NodeWriters;
import dev.isochrone.wire.traffic.TrafficWire;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.grpc.Permissions;
import dev.isochrone.zone.grpc.RowDemands;
import dev.isochrone.zone.health.traffic.RecentRequests;
import dev.isochrone.zone.health.traffic.UsageMeter;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.LocalReplicas;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Shows the requests that this node has sampled. Operators get the hot keys. The controllers get
 * the load of each partition and the node's usage, for balancing; and the regions from which rows
 * are written, for tables whose homes follow their users.
 */
public record TrafficFeature(Gateway gateway, LocalReplicas replicas, UsageMeter usage)
    implements NodeFeature {
  private static final int WAITING_MAX = 8;

  /**
   * A region whose changes arrive later than this counts as lagging. The controllers are told,
   * because a move of homes would then pause writes for long. The limit is well above the longest
   * interval at which an idle region closes timestamps.
   */
  private static final Duration LAG_MAX = Duration.ofSeconds(3);

  @Override
  public void declare(Permissions permissions) {
    permissions.filtered(TrafficGrpc.getHotMethod(), toInspect(MONITOR), TrafficFeature::visible);
  }

  @Override
  public void serve(Services clients, Services servers) {
    // An answer takes milliseconds, so each port has a thread of its own.
    Executor keys = Threads.worker("hot-keys", WAITING_MAX);
    Executor load = Threads.worker("load-reports", WAITING_MAX);
    clients.add(
        TrafficGrpc.getHotMethod(),
        request -> compute(keys, () -> hot(request.getTableId())),
        TrafficWire::toProto);
    servers.add(
        LoadGrpc.getPartitionsMethod(),
        request -> report(request.getClusterId(), load, () -> new NodeLoad(loads(), ledLogs())),
        LoadWire::toProto);
    servers.add(
        LoadGrpc.getUsageMethod(),
        request -> report(request.getClusterId(), load, usage::take),
        LoadWire::toProto);
    servers.add(
        LoadGrpc.getWritersMethod(),
        request -> report(request.getClusterId(), load, () -> writers(request)),
        LoadWire::toProto);
  }

  /** The recent traffic to the table with this id, or to all tables for 0. */
  private NodeTraffic hot(int table) {
    RecentRequests recent = gateway.traffic().recent(gateway.directory(), gateway.localRegion());
    return (table == 0 ? recent : recent.toTable(table)).traffic();
  }

  private NodeWriters writers(WritersRequest request) {
    OptionalLong since =
        request.hasSince() ? OptionalLong.of(request.getSince()) : OptionalLong.empty();
    NodeWriters writers = gateway.traffic().writers(gateway.directory(), since);
    return isLagging() ? writers.lagging() : writers;
  }

  /** Removes from the answer the keys of tables that the caller may not read. */
  private static HotAnswer visible(HotAnswer answer, Caller caller, RowDemands demands) {
    Predicate<KeyTraffic> isReadable =
        key -> caller.meets(demands.allRows(key.getTable(), AuditLevel.ALL, Action.READ));
    HotAnswer.Builder visible =
        answer.toBuilder()
            .clearRow()
            .addAllRow(answer.getRowList().stream().filter(isReadable).toList());
    for (var partition : visible.getPartitionBuilderList()) {
      if (!isReadable.test(partition.getBusiestKey())) {
        partition.clearBusiestKey();
      }
    }
    return visible.build();
  }

  /**
   * The load of each partition. It leaves out the partitions whose split would have to wait, so
   * that no controller begins that split. {@code checkSplittable} returns the reason for such a
   * wait.
   */
  private List<NodeLoad.PartitionLoad> loads() {
    return gateway.traffic().recent(gateway.directory(), gateway.localRegion()).load().stream()
        .filter(load ->
            replicas.find(load.partition()).flatMap(PartitionReplica::checkSplittable).isEmpty())
        .toList();
  }

  /** Whether another region's changes reach a partition that this node leads too late. */
  private boolean isLagging() {
    Directory directory = gateway.directory();
    return directory.region(gateway.localRegion()).stream()
        .flatMap(entry -> entry.layout().partitions().stream())
        .flatMap(partition -> replicas.findLeader(partition.id()).stream())
        .anyMatch(leader -> isLagging(leader, directory));
  }

  /**
   * Whether any other region's changes have arrived at this leader only up to a time that is more
   * than {@code LAG_MAX} ago. The partition's own closed timestamp stands for the present.
   */
  private boolean isLagging(PartitionReplica leader, Directory directory) {
    long closed = leader.metadata().time().closed().millis();
    return directory.regions().values().stream()
        .filter(peer -> !peer.region().equals(gateway.localRegion()))
        .map(peer -> leader.frontier(peer.origin()).frontier())
        .anyMatch(frontier -> closed - frontier.millis() > LAG_MAX.toMillis());
  }

  private Set<Integer> ledLogs() {
    return gateway.directory().region(gateway.localRegion()).stream()
        .flatMap(entry -> entry.layout().partitions().stream())
        .map(PartitionEntry::log)
        .filter(log -> replicas.findLeader(log).isPresent())
        .collect(Collectors.toSet());
  }

  /** Computes an answer for a controller, if the cluster id {@code asked} is that of this node. */
  private <T> CompletableFuture<Outcome<T>> report(
      String asked, Executor thread, Supplier<T> answer) throws RefusedException {
    ClusterId cluster = gateway.directory().cluster().id();
    if (!cluster.hex().equals(asked)) {
      throw Refusal.of(RefusalCode.WRONG_CLUSTER, "this node belongs to cluster " + cluster)
          .asException();
    }
    return compute(thread, answer);
  }

  private static <T> CompletableFuture<Outcome<T>> compute(Executor thread, Supplier<T> answer)
      throws RefusedException {
    try {
      return CompletableFuture.supplyAsync(() -> Outcome.done(answer.get()), thread);
    } catch (RejectedExecutionException e) {
      throw Refusal.later(
              RefusalCode.OVERLOADED,
              "this node is busy with other questions about its traffic; try again later",
              Duration.ofSeconds(1))
          .asException();
    }
  }
}
