package dev.isochrone.model.table;

import dev.isochrone.model.Region;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * The regions that inherit a region's rows only if no other can: docs/adr/0159. The sets are
 * sorted.
 *
 * @param avoided those that a failover avoids now
 * @param next those that it will avoid. If they differ, commits need the standbys of both sets
 * @param since the home version from which on they do
 */
public record StandbyChoice(Set<Region> avoided, Set<Region> next, int since) {
  public static final StandbyChoice NONE = avoiding(Set.of());

  public StandbyChoice {
    avoided = Collections.unmodifiableSet(new TreeSet<>(avoided));
    next = Collections.unmodifiableSet(new TreeSet<>(next));
  }

  /** A choice that is not changing. */
  public static StandbyChoice avoiding(Set<Region> regions) {
    return new StandbyChoice(regions, regions, 0);
  }

  public boolean isChanging() {
    return !avoided.equals(next);
  }

  /** The same choice with one more region in both sets. */
  public StandbyChoice alsoAvoiding(Region region) {
    return new StandbyChoice(plus(avoided, region), plus(next, region), since);
  }

  private static Set<Region> plus(Set<Region> regions, Region added) {
    Set<Region> all = new TreeSet<>(regions);
    all.add(added);
    return all;
  }
}
