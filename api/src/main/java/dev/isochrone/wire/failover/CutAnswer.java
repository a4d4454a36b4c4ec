package dev.isochrone.wire.failover;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.placement.SlotRange;
import java.util.List;

/**
 * What a partition of an heir says about an open cut.
 *
 * @param slots those for which the answer holds
 * @param time if the cut has no time yet: the partition has all versions of the failed region up to
 *     this one. Otherwise the partition is done, and has written nothing for the cut after it
 */
public record CutAnswer(List<SlotRange> slots, HlcTimestamp time) {
  public CutAnswer {
    slots = List.copyOf(slots);
  }
}
