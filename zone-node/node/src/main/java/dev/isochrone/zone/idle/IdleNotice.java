package dev.isochrone.zone.idle;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A leader's statement about partitions of its region: each write that was acknowledged before
 * {@code until} has a time at or below its partition's {@code since}. Unlike a closed timestamp, it
 * promises nothing about later writes, so the next leader need not know it.
 *
 * @param since the time of the last change, by partition
 */
public record IdleNotice(
    Origin origin, HlcTimestamp until, SortedMap<Integer, HlcTimestamp> since) {
  public IdleNotice {
    since = Collections.unmodifiableSortedMap(new TreeMap<>(since));
  }

  /** What two notices of a region say together. */
  IdleNotice join(IdleNotice other) {
    SortedMap<Integer, HlcTimestamp> both = new TreeMap<>(since);
    other.since.forEach((partition, time) -> both.merge(partition, time, HlcTimestamp::max));
    return new IdleNotice(origin, until.min(other.until), both);
  }

  /** All times of last changes up to this one are equally useful to replicas. */
  public HlcTimestamp longAgo() {
    return HlcTimestamp.of(Math.max(0, until.millis() - IdlePeriods.BRIDGE_MAX.toMillis()), 0);
  }
}
