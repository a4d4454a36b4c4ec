package dev.isochrone.placement;

import dev.isochrone.model.key.Slot;
import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;

/** The entries of a {@link Layout}, with the indexes that a record can't have. Immutable. */
final class IndexedPartitions extends AbstractList<PartitionEntry> implements RandomAccess {
  private final List<PartitionEntry> entries;
  private final List<PartitionEntry> unmerged;

  /** By slot, the id of its partition plus one. */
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
