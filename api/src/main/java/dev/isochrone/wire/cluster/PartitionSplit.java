package dev.isochrone.wire.cluster;

import dev.isochrone.placement.SlotRange;
import java.util.List;

/**
 * A split of a partition.
 *
 * @param number counts the region's splits from 1
 * @param parent the partition that gives slots away
 * @param child the new partition
 * @param slots the slots of the child
 * @param hasEnded whether the child serves its slots, and the parent has removed their rows
 */
public record PartitionSplit(
    long number, int parent, int child, List<SlotRange> slots, boolean hasEnded) {
  public PartitionSplit {
    slots = List.copyOf(slots);
  }
}
