package dev.isochrone.cli.migrate;

import static dev.isochrone.cli.migrate.Catalog.relationsWhere;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks whether a PostgreSQL database (the source) can be migrated to Isochrone. It finds the
 * settings and rights that logical replication lacks there, and the data that neither logical
 * replication nor a dump carries over.
 */
final class SourceChecks {
  private final Connection source;
  private final List<Finding> findings = new ArrayList<>();

  private SourceChecks(Connection source) {
    this.source = source;
  }

  static List<Finding> run(Connection source) throws SQLException {
    SourceChecks checks = new SourceChecks(source);
    checks.checkServer();
    checks.checkRights();
    checks.checkTables();
    checks.checkSettings();
    return checks.findings;
  }

  private void checkServer() throws SQLException {
    error(
        "SELECT 'the source' WHERE pg_is_in_recovery()",
        "It is a standby.",
        "Connect to the primary.");
    error(
        "SELECT 'wal_level' WHERE current_setting('wal_level') <> 'logical'",
        "The source's log lacks what logical replication needs.",
        "Run ALTER SYSTEM SET wal_level = logical, and restart PostgreSQL.");
    error(
        """
        SELECT name FROM pg_settings WHERE CASE name
          WHEN 'max_replication_slots' THEN setting::int - (SELECT count(*) FROM pg_replication_slots)
          WHEN 'max_wal_senders' THEN setting::int - (SELECT count(*) FROM pg_stat_replication) END < 2
        """,
        "The migration needs two free replication slots and senders.",
        "Drop unused slots, or raise the setting and restart PostgreSQL.");
    error(
        "SELECT name FROM pg_settings WHERE name = 'synchronous_standby_names' AND setting LIKE '%*%'",
        "Its * also matches the migration, so the application's commits could wait for the whole copy.",
        "List the standbys by name, and reload PostgreSQL.");
    warning(
        "SELECT name FROM pg_settings WHERE name = 'max_slot_wal_keep_size' AND setting = '-1'",
        "It has no limit, so the slot of an interrupted migration can fill the source's disk.",
        "Set it below the free space, for example with ALTER SYSTEM SET max_slot_wal_keep_size = '20GB' and a reload.");
  }

  private void checkRights() throws SQLException {
    error(
        """
        SELECT 'role ' || current_user WHERE NOT EXISTS (SELECT FROM pg_roles
          WHERE rolname = current_user AND (rolsuper OR rolreplication)
             OR rolname = 'rds_replication' AND pg_has_role(oid, 'MEMBER'))
        """,
        "It may not use replication.",
        "Run ALTER ROLE name REPLICATION at the source.");
    error(
        "SELECT 'role ' || current_user WHERE NOT has_database_privilege(current_database(), 'CREATE')",
        "It may not create a publication.",
        "Grant it CREATE on the source's database.");
    for (List<String> table :
        Catalog.rows(
            source,
            "SELECT name, (SELECT nspname FROM pg_namespace WHERE oid = relnamespace) FROM "
                + Catalog.RELATIONS
                + " c WHERE relkind IN ('r', 'p') AND NOT pg_has_role(relowner, 'USAGE') ORDER BY 1")) {
      findings.add(
          Finding.error(
              table.get(0),
              "Only its owner may publish a table.",
              "Connect to the source as the owner, or as a member of that role."
                  + (table.get(1).equals("public")
                      ? ""
                      : " If the schema is your provider's, leave it out with --exclude-schema "
                          + table.get(1))));
    }
    error(
        relationsWhere(
            "relkind IN ('r', 'S') AND NOT (has_table_privilege(oid, 'SELECT') AND has_schema_privilege(relnamespace, 'USAGE'))"),
        "The user may not read it.",
        "Grant SELECT on it, and USAGE on its schema.");
    error(
        relationsWhere("row_security_active(oid)"),
        "Row security would hide rows from the copy.",
        "Connect to the source as a role with BYPASSRLS.");
  }

