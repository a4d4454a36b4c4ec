package dev.isochrone.model.table;

import dev.isochrone.hlc.HlcTimestamp;
import java.time.Duration;
import java.time.Instant;

/**
 * Says that a table was dropped, and when. The cluster keeps such a table under another name for
 * its window of history, so that it can be undropped, and a backup can read its last changes.
 *
 * @param name the name that the table had
 */
public record Dropped(TableName name, HlcTimestamp at) {
  /** Tables are kept in this namespace, which the directories of clients lack. */
  public static final String NAMESPACE = "isochrone_dropped";

  /** The most dropped tables that a cluster keeps at format level 3. Later levels keep more. */
  public static final int TABLES_MAX = 100;

  /** The end of a table that is kept until after a failback, which has not happened yet. */
  public static final Instant NO_END = Instant.ofEpochMilli(Long.MAX_VALUE);

  /** The name under which the table with this id is kept. */
  public static TableName keptName(int tableId) {
    return new TableName(NAMESPACE, "t" + tableId);
  }

  /** When a window that began with the drop ends. */
  public Instant keptUntil(Duration window) {
    return Instant.ofEpochMilli(at.millis()).plus(window);
  }
}
