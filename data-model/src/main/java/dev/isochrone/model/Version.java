package dev.isochrone.model;

/**
 * Identifies a version of a row and orders it among the row's versions: by home epoch, then by
 * stamp. The first write of a new home region is therefore newer than every write of the old one,
 * even if the old region's clock was ahead.
 *
 * @param homeEpoch 1 at first, and higher after each change of the row's home; 0 in multi-master
 *     tables
 */
public record Version(int homeEpoch, Stamp stamp) implements Comparable<Version> {
  public Version {
    if (homeEpoch < 0) {
      throw new IllegalArgumentException("home epoch " + homeEpoch);
    }
  }

  @Override
  public int compareTo(Version version) {
    int byEpoch = Integer.compare(homeEpoch, version.homeEpoch);
    return byEpoch != 0 ? byEpoch : stamp.compareTo(version.stamp);
  }

  @Override
  public String toString() {
    return homeEpoch + "/" + stamp;
  }
}
