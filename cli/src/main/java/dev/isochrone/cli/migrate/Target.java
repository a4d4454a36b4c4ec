package dev.isochrone.cli.migrate;

import dev.isochrone.cli.command.InputException;
import dev.isochrone.model.refusal.RefusalCode;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.postgresql.copy.CopyIn;

/**
 * The Isochrone database into which a migration writes. The one row of {@code
 * isochrone_migrate.progress} has the {@code Checkpoint}, which commits together with the migrated
 * rows, and a token.
 *
 * <p>The token is a random id of this run and the number of its commits. Each transaction fails
 * unless it finds the token of its predecessor, and replaces it by the next one. That reveals
 * another run, a failover that lost commits, and the outcome of a commit without an answer.
 */
final class Target implements AutoCloseable {
  /**
   * How far the migration has come. The first {@code copiedTables} tables have exactly the source's
   * commits before {@code position}, a position in the source's WAL, which is 0 until the copy
   * begins.
   */
  record Checkpoint(long position, int copiedTables) {}

  /**
   * What a migration fixes when it begins: the id that both databases store, and the fingerprint of
   * the source's schema.
   */
  record Identity(String migrationId, String fingerprint) {}

  private final Jdbc.Connector connector;
  private Connection connection;
  private Checkpoint checkpoint = new Checkpoint(0, 0);

  /** The random id of this run, which {@code claim()} draws; the first part of each token. */
  private String claim = "";

  private long commits;
  private boolean isInTransaction;

  Target(Jdbc.Connector connector) throws SQLException, InputException {
    this.connector = connector;
    connection = open(connector);
  }

  /**
   * Connects with triggers, cascades and policies turned off, because the source has already run
   * them.
   */
  private static Connection open(Jdbc.Connector connector) throws SQLException, InputException {
    Connection opened = connector.open();
    Jdbc.execute(
        opened,
        """
        SET TIME ZONE 'UTC'; SET intervalstyle = postgres; SET bytea_output = hex;
        SET session_replication_role = replica; SET row_security = off; SET isochrone.consistency = strong;
        SET default_transaction_isolation = 'read committed'; SET idle_in_transaction_session_timeout = '5min'; SET idle_session_timeout = 0\
        """);
    opened.setAutoCommit(false);
    return opened;
  }

  Optional<Identity> identity() throws SQLException {
    List<Identity> found =
        Jdbc.hasRows(
                connection, "SELECT 1 WHERE to_regclass('isochrone_migrate.progress') IS NOT NULL")
            ? Jdbc.query(
                connection,
                row -> new Identity(row.getString(1), row.getString(2)),
                "SELECT id, fingerprint FROM isochrone_migrate.progress")
            : List.of();
    connection.commit();
    return found.stream().findAny();
  }

  List<String> tables() throws SQLException {
    List<String> names = Jdbc.texts(connection, Catalog.relationsWhere("relkind = 'r'"));
    connection.commit();
    return names;
  }

  /** Creates the application's schema and the row of progress, both or neither. */
  void create(SchemaDump dump) throws SQLException {
    dump.restore(connection);
    Jdbc.execute(
        connection,
        """
        CREATE SCHEMA isochrone_migrate;
        CREATE TABLE isochrone_migrate.progress (
          one int PRIMARY KEY, id uuid, fingerprint text, token text, wal_position bigint, copied_tables int);
        INSERT INTO isochrone_migrate.progress VALUES (1, gen_random_uuid(), ?, '', 0, 0)\
        """,
        dump.fingerprint());
    connection.commit();
  }

  /** Reads the checkpoint, and makes all later transactions of earlier runs fail. */
  void claim() throws SQLException {
    claim = Jdbc.texts(connection, "SELECT gen_random_uuid()").get(0);
    checkpoint =
        Jdbc.query(
                connection,
                row -> new Checkpoint(row.getLong(1), row.getInt(2)),
                "UPDATE isochrone_migrate.progress SET token = ? WHERE one = 1 RETURNING wal_position, copied_tables",
                token(commits))
            .get(0);
    connection.commit();
  }

  Checkpoint checkpoint() {
    return checkpoint;
  }

  boolean isInTransaction() {
    return isInTransaction;
  }

  /** Returns the connection, within a transaction that {@link #commit} ends. */
  Connection transaction() throws SQLException {
    if (!isInTransaction) {
      if (!lockToken().equals(token(commits))) {
        throw Jdbc.retry("a failover or another run has changed the progress in Isochrone");
      }
      Jdbc.execute(connection, "SET CONSTRAINTS ALL DEFERRED");
      isInTransaction = true;
    }
    return connection;
  }

