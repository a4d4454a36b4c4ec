package dev.isochrone.zone.gateway.grpc;

import com.google.common.collect.Iterables;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.LastResult;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.grpc.LeaderCall;
import dev.isochrone.zone.health.clocks.RegionWatch;
import dev.isochrone.zone.routing.AwayRefusals;
import dev.isochrone.zone.routing.RequestForwarder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to the leaders of partitions on other nodes, and remembers the last leader of
 * each. Thread-safe; never blocks.
 */
public final class PartitionLeaders {
  private final Supplier<Directory> directory;
  private final NodeId self;
  private final RegionWatch regions;
  private final Map<RequestForwarder.Target, NodeId> leaders = new ConcurrentHashMap<>();

  /** Caches the other nodes that store each partition. A new directory starts a new cache. */
  private final Function<Directory, Map<RequestForwarder.Target, List<NodeEntry>>> hosts =
      new LastResult<>(any -> new ConcurrentHashMap<>());

  public PartitionLeaders(Supplier<Directory> directory, NodeId self, RegionWatch regions) {
    this.directory = directory;
    this.self = self;
    this.regions = regions;
  }

  /**
   * Sends a request to the partition's nodes in turn, until it finds the leader; see {@link
   * LeaderCall}. Begins with the last known leader, if any. Sends nothing to a region that is away.
   *
   * @param attempt may throw {@link IllegalStateException} if the node's channels are closed
   */
  public <T> CompletableFuture<Outcome<T>> call(
      RequestForwarder.Target target,
      TimeLimit deadline,
      LeaderCall.Attempt<NodeEntry, T> attempt) {
    if (regions.isAway(target.region())) {
      return CompletableFuture.completedFuture(Outcome.refused(AwayRefusals.of(target.region())));
    }
    List<NodeEntry> nodes = otherReplicas(target);
    if (nodes.isEmpty()) {
      return CompletableFuture.completedFuture(unreachable(target));
    }
    NodeId last = leaders.get(target);
    int first = Math.max(0, Iterables.indexOf(nodes, node -> node.id().equals(last)));
    return LeaderCall.<NodeEntry, T>send(
        nodes,
        first,
        leader -> find(leader.node(), nodes),
        deadline::isExpired,
        (node, onOutcome) -> {
          try {
            attempt.send(
                node,
                outcome -> {
                  if (outcome instanceof Outcome.Done<T>) {
                    leaders.put(target, node.id());
                    regions.onAnswer(target.region());
                  }
                  onOutcome.accept(
                      AwayRefusals.naming(
                          () -> node.id() + " in region " + target.region(), outcome));
                });
          } catch (IllegalStateException e) {
            onOutcome.accept(unreachable(target));
          }
        });
  }

  private List<NodeEntry> otherReplicas(RequestForwarder.Target target) {
    Directory now = directory.get();
    return hosts
        .apply(now)
        .computeIfAbsent(
            target,
            any ->
                now.region(target.region()).stream()
                    .flatMap(region -> otherReplicas(region, target.partition()))
                    .toList());
  }

  private Stream<NodeEntry> otherReplicas(RegionEntry region, int partition) {
    // While a log moves, a node that is about to store it can already be the leader.
    List<NodeId> ids = region.hosts(region.layout().partition(partition).log());
    return region.nodes().values().stream()
        .filter(node -> !node.id().equals(self) && ids.contains(node.id()));
  }

  private static Optional<NodeEntry> find(@Nullable NodeId id, List<NodeEntry> nodes) {
    return nodes.stream().filter(node -> node.id().equals(id)).findAny();
  }

  private static <T> Outcome<T> unreachable(RequestForwarder.Target target) {
    return Outcome.refused(
        Refusal.later(
            RefusalCode.HOME_UNREACHABLE,
            "no server of region " + target.region() + " could be reached",
            Duration.ofMillis(500)));
  }
}
