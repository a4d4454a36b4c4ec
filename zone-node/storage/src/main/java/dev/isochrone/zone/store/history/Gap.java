package dev.isochrone.zone.store.history;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.store.record.SplitProgress;
import java.util.Optional;

/**
 * Rows came from another replica without their history. Until a {@link HistoryCopy} closes the gap,
 * it acts like a floor of all tables.
 *
 * @param upTo the time of the replica's log when it had the rows
 * @param sourceTime a replica whose log has reached this time has the missing history. After a
 *     transfer that holds for replicas of the giver; those of the taker must be past {@code upTo}
 * @param transfer the split or merge that brought the rows; empty for an installed state
 */
public record Gap(
    HlcTimestamp upTo, HlcTimestamp sourceTime, Optional<SplitProgress.SlotTransfer> transfer) {
  /**
   * Whether the replica needs a row's history. An installed state needs all that its source has,
   * because a child that was split off may still copy from it.
   */
  boolean concerns(StoredKey key) {
    return transfer.isEmpty() || transfer.get().taker().contains(key);
  }

  /** Whether rows that the replica had at this time of its log can lack history. */
  public boolean concernsRowsHeldAt(HlcTimestamp time) {
    return transfer.isEmpty() || !upTo.isAfter(time);
  }
}
