package dev.isochrone.cli.migrate;

import dev.isochrone.cli.sql.SqlConnections;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The PostgreSQL database that is migrated, and the objects that the migration creates there: a
 * replication slot, a publication, and a trigger on each table. The triggers are the {@code Fence},
 * which stops the application's writes at the cut-over.
 *
 * <p>All objects are changed through one connection that holds an advisory lock, so a run that has
 * lost the lock changes nothing.
 */
final class Source implements AutoCloseable {
  /**
   * What the triggers do with a write: {@code OPEN} lets it pass, {@code PAUSED} refuses it during
   * the cut-over, and {@code MOVED} refuses it for good. All triggers call one function, whose body
   * is the durable state.
   */
  enum Fence {
    OPEN("RETURN NULL"),

    /**
     * Refuses writes only as long as the migrating run's connection lives. That connection holds
     * the pause's advisory lock, and alone can decide the switch. So a writer that gets the lock
     * may pass.
     *
     * <p>A writer can have cached this body from before the switch to {@code MOVED}, so it also
     * checks that the body is current. {@code xmax} shows a replacement even to an older snapshot.
     */
    PAUSED(
        """
        IF pg_try_advisory_xact_lock_shared%s THEN
          PERFORM FROM pg_catalog.pg_proc WHERE proname = 'fence' AND starts_with(prosrc, '/* PAUSED ') AND xmax = 0;
          IF FOUND THEN RETURN NULL; END IF;
        END IF;
        RAISE read_only_sql_transaction USING MESSAGE = 'this database is moving to Isochrone'\
        """
            .formatted(PAUSE_LOCK)),
    MOVED("RAISE read_only_sql_transaction USING MESSAGE = 'this database has moved to Isochrone'");

    private final String statement;

    Fence(String statement) {
      this.statement = statement;
    }

    private String definition() {
      return "CREATE OR REPLACE FUNCTION isochrone_migrate.fence() RETURNS trigger LANGUAGE plpgsql AS $$/* %s */ BEGIN %s; END$$"
          .formatted(name(), statement);
    }
  }

  /** Positions in the WAL: the oldest that the slot keeps, the confirmed one, and the WAL's end. */
  record Slot(long oldest, long confirmed, long end) {}

  /** The two keys of the advisory lock; they spell "isoc" and "migr". */
  private static final String LOCK = "(1769172835, 1835624306)";

  /** The keys of the lock that keeps a pause in force; they spell "isoc" and "paus". */
  private static final String PAUSE_LOCK = "(1769172835, 1885435251)";

  /** PostgreSQL has this setting since version 14. Earlier ones rely on TCP's keepalives. */
  private static final String SET_IDLE_TIMEOUT =
      "SELECT set_config(name, ?, false) FROM pg_settings WHERE name = 'idle_session_timeout'";

  private static final String LOCKS =
      "pg_locks WHERE database = (SELECT oid FROM pg_database WHERE datname = current_database())";

  private static final String PUBLISHED =
      "(SELECT prrelid FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid WHERE pubname = 'isochrone_migrate')";

  /**
   * Holds for a relation {@code c} that must be followed by its key. With {@code REPLICA IDENTITY
   * FULL}, PostgreSQL would refuse its updates, because a publication lacks one of its columns. No
   * publication can have a virtual column.
   */
  static final String NEEDS_KEY =
      """
      (c.oid IN (SELECT attrelid FROM pg_attribute WHERE attgenerated = 'v') OR c.oid IN (
        SELECT unnest(array_append(ARRAY(SELECT relid::oid FROM pg_partition_tree(root)), root)) FROM (
          SELECT prrelid FROM pg_publication_rel p WHERE to_jsonb(p) ->> 'prattrs' IS NOT NULL
          UNION SELECT attrelid FROM pg_publication p, pg_get_publication_tables(pubname::text) t, pg_attribute
          WHERE to_jsonb(p) ->> 'pubgencols' = 'n' AND attrelid = t.relid AND attgenerated = 's') partial (root)))
      """;

  /**
   * Holds if the changes of {@code c} come with a primary key that finds their rows in the target.
   */
  static final String HAS_KEY =
      """
      (relreplident = 'd' AND EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary AND indimmediate
        AND NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = indrelid AND attnum = ANY (indkey) AND attgenerated <> '')))
      """;

