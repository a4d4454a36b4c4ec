package dev.isochrone.placement;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.key.Slot;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/**
 * The partitions of a region, with their slots and replicas. A split creates a <b>child</b>, which
 * takes slots from its parent. A merge returns a child's slots to an ancestor, and the merged child
 * keeps its entry, without replicas. Several partitions can share one Raft log. A log has the id of
 * its first partition.
 *
 * @param version incremented when slots move to other partitions, from 1; not when replicas move to
 *     other nodes
 * @param entries ascending by id, from 0, with those of merged partitions; each slot belongs to
 *     exactly one of them
 */
public record Layout(long version, List<PartitionEntry> entries) {
  public Layout {
    entries = List.copyOf(entries);
    if (version < 1) {
      throw new IllegalArgumentException("the layout version must be at least 1: " + version);
    }
    for (int i = 0; i < entries.size(); i++) {
      if (entries.get(i).id() != i) {
        throw new IllegalArgumentException(
            "partition " + entries.get(i).id() + " is at index " + i);
      }
    }
    for (PartitionEntry partition : entries) {
      checkLog(partition, entries);
    }
    entries = new IndexedPartitions(entries);
  }

  /**
   * Checks that the partition which gives its id to the log uses that log itself, and has the same
   * replicas.
   */
  private static void checkLog(PartitionEntry partition, List<PartitionEntry> all) {
    PartitionEntry first = all.get(partition.log());
    if (first.log() != first.id() || !first.replicas().equals(partition.replicas())) {
      throw new IllegalArgumentException(
          "partition " + partition.id() + " can't share the log of partition " + partition.log());
    }
  }

  /** The partitions that exist, ascending by id. */
  public List<PartitionEntry> partitions() {
    return ((IndexedPartitions) entries).unmerged();
  }

  /** The entry with this id, also if the partition has merged. */
  public PartitionEntry partition(int id) {
    return entries.get(id);
  }

  /** Whether there is a partition with this id that has not merged. */
  public boolean contains(int id) {
    return id >= 0 && id < entries.size() && !entries.get(id).isMerged();
  }

  /** The number that the region's next split gets, from 1. */
  public int nextSplit() {
    return 1 + (int) entries.stream().filter(PartitionEntry::isChild).count();
  }

  /** The partition that is merging now; at most one is. */
  public Optional<PartitionEntry> merging() {
    return entries.stream().filter(PartitionEntry::isMerging).findAny();
  }

  /**
   * The partition that takes the slots of a child when the child merges: its nearest ancestor that
   * has not merged itself.
   */
  public PartitionEntry mergeTarget(PartitionEntry child) {
    PartitionEntry parent = entries.get(child.parent());
    return parent.isMerged() ? mergeTarget(parent) : parent;
  }

  /** The partitions with this log, ascending. */
  public List<PartitionEntry> sharing(int log) {
    return partitions().stream().filter(partition -> partition.log() == log).toList();
  }

  /**
   * A copy in which all partitions of this log are on these nodes. No nodes mean that the log's
   * partition has merged.
   */
  public Layout moved(int log, List<NodeId> nodes) {
    return new Layout(
        version,
        entries.stream()
            .map(partition -> partition.log() == log ? partition.on(nodes) : partition)
            .toList());
  }

  /**
   * A copy in which these partitions leave their log, and share a new one. The new log has the
   * least of their ids.
   */
  public Layout divided(SortedSet<Integer> sharing) {
    return new Layout(
        version,
        entries.stream()
            .map(next -> sharing.contains(next.id()) ? next.withLog(sharing.first()) : next)
            .toList());
  }

  /** The partition to which the slot belongs. */
  public PartitionEntry owner(Slot slot) {
    return ((IndexedPartitions) entries).owner(slot);
  }
}
