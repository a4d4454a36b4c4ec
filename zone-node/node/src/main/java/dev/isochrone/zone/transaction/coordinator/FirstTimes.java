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
 * The times that the partitions of one region have named to a snapshot. Each covers the writes that
 * its partition had acknowledged. Not thread-safe.
 */
final class FirstTimes {
  private final Map<Integer, HlcTimestamp> byPartition = new HashMap<>();
  private final List<SlotRange> slots = new ArrayList<>();
  private HlcTimestamp latest = HlcTimestamp.MIN;
  private boolean isComplete;

  void add(Confirmed confirmed, HlcTimestamp at) {
    if (!isComplete && !confirmed.partitions().isEmpty()) {
      confirmed.partitions().forEach(partition -> byPartition.putIfAbsent(partition, at));
      latest = latest.max(at);
      slots.addAll(confirmed.slots());
      isComplete = areAll(slots);
    }
  }

  static boolean areAll(List<SlotRange> slots) {
    int next = 0;
    for (SlotRange range :
        ImmutableList.sortedCopyOf(Comparator.comparingInt(SlotRange::first), slots)) {
      next = range.first() <= next ? Math.max(next, range.last() + 1) : next;
    }
    return next == Slot.COUNT;
  }

  /** Present once all slots have answered. It holds for any later layout. */
  Optional<HlcTimestamp> ofRegion() {
    return isComplete ? Optional.of(latest) : Optional.empty();
  }

  Optional<HlcTimestamp> of(int partition) {
    return Optional.ofNullable(byPartition.get(partition)).or(this::ofRegion);
  }

  boolean areUpTo(HlcTimestamp at) {
    return isComplete && !latest.isAfter(at);
  }

  Call.Moment moment(int partition, HlcTimestamp at) {
    if (areUpTo(at)) {
      return new Call.Moment(at, Covers.REGION);
    }
    return new Call.Moment(
        at, byPartition.containsKey(partition) ? Covers.PARTITION : Covers.NOTHING);
  }
}
