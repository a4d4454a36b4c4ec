package dev.isochrone.cli.migrate;

import com.google.common.collect.Lists;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Names the stored settings of PostgreSQL (the source) that Isochrone (the target) lacks. It never
 * prints their values, which can be secrets.
 */
final class SettingChecks {
  /**
   * Lists the settings of {@code ALTER DATABASE} and {@code ALTER ROLE}: the name, the role or an
   * empty text, and the value.
   */
  private static final String STORED =
      """
      SELECT lower(split_part(s, '=', 1)), coalesce(r.rolname::text, ''), substr(s, strpos(s, '=') + 1)
      FROM pg_db_role_setting LEFT JOIN pg_database d ON d.oid = setdatabase LEFT JOIN pg_roles r ON r.oid = setrole, unnest(setconfig) s
      WHERE setdatabase = 0 OR datname = current_database()
      """;

  /**
   * Adds the server-wide settings that matter to an application. The time zone is read from
   * log_timezone: the driver overrides TimeZone, but initdb gives both the same value.
   */
  private static final String OF_SERVER =
      """
      UNION ALL SELECT lower(name), '', reset_val FROM pg_settings
      WHERE source = 'configuration file' AND reset_val <> boot_val
        AND name IN ('search_path', 'default_transaction_isolation', 'IntervalStyle', 'lock_timeout')
      UNION ALL SELECT 'timezone', '', setting FROM pg_settings WHERE name = 'log_timezone' AND setting !~ '(UTC|GMT)$'
      """;

  private SettingChecks() {}

  /** Rolls the target's transaction back. */
  static List<Finding> run(Connection source, Connection target) throws SQLException {
    // The settings that the target already has, by name and role. They need no warning.
    List<List<String>> repeated =
        Lists.transform(Catalog.rows(target, STORED), row -> row.subList(0, 2));
    List<Finding> findings = new ArrayList<>();
    for (List<String> row : Catalog.rows(source, STORED + OF_SERVER)) {
      String role = row.get(1);
      String subject = "setting " + row.get(0) + (role.isEmpty() ? "" : " of role " + role);
      if (repeated.contains(row.subList(0, 2))) {
        continue;
      }
      findings.add(
          accepts(target, row.get(0), row.get(2))
              ? Finding.warning(
                  subject,
                  "The source's settings are not copied.",
                  "If the application needs the value, run ALTER %s name SET in Isochrone."
                      .formatted(role.isEmpty() ? "DATABASE" : "ROLE"))
              : Finding.warning(
                  subject,
                  "Isochrone refuses this setting, or its value.",
                  "Check that the application works without it: see docs/sql/differences.md."));
    }
    return findings;
  }

  private static boolean accepts(Connection target, String name, String value) throws SQLException {
    try {
      Jdbc.execute(target, "SELECT set_config(?, ?, true)", name, value);
      return true;
    } catch (SQLException e) {
      if (Jdbc.isTransient(e) && !"55P02".equals(e.getSQLState())) { // It can't be changed.
        throw e;
      }
      return false;
    } finally {
      target.rollback();
    }
  }
}
