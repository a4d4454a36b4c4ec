package dev.isochrone.zone.store.session;

import dev.isochrone.hlc.HlcTimestamp;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The stored form of a client's session, by which a partition applies a repeated write only once.
 * The client numbers the session's writes by <b>sequence</b>, and the partition keeps the result of
 * each until the client has confirmed it.
 *
 * @param id never 0
 * @param opened the opening time, as assigned by a server
 * @param lastUse the timestamp of the last log entry that used the session
 * @param floor results of lower sequences were dropped; at least 1
 * @param results the cached results by sequence, none below the floor
 */
public record SessionRecord(
    long id,
    HlcTimestamp opened,
    HlcTimestamp lastUse,
    long floor,
    SortedMap<Long, CachedResult> results) {
  public SessionRecord {
    results = Collections.unmodifiableSortedMap(new TreeMap<>(results));
    if (id == 0 || floor < 1 || (!results.isEmpty() && results.firstKey() < floor)) {
      throw new IllegalArgumentException(
          "a session with floor " + floor + " and " + results.size() + " results");
    }
  }
}
