package dev.isochrone.cli.migrate;

import java.sql.Connection;
import java.sql.SQLException;
import org.postgresql.PGConnection;
import org.postgresql.replication.LogSequenceNumber;

/**
 * A snapshot of the <b>source</b>, the PostgreSQL database that is migrated, that has exactly the
 * commits before a position in its WAL. Only a new replication slot gives such a pair, so the
 * connection {@code exporter} holds a temporary one.
 *
 * @param name the name by which other connections import the snapshot
 */
record SourceSnapshot(Connection exporter, long position, String name) implements AutoCloseable {
  /** Waits for the transactions that are writing at the source. */
  static SourceSnapshot take(SourceUrl url) throws SQLException {
    Connection exporter = url.connectForReplication();
    try {
      return Jdbc.query(
              exporter,
              row ->
                  new SourceSnapshot(
                      exporter,
                      LogSequenceNumber.valueOf(row.getString("consistent_point")).asLong(),
                      row.getString("snapshot_name")),
              "CREATE_REPLICATION_SLOT isochrone_snapshot_%s TEMPORARY LOGICAL pgoutput EXPORT_SNAPSHOT"
                  .formatted(exporter.unwrap(PGConnection.class).getBackendPID()))
          .get(0);
    } catch (SQLException e) {
      exporter.close();
      throw e;
    }
  }

  /**
   * Begins a transaction that reads a table at the snapshot. Returns false if the table has been
   * truncated or rewritten since, because PostgreSQL would show it as empty.
   */
  boolean tryBegin(Connection reader, PublishedTable table) throws SQLException {
    Jdbc.execute(
        reader,
        "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SET TRANSACTION SNAPSHOT '" + name + "'");
    Jdbc.execute(reader, "LOCK ONLY " + table.name() + " IN ACCESS SHARE MODE");
    // The query reads the table's file number as of the snapshot, and the function returns the
    // present one. A truncation or rewrite changes that number.
    return Jdbc.hasRows(
        reader,
        "SELECT 1 FROM pg_class WHERE oid = ? AND relfilenode = pg_relation_filenode(oid)",
        table.oid());
  }

  @Override
  public void close() throws SQLException {
    exporter.close();
  }
}
