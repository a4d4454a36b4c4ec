package dev.isochrone.model;

import java.util.List;

/**
 * The range of format levels. A cluster's level says which formats its servers may write; each
 * release has one. An upgraded cluster stays at the level of its old release, which can then still
 * read everything, until its operator ends the upgrade. A new cluster begins with the newest level.
 *
 * <p>To learn what a level allows, ask a {@link FormatFeature}.
 */
public final class FormatLevel {
  /** The release that introduced each level. */
  private static final List<String> RELEASES = List.of("0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0");

  /** Stands for the level until a controller has named it. Every feature is off. */
  public static final int UNKNOWN = 0;

  /** The lowest level. Data and servers that name no level have this one. */
  public static final int FIRST = 1;

  /** The highest level that this release can read. */
  public static final int NEWEST = RELEASES.size();

  private FormatLevel() {}

  /** Whether a cluster is known to be at a level at which it can go back to an earlier release. */
  public static boolean isUpgradeUnfinished(int level) {
    return level != UNKNOWN && level < NEWEST;
  }

  /** The oldest release that can read a level. */
  public static String release(int level) {
    return RELEASES.get(level - FIRST);
  }
}
