package dev.isochrone.zone.store.record;

import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.SlotRange;
import java.util.List;
import java.util.Optional;

/**
 * Which partition a replica belongs to, and which slots that partition owns. It is set by the first
 * command of the partition's log (INIT), or by a split or merge.
 *
 * @param layoutVersion the version of the region's layout from which the slots come
 * @param slots ascending
 */
public record PartitionIdentity(OriginPartition self, long layoutVersion, List<SlotRange> slots) {
  public PartitionIdentity {
    slots = List.copyOf(slots);
  }

  /** Whether a row belongs to this partition. Rows without a slot belong to every partition. */
  public boolean contains(StoredKey key) {
    Optional<Slot> slot = key.slot();
    if (slot.isEmpty()) {
      return true;
    }
    for (SlotRange range : slots) {
      if (range.contains(slot.get())) {
        return true;
      }
    }
    return false;
  }

  /** Whether all these slots belong to this partition. */
  public boolean covers(SlotRange others) {
    int next = others.first();
    for (SlotRange range : slots) {
      if (range.first() <= next) {
        next = Math.max(next, range.last() + 1);
      }
    }
    return next > others.last();
  }

  /** Whether the partition has given all its slots away. */
  public boolean isEmpty() {
    return slots.isEmpty();
  }

  /**
   * Whether splits and merges can have made one identity from the other. They never change which
   * slot is a partition's first, unless they leave it without slots.
   */
  public boolean isRelatedTo(PartitionIdentity other) {
    boolean hasSameFirst =
        isEmpty() || other.isEmpty() || slots.get(0).first() == other.slots.get(0).first();
    return layoutVersion == other.layoutVersion
        ? equals(other)
        : self.equals(other.self) && hasSameFirst;
  }
}