  private static final String FENCED =
      "(SELECT tgrelid FROM pg_trigger WHERE tgname = 'isochrone_migrate')";

  /**
   * Returns, for each table without the trigger, the statements that add the trigger and publish
   * the table. The trigger's argument remembers the former replica identity: its kind, or the oid
   * of its index. A partitioned table has no rows to publish, but needs the trigger, because its
   * statements fire only its own.
   */
  private static final String PUBLISH =
      """
      SELECT name, format('CREATE TRIGGER isochrone_migrate BEFORE INSERT OR UPDATE OR DELETE OR TRUNCATE ON %1$s
          EXECUTE FUNCTION isochrone_migrate.fence(%2$L);
        ALTER TABLE ONLY %1$s ENABLE ALWAYS TRIGGER isochrone_migrate'
        || CASE WHEN relkind = 'p' OR is_keyed THEN '' ELSE ', REPLICA IDENTITY FULL' END
        || CASE WHEN relkind = 'p' THEN '' ELSE '; ALTER PUBLICATION isochrone_migrate ADD TABLE ONLY %1$s' END,
        name, coalesce((SELECT indexrelid::text FROM pg_index WHERE indrelid = c.oid AND indisreplident), relreplident::text))
      FROM
      """
          + Catalog.RELATIONS
          + " c, LATERAL (SELECT "
          + NEEDS_KEY
          + ") k (is_keyed) WHERE relkind IN ('r', 'p') AND oid NOT IN "
          + FENCED;

  private static final String UNPUBLISH =
      """
      SELECT tgrelid::regclass, format('DROP TRIGGER %2$I ON %1$s; ALTER TABLE %1$s REPLICA IDENTITY %3$s', tgrelid::regclass, tgname,
        CASE was WHEN 'f' THEN 'FULL' WHEN 'n' THEN 'NOTHING'
          ELSE coalesce((SELECT 'USING INDEX ' || quote_ident(relname) FROM pg_class WHERE oid::text = was), 'DEFAULT') END)
      FROM pg_trigger, encode(btrim(tgargs, decode('00', 'hex')), 'escape') was
      WHERE tgfoid = to_regprocedure('isochrone_migrate.fence()')\
      """;

  /**
   * Hashes the versions ({@code xmin}) of the catalog's rows that DDL writes. Rows of pg_class
   * count by their content instead, because TRUNCATE writes them too.
   */
  private static final String CATALOG_VERSION =
      "WITH c AS "
          + Catalog.RELATIONS
          + """
          SELECT md5(string_agg(part, ',' ORDER BY part COLLATE "C")) FROM (
            SELECT (oid, name, relowner, relacl, relreplident, relrowsecurity, relforcerowsecurity)::text FROM c
            UNION ALL SELECT version::text FROM c JOIN (
              SELECT attrelid, xmin FROM pg_attribute UNION ALL SELECT adrelid, xmin FROM pg_attrdef
              UNION ALL SELECT conrelid, xmin FROM pg_constraint UNION ALL SELECT tgrelid, xmin FROM pg_trigger
              UNION ALL SELECT ev_class, xmin FROM pg_rewrite UNION ALL SELECT polrelid, xmin FROM pg_policy
              UNION ALL SELECT seqrelid, xmin FROM pg_sequence UNION ALL SELECT prrelid, xmin FROM pg_publication_rel
            ) parts (oid, version) USING (oid)
            UNION ALL SELECT version::text FROM pg_namespace JOIN (
              SELECT oid, xmin FROM pg_namespace UNION ALL SELECT pronamespace, xmin FROM pg_proc
              UNION ALL SELECT typnamespace, xmin FROM pg_type UNION ALL SELECT connamespace, xmin FROM pg_constraint
            ) parts (oid, version) USING (oid) WHERE nspname !~ '^pg_' AND nspname <> 'isochrone_migrate'
            UNION ALL SELECT xmin::text FROM pg_enum UNION ALL SELECT xmin::text FROM pg_publication
            UNION ALL SELECT EXISTS (SELECT FROM pg_largeobject_metadata)::text
          ) parts (part)\
          """;

  private final Connection connection;
  private final String slotName;

  Source(SourceUrl url) throws SQLException {
    connection = url.connect();
    Jdbc.execute(connection, "SET search_path = pg_catalog");
    slotName =
        text(
            "SELECT 'isochrone_migrate_' || oid FROM pg_database WHERE datname = current_database()");
  }

