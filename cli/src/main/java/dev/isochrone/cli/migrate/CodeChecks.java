package dev.isochrone.cli.migrate;

import com.google.common.base.Ascii;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks before a migration whether Isochrone can run the application's code. Isochrone (the
 * target) plans the statements of all functions, and the statements that PostgreSQL (the source)
 * has counted in {@code pg_stat_statements}. None of them runs. The target's open transaction must
 * already have the schema.
 */
final class CodeChecks {
  private static final String VERIFY = "SELECT * FROM pg_catalog.verify_functions()";
  private static final int SHOWN_CHARACTERS_MAX = 80;

  /**
   * Returns a search path with all of the application's schemas, those of this session's path
   * first. It has all because the application's roles can have other paths.
   */
  private static final String PATH =
      "SELECT coalesce(string_agg(quote_ident(nspname), ', ' ORDER BY array_position(current_schemas(false), nspname), nspname), '') FROM pg_namespace n WHERE "
          + Catalog.IS_USER_SCHEMA;

  private static final Pattern MISSING_RELATION =
      Pattern.compile("relation \"(.*)\" does not exist");

  private static final Pattern CAN_BE_PREPARED =
      Pattern.compile("(?i)SELECT|INSERT|UPDATE|DELETE|MERGE|WITH|VALUES|TABLE|\\(");

  /** The statements of pg_dump, of monitoring, and of this command. */
  private static final Pattern OF_TOOLS =
      Pattern.compile(
          "(?i)pg_catalog\\.|information_schema|(FROM|JOIN)\\s+pg_|pg_\\w*(wal|replication)|isochrone_migrate");

  /**
   * The statistics replace constants by parameters, also where the grammar allows none, as in
   * {@code interval $1} or {@code extract($1 from ...)}. This pattern and the next find such
   * places, which are rewritten.
   */
  private static final Pattern TYPED_LITERAL =
      Pattern.compile("(?i)\\b(interval|date|time|timestamp|timestamptz|uuid|jsonb?) (\\$\\d+)");

  private static final Pattern EXTRACTED_FIELD =
      Pattern.compile("(?i)\\bextract\\s*\\(\\s*(\\$\\d+)\\s+from\\b");

  private final Connection source;
  private final Connection target;
  private final List<Finding> findings = new ArrayList<>();

  private CodeChecks(Connection source, Connection target) {
    this.source = source;
    this.target = target;
  }

  static List<Finding> run(Connection source, Connection target) throws SQLException {
    String path = Jdbc.texts(source, PATH).get(0);
    Jdbc.execute(
        source,
        "SELECT set_config('search_path', ?, false), set_config('row_security', 'on', false)",
        path);
    Jdbc.execute(
        target,
        "SELECT set_config('search_path', ?, true), set_config('row_security', 'on', true)",
        path);
    CodeChecks checks = new CodeChecks(source, target);
    checks.checkFunctions();
    checks.checkStatements();
    return checks.findings;
  }

  /** Reports the first error of each function. */
  private void checkFunctions() throws SQLException {
    if (SchemaRestore.attempt(target, "EXPLAIN " + VERIFY).isPresent()) {
      findings.add(
          Finding.warning(
              "functions",
              "This version of Isochrone can't check their statements.",
              "Upgrade it and run 'isochrone upgrade finalize', or test the functions and triggers after the copy."));
      return;
    }
    Set<String> reported = new HashSet<>();
    // The columns are the function's name, the line, a code, the message, and a table whose writes
    // can call the function.
    for (List<String> row : Catalog.rows(target, VERIFY)) {
      String table = row.get(4);
      if (!isAlsoMissingAtSource(row.get(3)) && reported.add(row.get(0))) {
        findings.add(
            new Finding(
                /* isBlocking= */ !table.isEmpty(),
                "function " + row.get(0) + (row.get(1).equals("0") ? "" : " at line " + row.get(1)),
                "Isochrone answers: %s. %s"
                    .formatted(
                        row.get(3),
                        table.isEmpty()
                            ? "The function is copied, but its calls can fail."
                            : "Writes of " + table + " could fail."),
                "Rewrite it at the source: see docs/sql/functions.md."));
      }
    }
  }

  /**
   * Returns whether the error names a table that the source lacks too. Such a table is a temporary
   * one, which exists only when the function runs.
   */
  private boolean isAlsoMissingAtSource(String message) throws SQLException {
    Matcher missing = MISSING_RELATION.matcher(message);
    return missing.matches()
        && !Jdbc.hasRows(
            source,
            "SELECT FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE relpersistence <> 't' AND ? IN (relname::text, nspname || '.' || relname)",
            missing.group(1));
  }

