package dev.isochrone.model.request;

import dev.isochrone.model.table.TableLocality;

/**
 * The consistency levels of reads. The numbers are those of {@code isochrone.v1.Consistency.Level}.
 */
public enum Consistency {
  /**
   * Linearizable per key. The leader of the home partition serves the read after a majority has
   * confirmed its leadership.
   */
  STRONG(1),
  /** Any replica serves the read; the answer reports its staleness. */
  EVENTUAL(2),
  /**
   * Linearizable within one region. The leader of the region's partition serves the read after a
   * majority has confirmed its leadership. In the row's home region this equals {@link #STRONG}. In
   * other regions, changes that have not arrived yet are not visible. This is the strongest level
   * of multi-master tables.
   */
  REGION_STRONG(3),
  /**
   * A replica whose staleness is within the requested maximum serves the read; otherwise the home
   * region does.
   */
  BOUNDED_STALENESS(4),
  /**
   * A replica that has everything the session has seen serves the read; otherwise the home region
   * does.
   */
  SESSION(5),
  /**
   * The leaders of several regions serve the read, and the newest version counts. {@link
   * ReadLevel#regions} says how many.
   */
  REGIONS(6),
  /**
   * Like {@link #STRONG}, provided that the nodes' clocks stay within their bounds. The leader of
   * the home partition serves the read without first asking a majority.
   */
  LEASED(7),
  /**
   * A nearby replica serves the rows as they were at the latest moment up to which it has all
   * versions. The answer states that moment.
   */
  SNAPSHOT(8),
  /**
   * A replica that has all versions up to {@link ReadLevel#moment} serves the rows as they were
   * then.
   */
  AS_OF(9);

  private final int number;

  Consistency(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }

  /** The strongest level that tables of this locality support. */
  public static Consistency strongestOf(TableLocality locality) {
    return locality.isHomed() ? STRONG : REGION_STRONG;
  }
}
