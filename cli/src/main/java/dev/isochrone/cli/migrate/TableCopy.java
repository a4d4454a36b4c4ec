package dev.isochrone.cli.migrate;

import com.google.common.primitives.Bytes;
import dev.isochrone.cli.command.InputException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.postgresql.copy.CopyIn;
import org.postgresql.copy.CopyOut;

/**
 * Copies the tables that Isochrone (the target) still lacks from one snapshot of PostgreSQL (the
 * source). Rows are read in chunks.
 *
 * <p>At first, a whole table is one transaction, which the target loads in blocks. If that fails,
 * the table is read again and each chunk gets its own transaction, so a further failure repeats
 * only that chunk. If the snapshot is lost, the next attempt repeats the table.
 */
record TableCopy(Source source, Target target, Progress progress) {
  private static final int CHUNK_ROWS_MAX = 10_000;
  private static final int CHUNK_BYTES_MAX = 4 << 20;

  @FunctionalInterface
  private interface Sink {
    void write(List<byte[]> chunk, boolean isLast)
        throws SQLException, InputException, InterruptedException;
  }

  /** Sends chunks in one {@code COPY}, and drops those after a failure. */
  private final class WholeTable implements Sink {
    private final PublishedTable table;
    private @Nullable CopyIn copy;
    private boolean hasFailed;

    WholeTable(PublishedTable table) {
      this.table = table;
    }

    @Override
    public void write(List<byte[]> chunk, boolean isLast)
        throws SQLException, InputException, InterruptedException {
      if (hasFailed) {
        return;
        // A table with a single chunk needs no second way.
      } else if (isLast && copy == null) {
        writeOnce(table, chunk);
        return;
      }
      try {
        copy = copy == null ? target.copyInto(table) : copy;
        send(copy, chunk, isLast);
      } catch (SQLException e) {
        // Then run copies the table again by chunks, where a lasting cause gets reported.
        hasFailed = true;
      }
    }
  }

  /**
   * Copies the tables after those that the target's checkpoint counts. That checkpoint must be at
   * the snapshot's position.
   */
  void run(Connection reader, SourceSnapshot snapshot, List<PublishedTable> tables)
      throws SQLException, InputException, InterruptedException {
    int first = target.checkpoint().copiedTables();
    // An interrupted attempt may have left chunks of an older snapshot.
    if (Jdbc.hasRows(
        target.transaction(), "SELECT 1 FROM " + tables.get(first).name() + " LIMIT 1")) {
      target.truncate(tables.subList(first, tables.size()));
    }
    target.commit(target.checkpoint());
    for (int i = first; i < tables.size(); i++) {
      PublishedTable table = tables.get(i);
      WholeTable whole = new WholeTable(table);
      copy(reader, snapshot, tables, i, whole);
      if (whole.hasFailed && !hasCommitted(table)) {
        copy(reader, snapshot, tables, i, (chunk, isLast) -> writeOnce(table, chunk));
      }
      target.commit(new Target.Checkpoint(snapshot.position(), i + 1));
    }
  }

  private void copy(
      Connection reader, SourceSnapshot snapshot, List<PublishedTable> tables, int index, Sink sink)
      throws SQLException, InputException, InterruptedException {
    PublishedTable table = tables.get(index);
    if (!snapshot.tryBegin(reader, table)) {
      throw Jdbc.retry(table.name() + " was truncated or rewritten after the snapshot");
    }
    CopyOut lines = Jdbc.copies(reader).copyOut("COPY " + table.nameAndColumns() + " TO STDOUT");
    byte[] line = readLine(reader, lines);
    long rows = 0;
    while (line != null) {
      List<byte[]> chunk = new ArrayList<>();
      for (long bytes = 0;
          line != null && chunk.size() < CHUNK_ROWS_MAX && bytes < CHUNK_BYTES_MAX;
          line = readLine(reader, lines)) {
        chunk.add(line);
        bytes += line.length;
      }
      sink.write(chunk, line == null);
      rows += chunk.size();
      // Gives up for now if a statement such as TRUNCATE waits for this table at the source,
      // because all other statements on the table would wait behind it.
      if (line != null) {
        source.giveWay(table);
      }
      if (line == null || progress.isDue()) {
        progress.copying(source, tables, index, rows);
      }
    }
  }

  /**
   * Returns the next line, or null after the last. It then commits at once to free the source's
   * table, because the target's commit can take minutes.
   */
  private static byte @Nullable [] readLine(Connection reader, CopyOut lines) throws SQLException {
    byte[] line = lines.readFromCopy();
    if (line == null) {
      Jdbc.execute(reader, "COMMIT");
    }
    return line;
  }

  /**
   * Commits a chunk exactly once: after a failure, it repeats the chunk only if that has not
   * committed.
   */
  private void writeOnce(PublishedTable table, List<byte[]> chunk)
      throws SQLException, InputException, InterruptedException {
    do {
      try {
        send(target.copyInto(table), chunk, /* isLast= */ true);
        return;
      } catch (SQLException e) {
        awaitRetry(table, e);
      }
    } while (!hasCommitted(table));
  }

  private void send(CopyIn copy, List<byte[]> chunk, boolean isLast) throws SQLException {
    byte[] lines = Bytes.concat(chunk.toArray(byte[][]::new));
    copy.writeToCopy(lines, 0, lines.length);
    if (isLast) {
      copy.endCopy();
      target.commit(target.checkpoint());
    }
  }

  /** Connects again after a failure, and learns what became of the transaction. */
  private boolean hasCommitted(PublishedTable table)
      throws SQLException, InputException, InterruptedException {
    Target.Outcome outcome = null;
    while (outcome == null) {
      try {
        outcome = target.recover();
      } catch (SQLException e) {
        awaitRetry(table, e);
      }
    }
    if (outcome == Target.Outcome.SUPERSEDED) {
      throw Jdbc.retry("a failover or another run has changed the progress in Isochrone");
    }
    return outcome == Target.Outcome.COMMITTED;
  }

  /**
   * Pauses before another attempt. Throws if the source's replication slot is gone, or if a
   * statement at the source waits to have the table for itself.
   */
  private void awaitRetry(PublishedTable table, SQLException failure)
      throws SQLException, InputException, InterruptedException {
    progress.awaitRetry(failure);
    progress.watchSlot(source);
    source.giveWay(table);
  }
}
