package dev.isochrone.cli.migrate;

import com.google.common.base.Ascii;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Lists what would stop a migration from PostgreSQL (the source) to Isochrone (the target), or
 * differ after it. It only reads the source. The target judges the schema, the functions and the
 * statements itself, in a transaction that is rolled back.
 */
final class Preflight {
  private static final int VERSION_MIN = 12;

  /** The columns for ICU differ between PostgreSQL's versions. */
  private static final String LOCALE =
      """
      SELECT coalesce(d ->> 'datlocale', d ->> 'daticulocale', d ->> 'datcollate'),
        CASE d ->> 'datlocprovider' WHEN 'i' THEN 'icu' ELSE 'libc' END
      FROM (SELECT to_jsonb(p) AS d FROM pg_database p WHERE datname = current_database()) own
      """;

  private final Connection source;
  private final Connection target;
  private final List<Finding> findings = new ArrayList<>();

  private Preflight(Connection source, Connection target) {
    this.source = source;
    this.target = target;
  }

  /**
   * Runs all checks. It takes new connections, which the caller closes afterwards.
   *
   * @param libpq the environment variables, such as {@code PGHOST}, with which {@code pg_dump}
   *     finds the source
   * @param leftOut the schemas that are not migrated
   */
  static List<Finding> run(
      Connection source, Connection target, Map<String, String> libpq, List<String> leftOut)
      throws SQLException {
    if (source.getMetaData().getDatabaseMajorVersion() < VERSION_MIN) {
      return List.of(
          Finding.error(
              "the source",
              "It is older than PostgreSQL " + VERSION_MIN + ".",
              "Upgrade it, or move it with a dump: see docs/developing/dumps.md."));
    }
    return new Preflight(source, target).findAll(libpq, leftOut);
  }

  private List<Finding> findAll(Map<String, String> libpq, List<String> leftOut)
      throws SQLException {
    Jdbc.execute(
        source, "SET default_transaction_read_only = on; SET statement_timeout = 0; SET jit = off");
    Jdbc.execute(target, "SET idle_session_timeout = 0"); // It waits while all tables are read.
    findings.addAll(SourceChecks.run(source));
    findings.addAll(ValueChecks.run(source));
    try {
      SchemaDump dump = SchemaDump.read(libpq, leftOut);
      target.setAutoCommit(false);
      Optional<Finding> obstacle = checkTarget();
      obstacle.ifPresent(findings::add);
      target.rollback();
      if (obstacle.isEmpty()) {
        compareLocales();
        findings.addAll(SettingChecks.run(source, target));
        findings.addAll(SchemaRestore.run(dump.steps(), target));
        checkRowSecurity();
        findings.addAll(CodeChecks.run(source, target));
        target.rollback();
      }
    } catch (IOException e) {
      findings.add(
          Finding.error(
              "pg_dump",
              String.valueOf(e.getMessage()),
              "Correct that and check again. The schema was not checked."));
    }
    return Finding.merge(findings);
  }

  private Optional<Finding> checkTarget() throws SQLException {
    // A temporary table needs the same format level as the rollback of DDL, so creating one tests
    // for that level.
    if (SchemaRestore.attempt(target, "SHOW isochrone.consistency; CREATE TEMP TABLE probe (a int)")
        .isPresent()) {
      return Optional.of(
          Finding.error(
              "the target",
              "It is not Isochrone, it has no controllers, or its upgrade is not final. The schema was not checked.",
              "Correct its address, or run 'isochrone upgrade finalize'."));
    }
    List<String> existing =
        Jdbc.texts(target, Catalog.relationsWhere("relkind IN ('r', 'p', 'v', 'm')"));
    return existing.stream()
        .findFirst()
        .map(first ->
            Finding.error(
                "the target",
                "It is not empty: it has " + first + ". The schema was not checked.",
                "Run CREATE DATABASE in Isochrone, and migrate into that database."));
  }

  private void compareLocales() throws SQLException {
    List<String> locale = Catalog.rows(source, LOCALE).get(0);
    String theirs = locale.get(0);
    String ours = Jdbc.texts(target, LOCALE).get(0);
    if (!normalize(theirs).equals(normalize(ours))) {
      findings.add(
          Finding.warning(
              "collation",
              "The source has %s and the target %s, so the order of texts or the cases of letters can differ."
                  .formatted(theirs, ours),
              howToKeep(theirs, locale.get(1))));
    } else if (!normalize(ours).matches("c|cutf8")) {
      findings.add(
          Finding.warning(
              "collation",
              "Isochrone sorts "
                  + ours
                  + " by its own version of ICU, so punctuation can sort differently.",
              "Check the queries that depend on it: see docs/sql/text.md."));
    }
  }

  /**
   * Returns advice on how to get the source's locale. The target answers 22023 (invalid parameter
   * value) for a locale that it lacks.
   */
  private String howToKeep(String locale, String provider) throws SQLException {
    String literal = "'" + locale.replace("'", "''") + "'";
    boolean isUnknown =
        SchemaRestore.attempt(
                target,
                "CREATE COLLATION isochrone_migrate (PROVIDER = %s, LOCALE = %s)"
                    .formatted(provider, literal))
            .filter(answer -> "22023".equals(answer.getSQLState()))
            .isPresent();
    target.rollback();
    return isUnknown
        ? "Isochrone lacks that locale. Create the database with a similar one: see docs/sql/text.md."
        : "To keep them, migrate into a database made by CREATE DATABASE name TEMPLATE template0 LOCALE_PROVIDER %s LOCALE %s."
            .formatted(provider, literal);
  }

  private static String normalize(String locale) {
    return Ascii.toLowerCase(locale).replaceAll("[-_.]", "").replace("posix", "c");
  }

  /**
   * Reports the tables in which a policy would hide rows from this user. The dump has turned {@code
   * row_security} off, so a query fails if a policy applies to it.
   */
  private void checkRowSecurity() throws SQLException {
    for (String table : Jdbc.texts(target, Catalog.relationsWhere("relrowsecurity"))) {
      SchemaRestore.attempt(target, "SELECT FROM " + table)
          .ifPresent(answer ->
              findings.add(
                  Finding.error(
                      table,
                      SchemaRestore.describe(answer),
                      "Connect to Isochrone as a role with BYPASSRLS.")));
    }
  }
}
