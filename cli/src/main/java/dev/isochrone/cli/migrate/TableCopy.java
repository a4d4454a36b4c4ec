package dev.isochrone.cli.migrate;

import dev.isochrone.cli.command.InputException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.postgresql.copy.CopyIn;
import org.postgresql.copy.CopyOut;

/**
 * Copies the missing tables at one snapshot, in chunks that are transactions of their own. A
 * failure of the target repeats a chunk. The loss of the snapshot repeats a table.
 */
record TableCopy(Source source, Target target, Progress progress) {
  private static final int CHUNK_ROWS_MAX = 10_000;
  private static final int CHUNK_BYTES_MAX = 4 << 20;

  /** The target's checkpoint must be at the snapshot's position. */
  void run(Connection reader, SourceSnapshot snapshot, List<PublishedTable> tables)
      throws SQLException, InputException, InterruptedException {
    int first = target.checkpoint().copiedTables();
    if (Jdbc.hasRows(
        target.transaction(), "SELECT 1 FROM " + tables.get(first).name() + " LIMIT 1")) {
      target.truncate(tables.subList(first, tables.size()));
    }
    target.commit(target.checkpoint());
    for (int i = first; i < tables.size(); i++) {
      if (!snapshot.tryBegin(reader, tables.get(i))) {
        throw Jdbc.retry(tables.get(i).name() + " was truncated or rewritten after the snapshot");
      }
      copy(reader, tables, i);
      Jdbc.execute(reader, "COMMIT");
      target.commit(new Target.Checkpoint(snapshot.position(), i + 1));
    }
  }

  private void copy(Connection reader, List<PublishedTable> tables, int index)
      throws SQLException, InputException, InterruptedException {
    PublishedTable table = tables.get(index);
    CopyOut lines = Jdbc.copies(reader).copyOut("COPY " + table.nameAndColumns() + " TO STDOUT");
    byte[] line = lines.readFromCopy();
    long rows = 0;
    while (line != null) {
      List<byte[]> chunk = new ArrayList<>();
      for (long bytes = 0;
          line != null && chunk.size() < CHUNK_ROWS_MAX && bytes < CHUNK_BYTES_MAX;
          line = lines.readFromCopy()) {
        chunk.add(line);
        bytes += line.length;
      }
      writeOnce(table, chunk);
      rows += chunk.size();
      if (line != null) {
        source.giveWay(table);
      }
      if (line == null || progress.isDue()) {
        progress.copying(source, tables, index, rows);
      }
    }
  }

  private void writeOnce(PublishedTable table, List<byte[]> chunk)
      throws SQLException, InputException, InterruptedException {
    for (boolean hasFailed = false; ; hasFailed = true) {
      try {
        Target.Outcome outcome = hasFailed ? target.recover() : Target.Outcome.ROLLED_BACK;
        if (outcome == Target.Outcome.SUPERSEDED) {
          break;
        }
        if (outcome == Target.Outcome.ROLLED_BACK) {
          CopyIn copy = target.copyInto(table);
          for (byte[] line : chunk) {
            copy.writeToCopy(line, 0, line.length);
          }
          copy.endCopy();
          target.commit(target.checkpoint());
        }
        return;
      } catch (SQLException e) {
        progress.awaitRetry(e);
        progress.watchSlot(source);
        source.giveWay(table);
      }
    }
    throw Jdbc.retry("a failover or another run has changed the progress in Isochrone");
  }
}
