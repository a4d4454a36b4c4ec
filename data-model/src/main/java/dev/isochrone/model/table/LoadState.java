package dev.isochrone.model.table;

import dev.isochrone.hlc.HlcTimestamp;
import java.util.Optional;

/**
 * What loads have made of a table. A load fills a hidden table, which then replaces the old table
 * under its name (docs/adr/0078).
 *
 * @param firstId the id that the table had before its first load; 0 if it still has that id
 * @param loadedAt the time from which on the table has all rows of its load
 * @param open the load that is under way; an old table and its hidden table have the same one
 */
public record LoadState(int firstId, HlcTimestamp loadedAt, Optional<Open> open) {
  public static final LoadState NONE = new LoadState(0, HlcTimestamp.MIN, Optional.empty());

  /**
   * The load of one table.
   *
   * @param id chosen by the caller
   * @param table the name of the old table
   * @param homeVersion partitions that have frozen this version know this state of the load
   * @param departures the number of regions that had begun to depart before the load
   * @param isPrepared whether both tables are closed to writes and strong reads. Before that, only
   *     the old table is closed, and only to writes
   */
  public record Open(
      String id,
      TableName table,
      int hiddenId,
      int homeVersion,
      int departures,
      boolean isPrepared) {
    /** Clients of all releases can read this name. No two loads share it. */
    public TableName hiddenName() {
      return new TableName("isochrone_loads", "t" + hiddenId);
    }

    public Open preparedAt(int version) {
      return new Open(id, table, hiddenId, version, departures, /* isPrepared= */ true);
    }
  }

  public LoadState with(Optional<Open> other) {
    return new LoadState(firstId, loadedAt, other);
  }
}
