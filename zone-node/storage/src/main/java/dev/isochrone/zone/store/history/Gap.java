package dev.isochrone.zone.store.history;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.store.record.SplitProgress;
import java.util.Optional;

/**
 * A period for which a replica lacks history, because it got rows from another replica without
 * their old versions: by installing that replica's whole state, or in a split or merge of
 * partitions. Until a {@link HistoryCopy} has fetched those versions from a source replica, reads
 * as of a time before {@code upTo} are refused for all tables.
 *
 * @param upTo the time of the replica's log when it got the rows
 * @param sourceTime a replica whose log has reached this time has the missing history. After a
 *     split or merge, that is true of the replicas of the partition that gave the rows; other
 *     replicas of the partition that took them must be past {@code upTo}
 * @param transfer the split or merge that brought the rows; empty for an installed state
 */
public record Gap(
    HlcTimestamp upTo, HlcTimestamp sourceTime, Optional<SplitProgress.SlotTransfer> transfer) {
  /**
   * Whether the replica needs a row's history. After a split or merge it needs only that of its own
   * slots. After an install it needs all that its source has, because a child that was split off
   * may still copy from this replica.
   */
  boolean concerns(StoredKey key) {
    return transfer.isEmpty() || transfer.get().taker().contains(key);
  }

  /**
   * Whether the rows that the replica had at this time of its log can lack history. The gap of a
   * later split or merge concerns only the rows that came with it.
   */
  public boolean concernsRowsHeldAt(HlcTimestamp time) {
    return transfer.isEmpty() || !upTo.isAfter(time);
  }
}
