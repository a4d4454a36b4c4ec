package dev.isochrone.model;

import dev.isochrone.hlc.HlcTimestamp;

/**
 * The unique identifier of a version among all versions of its key. Stamps are ordered by time, and
 * equal times by origin number, identically in every region.
 */
public record Stamp(HlcTimestamp at, Origin origin) implements Comparable<Stamp> {
  @Override
  public int compareTo(Stamp stamp) {
    int byTime = at.compareTo(stamp.at);
    return byTime != 0 ? byTime : origin.compareTo(stamp.origin);
  }

  @Override
  public String toString() {
    return at + "@" + origin.number();
  }
}