  Connection connection() {
    return connection;
  }

  String slotName() {
    return slotName;
  }

  boolean tryLock() throws SQLException {
    return Jdbc.hasRows(connection, "SELECT 1 WHERE pg_try_advisory_lock" + LOCK);
  }

  /** Takes the lock from the run that holds it. */
  void endLockHolder() throws SQLException {
    Jdbc.execute(
        connection,
        "SELECT pg_terminate_backend(pid) FROM "
            + LOCKS
            + " AND granted AND locktype = 'advisory' AND objsubid = 2 AND (classid, objid) = "
            + LOCK);
  }

  /** Asks the reader of the slot to end, and returns whether there was one. */
  boolean endSlotReader() throws SQLException {
    return Jdbc.hasRows(
        connection,
        "SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots WHERE slot_name = ? AND active",
        slotName);
  }

  /** The id that ties this database to its target; empty if no migration has begun. */
  Optional<String> migrationId() throws SQLException {
    return Jdbc.texts(
            connection,
            "SELECT coalesce(obj_description(oid, 'pg_namespace'), '') FROM pg_namespace WHERE nspname = 'isochrone_migrate'")
        .stream()
        .findAny();
  }

  /** Creates the objects that are missing. The slot is last, since it must find the publication. */
  void prepare(String migrationId) throws SQLException {
    if (migrationId().isEmpty()) {
      Jdbc.execute(
          connection,
          "BEGIN; CREATE SCHEMA isochrone_migrate; COMMENT ON SCHEMA isochrone_migrate IS '%s'; %s; CREATE PUBLICATION isochrone_migrate %s; COMMIT"
              .formatted(
                  UUID.fromString(migrationId),
                  Fence.OPEN.definition(),
                  // Since version 18, a publication must have all columns of a replica identity.
                  connection.getMetaData().getDatabaseMajorVersion() >= 18
                      ? "WITH (publish_generated_columns = stored)"
                      : ""));
    }
    alterTables(PUBLISH);
    if (slot().isEmpty()) {
      dropSlot();
      Jdbc.execute(
          connection, "SELECT pg_create_logical_replication_slot(?, 'pgoutput')", slotName);
    }
  }

  /** Removes all objects, and restores the replica identities. */
  void remove() throws SQLException {
    dropSlot();
    if (migrationId().isPresent()) {
      setFence(Fence.OPEN);
      Jdbc.execute(connection, "DROP PUBLICATION IF EXISTS isochrone_migrate");
      alterTables(UNPUBLISH);
      Jdbc.execute(connection, "DROP SCHEMA isochrone_migrate CASCADE");
    }
  }

  /**
   * Runs the statements that a query returns for each table. The first lock drives autovacuum away
   * and blocks no writer. The application queues behind the second one, so that wait is short.
   */
  private void alterTables(String query) throws SQLException {
    for (Map.Entry<String, String> table :
        Jdbc.query(connection, row -> Map.entry(row.getString(1), row.getString(2)), query)) {
      try {
        Jdbc.execute(
            connection,
            """
            BEGIN; SET LOCAL lock_timeout = '10s'; LOCK ONLY %1$s IN SHARE UPDATE EXCLUSIVE MODE;
            SET LOCAL lock_timeout = '500ms'; LOCK ONLY %1$s; %2$s; COMMIT\
            """
                .formatted(table.getKey(), table.getValue()));
      } catch (SQLException e) {
        throw new SQLException(
            "can't alter " + table.getKey() + " at the source: " + e.getMessage(),
            SqlConnections.stateOf(e),
            e);
      }
    }
  }

  /** Empty if the slot is missing, or the source has given it up. */
  Optional<Slot> slot() throws SQLException {
    return Jdbc.query(
            connection,
            row -> new Slot(row.getLong(1), row.getLong(2), row.getLong(3)),
            """
            SELECT restart_lsn - '0/0', confirmed_flush_lsn - '0/0', pg_current_wal_lsn() - '0/0'
            FROM pg_replication_slots s WHERE slot_name = ? AND restart_lsn IS NOT NULL AND to_jsonb(s) ->> 'invalidation_reason' IS NULL\
            """,
            slotName)
        .stream()
        .findAny();
  }

