package dev.isochrone.wire.cluster;

import dev.isochrone.placement.SlotRange;
import java.util.List;

/**
 * A split of a partition.
 *
 * @param layoutVersion the version of the region's layout before the split
 * @param parent the partition that gives slots away
 * @param child the new partition
 * @param slots the slots of the child
 * @param hasEnded whether the child serves its slots, and the parent has removed their rows
 */
public record PartitionSplit(
    long layoutVersion, int parent, int child, List<SlotRange> slots, boolean hasEnded) {
  public PartitionSplit {
    slots = List.copyOf(slots);
  }
}
