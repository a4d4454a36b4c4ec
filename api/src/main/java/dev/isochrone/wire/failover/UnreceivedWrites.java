package dev.isochrone.wire.failover;

import dev.isochrone.hlc.HlcTimestamp;
import java.util.List;
import java.util.Map;

/**
 * The writes of a failed region's partition that its heirs have not received. The preview of a
 * failover asks for them with an {@link UnreceivedQuery}, to show what would be lost.
 *
 * @param byTable by table id; without tables that have none
 * @param isComplete false if there may be more
 * @param commits the same writes grouped by commit, for transactional tables only
 */
public record UnreceivedWrites(
    Map<Integer, Writes> byTable, boolean isComplete, List<CommitWrites> commits) {
  public UnreceivedWrites {
    byTable = Map.copyOf(byTable);
    commits = List.copyOf(commits);
  }

  /** An answer without writes of transactional tables. */
  public UnreceivedWrites(Map<Integer, Writes> byTable, boolean isComplete) {
    this(byTable, isComplete, List.of());
  }

  /** A number of puts and deletions of single rows, and the time of the last one. */
  public record Writes(long count, HlcTimestamp newest) {
    /** These and the other writes. */
    public Writes plus(Writes other) {
      return new Writes(count + other.count, newest.max(other.newest));
    }
  }
}
