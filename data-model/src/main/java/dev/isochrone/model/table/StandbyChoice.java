package dev.isochrone.model.table;

import dev.isochrone.model.Region;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * The regions that a failover of one home region avoids as heirs, because they are away or behind.
 * An avoided region inherits rows only if no other region can. The sets are sorted.
 *
 * <p>The choice changes in two steps, so that the standbys have all commits at every moment.
 * Suppose that eu-west shall avoid its standby us-east, which is away. First {@code changingTo}
 * puts us-east into {@code next}, and commits also need the new standby. Later {@code ended} makes
 * {@code next} the avoided set, and commits no longer need us-east.
 *
 * @param avoided the regions that a failover avoids now
 * @param next the regions that it will avoid after the change. While the two sets differ, commits
 *     need the standbys of both
 * @param since the home version from which on commits need the standbys of both sets; 0 if the
 *     choice is not changing
 * @param barred the avoided regions that must not inherit at all, because they may lack what DDL
 *     has written without waiting for them
 */
public record StandbyChoice(Set<Region> avoided, Set<Region> next, int since, Set<Region> barred) {
  public static final StandbyChoice NONE = avoiding(Set.of());

  public StandbyChoice {
    avoided = Collections.unmodifiableSet(new TreeSet<>(avoided));
    next = Collections.unmodifiableSet(new TreeSet<>(next));
    barred = Collections.unmodifiableSet(new TreeSet<>(barred));
    if (!avoided.containsAll(barred)) {
      throw new IllegalArgumentException(barred + " can't be barred without being avoided");
    }
  }

  /** A choice that bars no region. */
  public StandbyChoice(Set<Region> avoided, Set<Region> next, int since) {
    this(avoided, next, since, Set.of());
  }

  /** A choice that is not changing. */
  public static StandbyChoice avoiding(Set<Region> regions) {
    return new StandbyChoice(regions, regions, 0);
  }

  public boolean isChanging() {
    return !avoided.equals(next);
  }

  /**
   * Whether DDL goes on without waiting for a region. That holds for a barred region, until a
   * change begins that will end its bar.
   */
  public boolean skips(Region region) {
    return barred.contains(region) && next.contains(region);
  }

  /** Begins a change, which takes effect at this home version. */
  public StandbyChoice changingTo(Set<Region> regions, int version) {
    return new StandbyChoice(avoided, regions, version, barred);
  }

  /** Completes the change. A region that is no longer avoided is no longer barred. */
  public StandbyChoice ended() {
    Set<Region> stillBarred = new TreeSet<>(barred);
    stillBarred.retainAll(next);
    return new StandbyChoice(next, next, 0, stillBarred);
  }

  /** Gives the change up, and returns the choice from before it. */
  public StandbyChoice givenUp() {
    return changingTo(avoided, 0);
  }

  /** The same choice with one more region in both sets. */
  public StandbyChoice alsoAvoiding(Region region) {
    return new StandbyChoice(plus(avoided, region), plus(next, region), since, barred);
  }

  /** The same choice with one more region in all sets. */
  public StandbyChoice alsoBarring(Region region) {
    return alsoAvoiding(region).withBarred(plus(barred, region));
  }

  public StandbyChoice withBarred(Set<Region> regions) {
    return new StandbyChoice(avoided, next, since, regions);
  }

  private static Set<Region> plus(Set<Region> regions, Region added) {
    Set<Region> all = new TreeSet<>(regions);
    all.add(added);
    return all;
  }
}
