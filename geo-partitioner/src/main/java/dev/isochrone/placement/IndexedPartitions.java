package dev.isochrone.placement;

import dev.isochrone.model.key.Slot;
import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;

/**
 * The list of a {@link Layout}'s entries, together with look-up tables that are computed once. They
 * live in this list because a record can have no further fields. Immutable.
 */
final class IndexedPartitions extends AbstractList<PartitionEntry> implements RandomAccess {
  private final List<PartitionEntry> entries;
  private final List<PartitionEntry> unmerged;

  /**
   * By slot, the id of its partition plus one; 0 while the constructor has not assigned the slot.
   */
  private final char[] owners = new char[Slot.COUNT];

  /** Throws an IllegalArgumentException unless each slot belongs to exactly one entry. */
  IndexedPartitions(List<PartitionEntry> entries) {
    this.entries = entries;
    this.unmerged = entries.stream().filter(partition -> !partition.isMerged()).toList();
    for (PartitionEntry partition : entries) {
      for (SlotRange range : partition.slots()) {
        for (int slot = range.first(); slot <= range.last(); slot++) {
          if (owners[slot] != 0) {
            throw new IllegalArgumentException("slot " + slot + " belongs to two partitions");
          }
          owners[slot] = (char) (partition.id() + 1);
        }
      }
    }
    for (int slot = 0; slot < owners.length; slot++) {
      if (owners[slot] == 0) {
        throw new IllegalArgumentException("slot " + slot + " belongs to no partition");
      }
    }
  }

  List<PartitionEntry> unmerged() {
    return unmerged;
  }

  PartitionEntry owner(Slot slot) {
    return entries.get(owners[slot.number()] - 1);
  }

  @Override
  public PartitionEntry get(int id) {
    return entries.get(id);
  }

  @Override
  public int size() {
    return entries.size();
  }
}
