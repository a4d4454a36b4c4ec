package dev.isochrone.zone.store.record;

import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.SlotRange;
import java.util.List;
import java.util.Optional;

/** The identity of a partition, set by the first command of its log (INIT), or by a split. */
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

  /** Whether splits can have made one identity from the other. */
  public boolean isRelatedTo(PartitionIdentity other) {
    PartitionIdentity older = layoutVersion < other.layoutVersion ? this : other;
    PartitionIdentity newer = layoutVersion < other.layoutVersion ? other : this;
    return layoutVersion == other.layoutVersion
        ? equals(other)
        : self.equals(other.self) && newer.slots.stream().allMatch(older::covers);
  }
}
