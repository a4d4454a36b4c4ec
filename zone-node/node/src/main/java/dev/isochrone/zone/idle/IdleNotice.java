package dev.isochrone.zone.idle;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A leader's statement that partitions of its region have been idle: each write that was
 * acknowledged before {@code until} has a time at or below its partition's {@code since}. A replica
 * that has all writes up to {@code since} may therefore compute its staleness from {@code until}.
 *
 * <p>Unlike a closed timestamp, a notice promises nothing about later writes, so the next leader
 * need not know it.
 *
 * @param since the time of the last change, by partition
 */
public record IdleNotice(
    Origin origin, HlcTimestamp until, SortedMap<Integer, HlcTimestamp> since) {
  public IdleNotice {
    since = Collections.unmodifiableSortedMap(new TreeMap<>(since));
  }

  /**
   * Joins two notices of a region into one that both imply: it has the earlier {@code until}, and
   * each partition's later {@code since}.
   */
  IdleNotice join(IdleNotice other) {
    SortedMap<Integer, HlcTimestamp> both = new TreeMap<>(since);
    other.since.forEach((partition, time) -> both.merge(partition, time, HlcTimestamp::max));
    return new IdleNotice(origin, until.min(other.until), both);
  }

  /**
   * The time before which the exact {@code since} does not matter, so that messages can leave it
   * out. A notice may extend a closed timestamp by at most {@code BRIDGE_MAX}. So a replica uses a
   * notice only if its closed timestamp is later than this time anyway.
   */
  public HlcTimestamp longAgo() {
    return HlcTimestamp.of(Math.max(0, until.millis() - IdlePeriods.BRIDGE_MAX.toMillis()), 0);
  }
}
