package dev.isochrone.model;

/**
 * The levels of formats that the servers of a cluster may write. An upgraded cluster stays at the
 * level of its old release, which can then still read everything, until its operator ends the
 * upgrade. A new cluster begins with the newest level.
 */
public final class FormatLevel {
  /** What the first release, 0.1.0, can read. */
  public static final int FIRST = 1;

  /** What 0.2.0 can read. */
  public static final int SECOND = 2;

  /** What 0.3.0 can read. */
  public static final int THIRD = 3;

  /** The highest level that this release can read. */
  public static final int NEWEST = THIRD;

  private FormatLevel() {}
}
