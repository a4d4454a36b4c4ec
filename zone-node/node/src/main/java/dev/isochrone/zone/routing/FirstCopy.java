package dev.isochrone.zone.routing;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps a replica from serving rows that its region has not received yet. A region that has joined
 * the cluster later must first get a copy of all rows. Until then, a read would miss rows that have
 * existed for years, and a write would replace them unseen. Reads are also refused while rows are
 * arriving because another region was removed, or because a table was loaded while this region was
 * away. Thread-safe.
 */
public final class FirstCopy {

  private static final Refusal INCOMPLETE =
      Refusal.later(
          RefusalCode.NOT_READY,
          "this region is new, and still copies the rows of the others; ask another region, or see 'isochrone replication status'",
          Duration.ofMillis(200));

  private static final Refusal BEFORE_REMOVAL =
      Refusal.later(
          RefusalCode.NOT_READY,
          "this replica has not caught up with the removal of a region or a relocation, and may lack rows; ask another one",
          Duration.ofMillis(50));

  private static final Refusal BEFORE_LOAD =
      Refusal.later(
          RefusalCode.NOT_READY,
          "the table was loaded or rewritten while this region was away, and its rows are still arriving; ask another region, or see 'isochrone replication status'",
          Duration.ofMillis(200));

  private final RowRouter router;
  private final ReplicaStaleness staleness;

  /**
   * The partitions that are known to have the rows of all regions, so that their writes need not
   * check all frontiers again.
   */
  private final Set<Integer> complete = ConcurrentHashMap.newKeySet();

  public FirstCopy(RowRouter router, ReplicaStaleness staleness) {
    this.router = router;
    this.staleness = staleness;
  }

  /**
   * Refuses a read until the replica has the rows of all regions that may have written this row.
   */
  public Optional<Refusal> checkRead(LocatedRow row, PartitionReplica replica) {
    if (DepartingHomes.mayLackRows(row.table(), router.directory(), replica)
        || DepartingHomes.isAtAnotherStage(row.table(), row.directory(), replica.metadata())) {
      return Optional.of(BEFORE_REMOVAL);
    } else if (staleness.lacksLoad(row.table(), row.home(), replica)) {
      return Optional.of(BEFORE_LOAD);
    }
    return !hasJoinedLater()
            || staleness.hasCopy(staleness.writersOf(row.table(), row.home()), replica)
        ? Optional.empty()
        : Optional.of(INCOMPLETE);
  }

  /** Refuses a write until the partition has the rows of all regions. */
  public Optional<Refusal> checkWrite(LocatedRow row, PartitionReplica leader) {
    if (hasJoinedLater() && !complete.contains(row.partition().id())) {
      if (!staleness.hasCopy(router.directory().regions().keySet(), leader)) {
        return Optional.of(INCOMPLETE);
      }
      complete.add(row.partition().id());
    }
    return Optional.empty();
  }

  private boolean hasJoinedLater() {
    return router.directory().joinedLater().contains(router.localRegion());
  }
}
