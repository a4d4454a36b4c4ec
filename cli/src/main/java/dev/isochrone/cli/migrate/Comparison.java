package dev.isochrone.cli.migrate;

import com.google.common.hash.Hashing;
import java.math.BigInteger;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.postgresql.copy.CopyOut;

/**
 * Compares the tables of the source with those of the target, each side at one snapshot.
 *
 * <p>Both sides print their rows with {@code COPY}. A table's digest is the sum of its rows'
 * SHA-256, so neither side sorts, equal rows don't cancel each other, and only one row is in
 * memory.
 */
final class Comparison {
  /** With {@code row_security} off, a policy fails the query instead of hiding rows. */
  private static final String SETTINGS =
      """
      SET timezone = 'UTC'; SET intervalstyle = postgres; SET bytea_output = hex; SET extra_float_digits = 1;
      SET row_security = off; SET statement_timeout = 0; SET idle_in_transaction_session_timeout = 0
      """;

  private static final String TABLES =
      """
      SELECT name, coalesce(string_agg(quote_ident(attname), ', ' ORDER BY attnum), '')
      FROM %s c LEFT JOIN pg_attribute ON attrelid = c.oid AND attnum > 0 AND NOT attisdropped
      WHERE relkind = 'r' GROUP BY name ORDER BY name
      """
          .formatted(Catalog.RELATIONS);

  record Result(String table, long sourceRows, long targetRows, boolean isEqual) {}

  private record Digest(long rows, BigInteger sum) {}

  private Comparison() {}

  private static void beginReading(Connection connection) throws SQLException {
    connection.setAutoCommit(false);
    Jdbc.execute(
        connection, "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ READ ONLY; " + SETTINGS);
  }

  /**
   * Reads all rows of both sides, in transactions that the caller may have begun, and must end. It
   * fails if the target lacks a table or a column.
   */
  static List<Result> run(Connection source, Connection target) throws SQLException {
    beginReading(source);
    beginReading(target);
    List<Result> results = new ArrayList<>();
    for (List<String> table : Catalog.rows(source, TABLES)) {
      String copy = "COPY (SELECT %s FROM ONLY %s) TO STDOUT".formatted(table.get(1), table.get(0));
      Digest theirs = digest(source, copy);
      Digest ours = digest(target, copy);
      results.add(new Result(table.get(0), theirs.rows, ours.rows, theirs.equals(ours)));
    }
    return results;
  }

  /** The protocol sends each row in a message of its own. */
  private static Digest digest(Connection connection, String copy) throws SQLException {
    CopyOut out = Jdbc.copies(connection).copyOut(copy);
    long rows = 0;
    BigInteger sum = BigInteger.ZERO;
    for (byte[] row = out.readFromCopy(); row != null; row = out.readFromCopy()) {
      rows++;
      sum = sum.add(new BigInteger(Hashing.sha256().hashBytes(row).asBytes()));
    }
    return new Digest(rows, sum);
  }
}
