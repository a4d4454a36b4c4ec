package dev.isochrone.zone.transaction.coordinator;

import com.google.common.collect.ImmutableList;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.Slot;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Call.Moment.Covers;
import dev.isochrone.zone.transaction.protocol.Confirmed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Helps a transaction to find a snapshot that misses no acknowledged write. When the snapshot first
 * uses a partition, that partition's leader names a time that covers all writes it has acknowledged
 * by then, so a read at that time or later misses none of them. This class keeps these first times
 * for one region, so that later reads need not ask again. Not thread-safe.
 *
 * <p>Leaders also name the slots for which they answer. Once all slots have an answer, the latest
 * time covers the whole region, however its partitions split or merge afterwards.
 */
final class FirstTimes {
  private final Map<Integer, HlcTimestamp> byPartition = new HashMap<>();
  private final List<SlotRange> slots = new ArrayList<>();
  private HlcTimestamp latest = HlcTimestamp.MIN;

  /** Whether the answers so far cover all slots. */
  private boolean isComplete;

  /**
   * Notes the time of a leader's reply, which covers the partitions and slots in {@code confirmed}.
   */
  void add(Confirmed confirmed, HlcTimestamp at) {
    if (!isComplete && !confirmed.partitions().isEmpty()) {
      confirmed.partitions().forEach(partition -> byPartition.putIfAbsent(partition, at));
      latest = latest.max(at);
      slots.addAll(confirmed.slots());
      isComplete = areAll(slots);
    }
  }

  /** Whether these ranges together cover all slots. */
  static boolean areAll(List<SlotRange> slots) {
    int next = 0;
    for (SlotRange range :
        ImmutableList.sortedCopyOf(Comparator.comparingInt(SlotRange::first), slots)) {
      next = range.first() <= next ? Math.max(next, range.last() + 1) : next;
    }
    return next == Slot.COUNT;
  }

  /**
   * A time that covers the whole region in any later layout; empty until all slots have answered.
   */
  Optional<HlcTimestamp> ofRegion() {
    return isComplete ? Optional.of(latest) : Optional.empty();
  }

  Optional<HlcTimestamp> of(int partition) {
    return Optional.ofNullable(byPartition.get(partition)).or(this::ofRegion);
  }

  /** Whether all slots have answered, and none has named a time after this one. */
  boolean areUpTo(HlcTimestamp at) {
    return isComplete && !latest.isAfter(at);
  }

  /**
   * The moment for a read at this time. It also tells the leader whether the time is known to cover
   * the acknowledged writes of the region, of the partition, or of neither. In the last case the
   * leader must confirm that it leads, and raise the moment to its last write.
   */
  Call.Moment moment(int partition, HlcTimestamp at) {
    if (areUpTo(at)) {
      return new Call.Moment(at, Covers.REGION);
    }
    return new Call.Moment(
        at, byPartition.containsKey(partition) ? Covers.PARTITION : Covers.NOTHING);
  }
}