  private void checkTables() throws SQLException {
    error(
        relationsWhere("oid IN (SELECT srrelid FROM pg_subscription_rel)"),
        "A subscription writes it, and would continue after the cut-over.",
        "Drop the subscription, or migrate its publisher.");
    error(
        relationsWhere("relkind = 'r' AND " + Source.NEEDS_KEY + " AND NOT " + Source.HAS_KEY),
        "PostgreSQL can follow this table only by its primary key, because it has a virtual column, or another publication lacks some of its columns.",
        "Give it REPLICA IDENTITY DEFAULT, and a primary key that is not deferrable and has no generated column.");

    error(
        relationsWhere("relkind = 'r' AND relpersistence = 'u'"),
        "The changes of an unlogged table can't be followed.",
        "Run ALTER TABLE name SET LOGGED at the source.");
    error(
        relationsWhere(
            "relkind = 'r' AND oid IN (SELECT objid FROM pg_depend WHERE classid = 'pg_class'::regclass AND deptype = 'e')"),
        "The table belongs to an extension that Isochrone lacks.",
        "Drop the extension at the source.");
    error(
        relationsWhere(
            "oid IN (SELECT tgrelid FROM pg_trigger WHERE tgenabled IN ('A', 'R') AND tgname <> 'isochrone_migrate')"),
        "A trigger with ENABLE ALWAYS or ENABLE REPLICA would fire for the copied rows.",
        "Use ENABLE TRIGGER or DISABLE TRIGGER until the cut-over.");
    error(
        relationsWhere(
            "oid IN (SELECT inhparent FROM pg_inherits WHERE inhrelid NOT IN (SELECT oid FROM "
                + Catalog.RELATIONS
                + " own)) AND relkind IN ('r', 'p')"),
        "It has a partition in a schema that is left out, so it would lose rows.",
        "Migrate that schema too, or detach the partition at the source.");
    error(
        "SELECT 'large objects' FROM pg_largeobject_metadata LIMIT 1",
        "Isochrone has no large objects.",
        "Move them into bytea columns with lo_get, and remove them with lo_unlink.");
    warning(
        relationsWhere("relkind = 'm' AND relispopulated"),
        "A materialized view is computed anew at the cut-over, so it can have newer rows than the source's.",
        "If its present rows matter, copy them into a table.");
    warning(
        relationsWhere(
            "relkind = 'r' AND oid IN (SELECT attrelid FROM pg_attribute WHERE attgenerated <> '')"),
        "Isochrone computes its generated columns anew. Floats, and the words of a tsvector, can differ slightly.",
        "The comparison warns if they do. To copy the values of a stored column instead, first run ALTER TABLE name ALTER column DROP EXPRESSION at the source.");
    warning(
        "SELECT 'publication ' || pubname FROM pg_publication WHERE pubname !~ '^isochrone_'",
        "It is left out, because Isochrone has no logical replication.",
        "Give its subscribers a feed: see docs/developing/feeds.md.");
  }

  private void checkSettings() throws SQLException {
    warning(
        "SELECT 'encoding ' || getdatabaseencoding() WHERE getdatabaseencoding() <> 'UTF8'",
        "Isochrone stores UTF-8, so lengths and the order of texts can differ. A text that PostgreSQL can't convert stops the copy.",
        "Set client_encoding in clients that expect the old encoding.");
    warning(
        "SELECT 'database ' || datname FROM pg_database WHERE datname = current_database() AND datacl IS NOT NULL",
        "The privileges on the database itself are not copied.",
        "Grant them again: see docs/sql/roles.md.");
  }

  /**
   * Adds an error for each row of the query. The row's text names the object that has the problem,
   * so a query without rows means that the check has passed.
   */
  private void error(String subjectsQuery, String problem, String nextStep) throws SQLException {
    Jdbc.texts(source, subjectsQuery)
        .forEach(subject -> findings.add(Finding.error(subject, problem, nextStep)));
  }

  private void warning(String subjectsQuery, String problem, String nextStep) throws SQLException {
    Jdbc.texts(source, subjectsQuery)
        .forEach(subject -> findings.add(Finding.warning(subject, problem, nextStep)));
  }
}
