package dev.isochrone.placement;

import dev.isochrone.model.Region;
import java.util.Collections;
import java.util.SortedMap;

/**
 * The home of a row, with the versions of the data that determined it.
 *
 * @param region accepts the row's writes; for a multi-master row, those sent by clients in that
 *     region
 * @param ruleVersion the version of the table's home rule
 * @param epoch the home epoch: 1 until the row's home is moved; 0 for multi-master rows, which have
 *     no home
 * @param former the row's former homes, each with the home version at which it lost the row
 */
public record Home(Region region, int ruleVersion, int epoch, SortedMap<Region, Integer> former) {
  public Home(Region region, int ruleVersion, int epoch) {
    this(region, ruleVersion, epoch, Collections.emptySortedMap());
  }

  /** Whether the region is the home, or a former one. */
  public boolean wasIn(Region other) {
    return region.equals(other) || former.containsKey(other);
  }
}
