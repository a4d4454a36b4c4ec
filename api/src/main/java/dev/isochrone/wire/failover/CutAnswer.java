package dev.isochrone.wire.failover;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.placement.SlotRange;
import java.util.List;

/**
 * What a partition of an heir says about an open cut. A cut has two steps: the controllers first
 * ask the heirs what they have, and choose the cut's time; then the heirs revert later versions.
 *
 * @param slots the slots for which the answer holds
 * @param time in the first step: the partition has all versions of the failed region up to this
 *     time. In the second step: the partition is done, and has written nothing for the cut after
 *     this time
 */
public record CutAnswer(List<SlotRange> slots, HlcTimestamp time) {
  public CutAnswer {
    slots = List.copyOf(slots);
  }
}