  void commit(Checkpoint next) throws SQLException {
    Jdbc.execute(
        transaction(),
        "UPDATE isochrone_migrate.progress SET token = ?, wal_position = ?, copied_tables = ? WHERE one = 1",
        token(commits + 1),
        next.position(),
        next.copiedTables());
    connection.commit();
    isInTransaction = false;
    commits++;
    checkpoint = next;
  }

  /** Waits until no failover can take the checkpoint back, which takes about a second. */
  void replicate() throws SQLException {
    Jdbc.execute(connection, "SET LOCAL isochrone.write_concern = 'all'");
    try {
      commit(checkpoint);
    } catch (SQLException e) {
      if (String.valueOf(e.getMessage()).contains(RefusalCode.TOO_FEW_REGIONS.name())) {
        throw Jdbc.retry(
            "a region lacks the last rows, so the slot grows and a cut-over waits. 'isochrone status' shows which region lags or is down");
      }
      throw e;
    }
  }

  /**
   * What became of a transaction that reported a failure. {@code SUPERSEDED} means that a failover
   * or another run has changed the token.
   */
  enum Outcome {
    COMMITTED,
    ROLLED_BACK,
    SUPERSEDED
  }

  /**
   * Connects anew after a failed transaction, and reads the token to learn its outcome. That
   * transaction must not have advanced the checkpoint.
   */
  Outcome recover() throws SQLException, InputException {
    connection.close();
    isInTransaction = false;
    connection = open(connector);
    String found = lockToken();
    connection.commit();
    if (found.equals(token(commits + 1))) {
      commits++;
      return Outcome.COMMITTED;
    }
    return found.equals(token(commits)) ? Outcome.ROLLED_BACK : Outcome.SUPERSEDED;
  }

  /**
   * Reads the row with this key, as texts. Unlike a write, finding a row does not set {@code
   * isInTransaction}, so the caller can still choose when to commit.
   */
  Optional<List<@Nullable String>> read(PublishedTable table, List<@Nullable String> key)
      throws SQLException {
    // The driver may fetch other types than text in binary, and print them in its own way.
    String texts =
        table.columns().stream()
            .map(column ->
                "CASE num_nulls(%1$s) WHEN 0 THEN concat(%1$s) END".formatted(column.name()))
            .collect(Collectors.joining(", "));
    List<List<@Nullable String>> found =
        Jdbc.query(
            connection,
            Jdbc::values,
            "SELECT %s FROM %s WHERE %s = %s"
                .formatted(
                    texts,
                    table.name(),
                    PublishedTable.list(table.key(), PublishedTable.Column::name),
                    PublishedTable.list(table.key(), column -> "?::" + column.type())),
            key.toArray());
    if (found.isEmpty()) {
      var _ = transaction(); // Fails if a failover has lost the row.
    }
    return found.stream().findAny();
  }

  CopyIn copyInto(PublishedTable table) throws SQLException {
    return Jdbc.copies(transaction()).copyIn("COPY " + table.nameAndColumns() + " FROM STDIN");
  }

  /**
   * Empties these tables. If {@code TRUNCATE} is refused as not supported (0A000), it deletes their
   * rows instead.
   */
  void truncate(List<PublishedTable> tables) throws SQLException {
    Savepoint before = transaction().setSavepoint();
    try {
      Jdbc.execute(
          connection,
          "TRUNCATE "
              + tables.stream().map(PublishedTable::name).collect(Collectors.joining(", ")));
    } catch (SQLException e) {
      if (!"0A000".equals(e.getSQLState())) {
        throw e;
      }
      connection.rollback(before); // Another table refers to them, and must keep its rows.
      for (PublishedTable table : tables) {
        Jdbc.execute(connection, "DELETE FROM " + table.name());
      }
    }
    connection.releaseSavepoint(before);
  }

  /** Makes a statement fail if the node is silent for this long. */
  void setTimeout(Duration timeout) throws SQLException {
    connection.setNetworkTimeout(Runnable::run, (int) timeout.toMillis());
  }

  void dropProgress() throws SQLException {
    Jdbc.execute(connection, "DROP SCHEMA isochrone_migrate CASCADE");
    connection.commit();
  }

  private String lockToken() throws SQLException {
    return Jdbc.texts(
            connection, "SELECT token FROM isochrone_migrate.progress WHERE one = 1 FOR UPDATE")
        .get(0);
  }

  private String token(long commit) {
    return claim + "/" + commit;
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
