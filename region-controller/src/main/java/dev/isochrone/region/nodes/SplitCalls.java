package dev.isochrone.region.nodes;

import dev.isochrone.model.ClusterId;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.placement.NodeEntry;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** What a controller asks nodes before a split or merge. Calls never block, and always complete. */
@FunctionalInterface
public interface SplitCalls {
  /**
   * Keeps a replica from preparing transactions for some seconds, because a partition gives no
   * slots away while it has a prepared transaction. Only the leader succeeds, once the partition
   * has no prepare left.
   *
   * @return empty on success
   */
  CompletableFuture<Optional<Refusal>> pausePrepares(
      ClusterId cluster, NodeEntry node, int partition);
}
