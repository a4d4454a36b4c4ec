package dev.isochrone.placement;

import dev.isochrone.model.NodeId;
import java.util.List;

/**
 * A partition of a region. Partitions with the same log are one Raft group. A split creates a
 * <b>child</b>, which takes slots from its parent. A merge returns a child's slots to an ancestor.
 *
 * @param id from 0
 * @param slots the partition's slots of hash-partitioned tables, ascending
 * @param replicas the nodes that store the partition, ascending; none once it has merged
 * @param log the id of the first partition that has the same log
 * @param parent the partition that it was split from; its own id if the region began with it
 * @param isForked whether it began in its parent's log, with its parent's files instead of a copy
 *     of the rows. No log has the first rows of such a partition
 */
public record PartitionEntry(
    int id, List<SlotRange> slots, List<NodeId> replicas, int log, int parent, boolean isForked) {
  /** Creates a partition that is not forked. */
  public PartitionEntry(int id, List<SlotRange> slots, List<NodeId> replicas, int log, int parent) {
    this(id, slots, replicas, log, parent, /* isForked= */ false);
  }

  /** Creates a partition that the region began with. */
  public PartitionEntry(int id, List<SlotRange> slots, List<NodeId> replicas, int log) {
    this(id, slots, replicas, log, id);
  }

  /** Creates a partition with its own log. */
  public PartitionEntry(int id, List<SlotRange> slots, List<NodeId> replicas) {
    this(id, slots, replicas, id);
  }

  public PartitionEntry {
    slots = List.copyOf(slots);
    replicas = replicas.stream().sorted().toList();
    if (log < 0 || log > id || parent < 0 || parent > id) {
      throw new IllegalArgumentException("partition " + id + " follows a later log or parent");
    }
    boolean mayLackReplicas = parent != id && slots.isEmpty();
    if ((replicas.isEmpty() && !mayLackReplicas)
        || replicas.stream().distinct().count() != replicas.size()) {
      throw new IllegalArgumentException("partition " + id + " has invalid replicas: " + replicas);
    }
    for (int i = 1; i < slots.size(); i++) {
      if (slots.get(i).first() <= slots.get(i - 1).last()) {
        throw new IllegalArgumentException(
            "the slots of partition " + id + " are not ascending: " + slots);
      }
    }
  }

  /** A copy that shares the log of another partition. */
  public PartitionEntry withLog(int other) {
    return new PartitionEntry(id, slots, replicas, other, parent, isForked);
  }

  public boolean isChild() {
    return parent != id;
  }

  /** Whether it has returned its slots to an ancestor, which may still be copying their rows. */
  public boolean isMerging() {
    return isChild() && slots.isEmpty() && !isMerged();
  }

  /** Whether it no longer exists. Its entry stays, so that no id is used twice. */
  public boolean isMerged() {
    return replicas.isEmpty();
  }

  /** A copy with other slots. */
  public PartitionEntry withSlots(List<SlotRange> others) {
    return new PartitionEntry(id, others, replicas, log, parent, isForked);
  }

  /** A copy on other nodes. */
  PartitionEntry on(List<NodeId> nodes) {
    return new PartitionEntry(id, slots, nodes, log, parent, isForked);
  }
}
