package dev.isochrone.cli.migrate;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Lists what would stop a migration, or differ after it. It only reads the source. The target
 * judges the schema itself, in a transaction that is rolled back.
 */
final class Preflight {
  private static final int VERSION_MIN = 12;

  /** The columns for ICU differ between PostgreSQL's versions. */
  private static final String LOCALE =
      """
      SELECT coalesce(d ->> 'datlocale', d ->> 'daticulocale', d ->> 'datcollate')
      FROM (SELECT to_jsonb(p) AS d FROM pg_database p WHERE datname = current_database()) own
      """;

  /**
   * The built-in functions that each PL/pgSQL function names outside its strings and comments, with
   * a call for each number of arguments. Keywords, types and tables can stand before a parenthesis,
   * too.
   */
  private static final String CALLS =
      """
      SELECT p.oid::regprocedure, p.prorettype = 'trigger'::regtype, f.proname, string_agg(DISTINCT format('%s.%I(%s)',
        f.pronamespace::regnamespace, f.proname, array_to_string(array_fill('NULL'::text, ARRAY[f.pronargs]), ',')), ' ')
      FROM pg_proc p JOIN pg_namespace n ON n.oid = p.pronamespace JOIN pg_language l ON l.oid = p.prolang,
        regexp_matches(regexp_replace(p.prosrc, $$'[^']*'|--[^\\n]*|/\\*([^*]|\\*+[^*/])*\\*+/$$, '', 'g'), '(\\w+)\\s*\\(', 'g') m
        JOIN pg_proc f ON f.proname = lower(m[1]) JOIN pg_language fl ON fl.oid = f.prolang
      WHERE l.lanname = 'plpgsql' AND fl.lanname IN ('internal', 'c') AND f.prokind = 'f'
        AND f.proname NOT IN (SELECT word FROM pg_get_keywords() UNION ALL SELECT typname FROM pg_type) AND
      """
          + Catalog.IS_USER_SCHEMA
          + " GROUP BY 1, 2, 3 ORDER BY 1, 3";

  private final Connection source;
  private final Connection target;
  private final List<Finding> findings = new ArrayList<>();

  private Preflight(Connection source, Connection target) {
    this.source = source;
    this.target = target;
  }

  /** Takes new connections, which the caller closes afterwards. */
  static List<Finding> run(
      Connection source, Connection target, Map<String, String> libpq, List<String> leftOut)
      throws SQLException {
    if (source.getMetaData().getDatabaseMajorVersion() < VERSION_MIN) {
      return List.of(
          Finding.error(
              "the source",
              "It is older than PostgreSQL " + VERSION_MIN + ".",
              "Upgrade it, or move it with a dump: see docs/sql-dumps.md."));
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
        findings.addAll(SchemaRestore.run(dump.steps(), target));
        checkRowSecurity();
        checkFunctionBodies(dump);
        checkCalls();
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
    // Temporary tables need the same format level as the rollback of DDL.
    if (SchemaRestore.attempt(target, "SHOW isochrone.consistency; CREATE TEMP TABLE probe (a int)")
        .isPresent()) {
      return Optional.of(
          Finding.error(
              "the target",
              "It is not Isochrone, it has no controllers, or its upgrade is not final. The schema was not checked.",
              "Correct its address, or run 'isochrone upgrade finalize'."));
    }
    List<String> existing =
        Jdbc.texts(target, Catalog.relationsWhere("relkind IN ('r', 'v', 'm')"));
    return existing.stream()
        .findFirst()
        .map(
            first ->
                Finding.error(
                    "the target",
                    "It is not empty: it has " + first + ". The schema was not checked.",
                    "Run CREATE DATABASE in Isochrone, and migrate into that database."));
  }

  private void compareLocales() throws SQLException {
    String theirs = Jdbc.texts(source, LOCALE).get(0);
    String ours = Jdbc.texts(target, LOCALE).get(0);
    if (!normalize(theirs).equals(normalize(ours))) {
      findings.add(
          Finding.warning(
              "collation",
              "The source has %s and the target %s, so the order of texts or the cases of letters can differ."
                  .formatted(theirs, ours),
              "To keep them, migrate into a database made by CREATE DATABASE name TEMPLATE template0 LOCALE '%s'."
                  .formatted(theirs)));
    } else if (!normalize(ours).matches("c|cutf8")) {
      findings.add(
          Finding.warning(
              "collation",
              "Isochrone sorts "
                  + ours
                  + " by its own version of ICU, so punctuation can sort differently.",
              "Check the queries that depend on it: see docs/sql-text.md."));
    }
  }

  private static String normalize(String locale) {
    return Ascii.toLowerCase(locale).replaceAll("[-_.]", "").replace("posix", "c");
  }

  /** The dump has turned {@code row_security} off, so a query fails if a policy applies to it. */
  private void checkRowSecurity() throws SQLException {
    for (String table : Jdbc.texts(target, Catalog.relationsWhere("relrowsecurity"))) {
      SchemaRestore.attempt(target, "SELECT FROM " + table)
          .ifPresent(
              answer ->
                  findings.add(
                      Finding.error(
                          table,
                          SchemaRestore.describe(answer),
                          "Connect to Isochrone as a role with BYPASSRLS.")));
    }
  }

  /** A dump creates functions unchecked, because their tables may come later. */
  private void checkFunctionBodies(SchemaDump dump) throws SQLException {
    Jdbc.execute(target, "SET LOCAL check_function_bodies = on; SET LOCAL search_path TO DEFAULT");
    Set<String> reported = findings.stream().map(Finding::subject).collect(Collectors.toSet());
    for (SchemaDump.Step step : dump.steps()) {
      String again =
          step.sql().replaceFirst("^CREATE (?=FUNCTION|PROCEDURE)", "CREATE OR REPLACE ");
      if (!again.equals(step.sql()) && !reported.contains(step.subject())) {
        SchemaRestore.attempt(target, again)
            .ifPresent(
                answer ->
                    findings.add(
                        Finding.warning(
                            step.subject(),
                            SchemaRestore.describe(answer),
                            "It is copied, but its calls can fail. Rewrite it: see docs/sql-functions.md.")));
      }
    }
  }

  /**
   * PL/pgSQL binds a statement only when it runs. A trigger that fails would stop all writes of its
   * table.
   */
  private void checkCalls() throws SQLException {
    for (List<String> row : Catalog.rows(source, CALLS)) {
      boolean isLacking = true;
      for (String call : Splitter.on(' ').split(row.get(3))) {
        isLacking &=
            SchemaRestore.attempt(target, "EXPLAIN SELECT " + call)
                .filter(answer -> Set.of("0A000", "42883").contains(answer.getSQLState()))
                .isPresent();
      }
      if (isLacking) {
        findings.add(
            new Finding(
                /* isBlocking= */ row.get(1).equals("t"),
                "function " + row.get(0),
                "It calls " + row.get(2) + ", which Isochrone lacks.",
                "Rewrite it at the source: see docs/sql-functions.md."));
      }
    }
  }
}
