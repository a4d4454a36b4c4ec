package dev.isochrone.wire.failover;

import dev.isochrone.hlc.HlcTimestamp;
import java.util.Map;

/**
 * The answer to an {@link UnreceivedQuery}.
 *
 * @param byTable by table id; without tables that have none
 * @param isComplete false if there may be more
 */
public record UnreceivedWrites(Map<Integer, Writes> byTable, boolean isComplete) {
  public UnreceivedWrites {
    byTable = Map.copyOf(byTable);
  }

  /** A number of puts and deletions of single rows, and the time of the last one. */
  public record Writes(long count, HlcTimestamp newest) {
    /** These and the other writes. */
    public Writes plus(Writes other) {
      return new Writes(count + other.count, newest.max(other.newest));
    }
  }
}