  private void checkStatements() throws SQLException {
    for (String schema :
        Jdbc.texts(
            source,
            "SELECT extnamespace::regnamespace FROM pg_extension WHERE extname = 'pg_stat_statements'")) {
      int unchecked = 0;
      for (String query : readStatements(schema)) {
        if (query.equals("<insufficient privilege>")) {
          findings.add(
              Finding.warning(
                  "pg_stat_statements",
                  "It hides the statements of other roles, so they were not checked.",
                  "Grant pg_read_all_stats to the user at the source."));
        } else if (CAN_BE_PREPARED.matcher(withoutComments(query)).lookingAt()
            && !OF_TOOLS.matcher(query).find()
            && !checkStatement(query)) {
          unchecked++;
        }
      }
      if (unchecked > 0) {
        findings.add(
            Finding.warning(
                "pg_stat_statements",
                "The source itself can't prepare %s of its statements, so they were not checked."
                    .formatted(unchecked),
                "They may use temporary tables, or need their constants. Test the application."));
      }
    }
  }

  /** Returns the application's statements, the most frequent first. */
  private List<String> readStatements(String schema) throws SQLException {
    try {
      return Jdbc.texts(
          source,
          """
          SELECT rtrim(query, '; ') FROM %s.pg_stat_statements
          WHERE query IS NOT NULL AND dbid = (SELECT oid FROM pg_database WHERE datname = current_database())
          GROUP BY 1 ORDER BY sum(calls) DESC, 1\
          """
              .formatted(schema));
    } catch (SQLException e) {
      // 55000: the extension's library is not loaded. 42501: permission denied.
      if (!Set.of("55000", "42501").contains(e.getSQLState())) {
        throw e;
      }
      findings.add(
          Finding.warning(
              "pg_stat_statements",
              "The source has not loaded it, or the user may not read it. The application's statements were not checked.",
              "List it in shared_preload_libraries, grant the user SELECT on it, and check again after the application has run."));
      return List.of();
    }
  }

  /**
   * Prepares a statement at the target, with the parameter types that the source infers, and adds a
   * finding if the target refuses it. Returns false if it can't be checked, because the source
   * itself can't prepare it.
   */
  private boolean checkStatement(String query) throws SQLException {
    String sql =
        EXTRACTED_FIELD
            .matcher(TYPED_LITERAL.matcher(query).replaceAll("$2::$1"))
            .replaceAll("date_part($1,");
    // Any user of the source can write these texts, so a second statement must never follow.
    Optional<String> types = sql.contains(";") ? Optional.empty() : parameterTypes(sql);
    if (types.isEmpty()) {
      return false;
    }
    String shown = withoutComments(query).replaceAll("'[^']*'", "'...'").replaceAll("\\s+", " ");
    SchemaRestore.attempt(
            target,
            "PREPARE isochrone_migrate %s AS %s\n; DEALLOCATE isochrone_migrate"
                .formatted(types.get(), sql))
        .filter(answer -> !(answer instanceof SQLWarning))
        .ifPresent(answer ->
            findings.add(
                Finding.warning(
                    "statement \"" + Ascii.truncate(shown, SHOWN_CHARACTERS_MAX, "...") + "\"",
                    SchemaRestore.describe(answer),
                    "If the application sends it, rewrite it there: see docs/sql/differences.md.")));
    return true;
  }

  private static String withoutComments(String query) {
    return query.replaceAll("(?s)/\\*.*?\\*/|--[^\n]*", " ").strip();
  }

  /** Returns a list in parentheses, or no text for a statement without parameters. */
  private Optional<String> parameterTypes(String sql) throws SQLException {
    try (Statement statement = source.createStatement()) {
      statement.setEscapeProcessing(false);
      statement.execute("PREPARE isochrone_migrate AS " + sql);
    } catch (SQLException e) {
      if (source.isClosed()) {
        throw e;
      }
      return Optional.empty();
    }
    List<String> types =
        Jdbc.texts(
            source,
            "SELECT unnest(parameter_types) FROM pg_prepared_statements WHERE name = 'isochrone_migrate'");
    Jdbc.execute(source, "DEALLOCATE isochrone_migrate");
    return Optional.of(types.isEmpty() ? "" : "(" + String.join(", ", types) + ")");
  }
}
