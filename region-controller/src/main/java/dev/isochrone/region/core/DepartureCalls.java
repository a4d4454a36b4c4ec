package dev.isochrone.region.core;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.Cut;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.failover.CutAnswer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * What a controller asks nodes when a region departs or is failed over. Calls never block, and
 * always complete.
 */
public interface DepartureCalls {
  /** The status of those nodes of the cluster that answer. */
  CompletableFuture<List<NodeStatus>> survey(Directory directory);

  /**
   * Like {@code survey}, but asks only some nodes, and for a smaller status: a node may leave out
   * row counts, and report only one partition of each log.
   */
  CompletableFuture<List<NodeStatus>> sample(Directory directory, Predicate<NodeId> isAsked);

  /**
   * Asks a partition's leader whether it is flushed: its log has the directory's pending
   * departures, and all peers have applied its outbox. Returns why it is not, or else empty.
   */
  CompletableFuture<Optional<String>> flush(Directory directory, OriginPartition partition);

  /**
   * Asks the leader of an heir's partition about a cut that has not ended. Before the cut's time is
   * chosen, the leader tells up to which time it has all versions of the failed region. Afterwards,
   * it tells when it has finished reverting the later versions.
   */
  CompletableFuture<Outcome<CutAnswer>> cut(
      Directory directory, OriginPartition partition, Cut cut);

  /**
   * The regions with data that are neither declared lost nor removed. The other regions have
   * <i>sealed</i> such a region: they have no links with it any more. A region that is still
   * leaving counts as a survivor.
   */
  static List<RegionEntry> survivors(Directory directory) {
    return directory.regions().values().stream()
        .filter(
            region -> directory.departure(region.region()).filter(Departure::isSealed).isEmpty())
        .toList();
  }
}