  void dropSlot() throws SQLException {
    Jdbc.execute(
        connection,
        "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = ?",
        slotName);
  }

  /**
   * Returns a position after all commits so far. Taking a transaction id writes a commit behind it,
   * so the stream reaches the position even if the source is idle.
   */
  long markPosition() throws SQLException {
    return Long.parseLong(text("SELECT pg_current_wal_insert_lsn() - '0/0', txid_current()"));
  }

  Instant now() throws SQLException {
    return Jdbc.query(
            connection, row -> row.getObject(1, OffsetDateTime.class).toInstant(), "SELECT now()")
        .get(0);
  }

  Fence fence() throws SQLException {
    return Jdbc.texts(
            connection,
            "SELECT split_part(prosrc, ' ', 2) FROM pg_proc WHERE oid = to_regprocedure('isochrone_migrate.fence()')")
        .stream()
        .findAny()
        .map(Fence::valueOf)
        .orElse(Fence.OPEN);
  }

  /**
   * Changes what the triggers do. That binds each transaction that locks a table afterwards. {@link
   * #writers} lists the transactions that may have passed before.
   */
  void setFence(Fence fence) throws SQLException {
    if (fence == Fence.PAUSED
        && !Jdbc.hasRows(connection, "SELECT 1 WHERE pg_try_advisory_lock" + PAUSE_LOCK)) {
      throw Jdbc.retry("a writer that has passed an earlier pause is still open");
    }
    // The source ends the pause of a frozen run by closing its connection.
    Jdbc.execute(connection, SET_IDLE_TIMEOUT, fence == Fence.PAUSED ? "30s" : "0");
    Jdbc.execute(connection, fence.definition());
  }

  void endPause() throws SQLException {
    if (fence() == Fence.PAUSED) {
      setFence(Fence.OPEN);
    }
  }

  List<String> fencedTables() throws SQLException {
    return Jdbc.texts(connection, Catalog.relationsWhere("relkind = 'r' AND oid IN " + FENCED));
  }

  /**
   * Asks for a retry if a statement such as TRUNCATE waits for a table that this run is reading,
   * because all other statements on the table wait behind it.
   */
  void giveWay(PublishedTable table) throws SQLException {
    if (Jdbc.hasRows(
        connection,
        "SELECT 1 FROM "
            + LOCKS
            + " AND NOT granted AND mode = 'AccessExclusiveLock' AND relation = ?",
        table.oid())) {
      throw Jdbc.retry("a statement at the source needs " + table.name() + " for itself");
    }
  }

  /** Describes the open transactions that may have written a table. */
  List<String> writers() throws SQLException {
    return Jdbc.texts(
        connection,
        "SELECT DISTINCT coalesce('transaction ' || virtualtransaction || ' of process ' || pid, ?) FROM "
            + LOCKS
            + " AND granted AND mode IN ('RowExclusiveLock', 'AccessExclusiveLock') AND relation IN "
            + FENCED,
        CutOver.PREPARED_WRITER);
  }

  /** Names the data whose writes would not reach the target, or would pass the fence. */
  List<String> unfollowed() throws SQLException {
    return Jdbc.texts(
        connection,
        """
        SELECT name || problem FROM %s c, LATERAL (SELECT CASE
          WHEN relkind = 'r' AND oid NOT IN %s THEN ' is a new table, or has left the publication'
          WHEN relkind = 'r' AND relreplident <> 'f' AND NOT %s THEN ' has lost its primary key or its REPLICA IDENTITY FULL'
          WHEN NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = c.oid AND tgname = 'isochrone_migrate' AND tgenabled = 'A')
            THEN ' has lost its ENABLE ALWAYS TRIGGER isochrone_migrate' END) p (problem)
        WHERE relkind IN ('r', 'p') AND problem IS NOT NULL
        UNION ALL SELECT 'there are large objects' WHERE EXISTS (SELECT FROM pg_largeobject_metadata)\
        """
            .formatted(Catalog.RELATIONS, PUBLISHED, HAS_KEY));
  }

  /** A cheap digest that changes with DDL, even with DDL that is undone or only rewrites rows. */
  String catalogVersion() throws SQLException {
    return text(CATALOG_VERSION);
  }

  private String text(String query) throws SQLException {
    return Jdbc.texts(connection, query).get(0);
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
