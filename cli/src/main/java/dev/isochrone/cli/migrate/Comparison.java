package dev.isochrone.cli.migrate;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.hash.Hashing;
import dev.isochrone.cli.command.InputException;
import java.math.BigInteger;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.postgresql.copy.CopyOut;

/**
 * Compares the rows of PostgreSQL (the source) and Isochrone (the target) while the application
 * still writes. It reads each table at a snapshot of the source. Then it lets the target follow
 * exactly up to that snapshot's position in the WAL, and reads the table there.
 *
 * <p>Both sides print their rows with {@code COPY}. A table's digest is the sum of its rows'
 * SHA-256, so neither side sorts, equal rows don't cancel each other, and only one row is in
 * memory. The source is read first, so its locks and its snapshot never wait for the target.
 */
record Comparison(Source source, Follower follower, Progress progress) {
  /** With {@code row_security} off, a policy fails the query instead of hiding rows. */
  private static final String SETTINGS =
      "SET timezone = 'UTC'; SET intervalstyle = postgres; SET bytea_output = hex; SET extra_float_digits = 1; SET row_security = off; SET statement_timeout = 0";

  /** The digests of one table: {@code theirs} at the source, and {@code ours} in Isochrone. */
  record Result(PublishedTable table, Digest theirs, Digest ours) {
    boolean isEqual() {
      return theirs.rows == ours.rows && theirs.copied.equals(ours.copied);
    }
  }

  /**
   * The number of a table's rows, and two sums of their hashes. {@code copied} covers the copied
   * columns. {@code all} also covers the generated columns, which each side computes itself.
   */
  record Digest(long rows, BigInteger copied, BigInteger all) {}

  /** Runs after each row that is read. */
  interface RowListener {
    void onRow(long rows) throws SQLException, InputException;
  }

  /**
   * Compares the tables. If a table was truncated after the snapshot, a new snapshot is taken for
   * it and the tables after it.
   */
  List<Result> run(SourceUrl url, Jdbc.Connector connector, List<PublishedTable> tables)
      throws SQLException, InputException, InterruptedException {
    List<Result> results = new ArrayList<>();
    while (results.size() < tables.size()) {
      List<Digest> digests;
      long position;
      try (SourceSnapshot snapshot = SourceSnapshot.take(url);
          Connection reader = url.connect()) {
        position = snapshot.position();
        digests = readSource(reader, snapshot, tables.subList(results.size(), tables.size()));
      }
      follower.applyUntil(position);
      try (Connection target = connector.open()) {
        Jdbc.execute(target, "SET isochrone.consistency = strong");
        for (Digest theirs : digests) {
          PublishedTable table = tables.get(results.size());
          Digest ours =
              digest(
                  target,
                  table,
                  rows -> {
                    if (progress.isDue()) {
                      report(table.name(), rows, "in Isochrone");
                    }
                  });
          results.add(new Result(table, theirs, ours));
        }
      }
    }
    return results;
  }

  /** Stops before the first table that the snapshot can't read. */
  private List<Digest> readSource(
      Connection reader, SourceSnapshot snapshot, List<PublishedTable> tables)
      throws SQLException, InputException {
    List<Digest> digests = new ArrayList<>();
    for (PublishedTable table : tables) {
      if (!snapshot.tryBegin(reader, table)) {
        break;
      }
      Digest digest =
          digest(
              reader,
              table,
              rows -> {
                if (progress.isDue()) {
                  source.giveWay(table);
                  report(table.name(), rows, "at the source");
                }
              });
      Jdbc.execute(reader, "COMMIT");
      digests.add(digest);
      report(table.name(), digest.rows, "at the source");
    }
    return digests;
  }

  /**
   * Prints the progress. Asking for the replication slot also notices a shutdown of the source,
   * which waits until the slot's reader has left.
   */
  private void report(String table, long rows, String side) throws SQLException, InputException {
    progress.watchSlot(source);
    progress.print("comparing", "%s, %s rows %s".formatted(table, rows, side));
  }

  /**
   * Reads a table and returns its digest. It relies on {@code COPY} sending each row in a message
   * of its own.
   */
  static Digest digest(Connection connection, PublishedTable table, RowListener listener)
      throws SQLException, InputException {
    Jdbc.execute(connection, SETTINGS);
    String columns =
        String.join(
            ", ",
            Iterables.concat(
                Lists.transform(table.columns(), PublishedTable.Column::name), table.generated()));
    CopyOut out =
        Jdbc.copies(connection)
            .copyOut("COPY (SELECT %s FROM %s) TO STDOUT".formatted(columns, table.name()));
    long rows = 0;
    BigInteger copied = BigInteger.ZERO;
    BigInteger all = BigInteger.ZERO;
    for (byte[] row = out.readFromCopy(); row != null; row = out.readFromCopy()) {
      // The generated columns come last, so cutting one field for each leaves the copied columns.
      int end = row.length;
      for (int tabs = table.generated().size(); tabs > 0 && end > 0; ) {
        tabs -= row[--end] == '\t' ? 1 : 0;
      }
      BigInteger hash = hash(row, end);
      copied = copied.add(hash);
      all = all.add(end == row.length ? hash : hash(row, row.length));
      listener.onRow(++rows);
    }
    return new Digest(rows, copied, all);
  }

  private static BigInteger hash(byte[] row, int length) {
    return new BigInteger(Hashing.sha256().hashBytes(row, 0, length).asBytes());
  }
}
