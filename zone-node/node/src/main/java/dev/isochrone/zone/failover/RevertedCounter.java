package dev.isochrone.zone.failover;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.Succession;
import dev.isochrone.wire.failover.RevertedQuery;
import dev.isochrone.wire.failover.RevertedWrites;
import dev.isochrone.zone.partition.homes.LostVersions;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.store.record.KeyedRow;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * For the preview of a failover, counts the writes that a partition of an heir has received, but
 * would revert, because they are later than the cut. This class does not count the writes that the
 * heir has not received; the preview counts those in the failed region. Reads the disk.
 *
 * @param failed the region of the query's cut
 * @param limit the count stops when this expires, and is then incomplete
 */
public record RevertedCounter(
    Directory directory,
    RegionEntry failed,
    PartitionReplica replica,
    RevertedQuery query,
    TimeLimit limit) {
  public RevertedWrites count() {
    CommitTally tally = new CommitTally(failed.layout());
    boolean isComplete = true;
    for (int tableId : new TreeSet<>(query.tables())) {
      isComplete &= directory.table(tableId).map(table -> add(table, tally)).orElse(false);
    }
    // The heir will complete the transactions that are prepared here, so their writes are not lost.
    Set<Long> completed =
        replica.transactions().intents().stream()
            .map(intent -> CommitTally.hash(intent.id()))
            .collect(Collectors.toSet());
    return new RevertedWrites(
        tally.commits(), completed, isComplete && applied() == query.applied());
  }

  /**
   * Adds the table's versions that the cut would revert. Returns whether all were counted. They
   * were not if the time is over, the tally is full, or the history can't be read.
   */
  private boolean add(TableSpec table, CommitTally tally) {
    LostVersions lost =
        new LostVersions(
            replica.store().history(),
            table.id(),
            failed.origin(),
            query.cut(),
            key -> isInherited(table, key));
    try {
      while (!limit.isExpired()) {
        Optional<KeyedRow> next = lost.next();
        if (next.isEmpty() || !tally.add(next.get().key(), next.get().row().record())) {
          return next.isEmpty();
        }
      }
      return false;
    } catch (RefusedException | FormatException e) {
      return false;
    }
  }

  /**
   * Whether the failover concerns the row: its home is the failed region, or the failover has
   * happened meanwhile and has taken the row from there.
   */
  private boolean isInherited(TableSpec table, StoredKey key) {
    return Succession.locate(directory, table, key)
        .filter(
            home -> home.region().equals(failed.region()) || query.cut().hasTaken(home.former()))
        .isPresent();
  }

  /**
   * The sum of this partition's positions in the failed region's outboxes, without those of
   * partitions that have merged. The query has the same sum from the time when the preview surveyed
   * this partition, and the preview counts all later changes as unreceived. If the two sums differ,
   * such changes have arrived since, and some writes may be counted both as reverted and as
   * unreceived.
   */
  private long applied() {
    return replica.metadata().parts().cursors().entrySet().stream()
        .filter(cursor ->
            cursor.getKey().origin().equals(failed.origin()) && !cursor.getValue().isMerged())
        .mapToLong(cursor -> cursor.getValue().sequence())
        .sum();
  }
}
