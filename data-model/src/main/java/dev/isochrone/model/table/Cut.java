package dev.isochrone.model.table;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The state of a failover's cut. Partitions replicate independently, so the heirs of a failed
 * region may have only parts of its last transactions. They therefore go back to a time at which
 * they have all its transactions whole, and revert the later versions.
 *
 * <pre>
 *   at       endedAt   the inherited rows of transactional tables
 *   empty    empty     wait, while the controllers ask the heirs what they have
 *   present  empty     wait, while the heirs revert later versions
 *   present  present   are served, but not as of a time between the two
 * </pre>
 *
 * @param region the failed region
 * @param since the home version of the failover
 * @param at the time to which the heirs go back. MAX if an operator keeps all that the heirs have,
 *     or if the cut only records that the region has returned on older disks
 * @param endedAt a time after all that the heirs have written for the cut
 */
public record Cut(
    Region region, int since, Optional<HlcTimestamp> at, Optional<HlcTimestamp> endedAt) {
  public Cut {
    if (at.isEmpty() && endedAt.isPresent()) {
      throw new IllegalArgumentException("the cut of " + region + " has ended without a time");
    }
  }

  public static Cut begin(Region region, int since) {
    return new Cut(region, since, Optional.empty(), Optional.empty());
  }

  public Cut withTime(HlcTimestamp time) {
    return new Cut(region, since, Optional.of(time), endedAt);
  }

  public Cut withEnd(HlcTimestamp time) {
    return new Cut(region, since, at, Optional.of(time));
  }

  public boolean isOpen() {
    return endedAt.isEmpty();
  }

  /**
   * Whether this cut's region has lost some rows to another home, in this failover or later.
   *
   * @param former the rows' former homes, each with the home version at which it lost them
   */
  public boolean hasTaken(SortedMap<Region, Integer> former) {
    return former.getOrDefault(region, 0) >= since;
  }

  /** Whether the cut has ended, and reads as of this time could see parts of transactions. */
  public boolean hides(HlcTimestamp time) {
    return !isOpen() && time.isAfter(at.orElseThrow()) && endedAt.orElseThrow().isAfter(time);
  }
}
