package dev.isochrone.sql.session;

import dev.isochrone.sql.access.Authority;
import dev.isochrone.sql.budget.Limit;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Database;
import dev.isochrone.sql.syntax.Control;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Applies {@code SET} and {@code RESET} of {@code ALTER ROLE} and {@code ALTER DATABASE} to the
 * stored settings with which sessions begin.
 */
final class LoginSettings {
  /**
   * Settings that can't be stored, because it depends on a session's user whether the session may
   * have them.
   */
  private static final Set<String> PRIVILEGED =
      Set.of(Authority.ROLE, Authority.SESSION_USER, "session_replication_role");

  private LoginSettings() {}

  /** Returns the settings of a role after a {@code SET} or {@code RESET}. */
  static Map<String, String> changeOfRole(Map<String, String> before, Control change) {
    Map<String, String> after = change(before, change);
    if (after.containsKey(Database.SURVIVE)) {
      throw onlyOfDatabases();
    }
    return after;
  }

  static SqlException onlyOfDatabases() {
    return SqlState.CANT_CHANGE_RUNTIME_PARAM
        .error("parameter \"%s\" belongs to a database", Database.SURVIVE)
        .withHint("Use ALTER DATABASE ... SET, or the option survive of a table.");
  }

  /**
   * Returns the settings of a database after a {@code SET} or {@code RESET}. {@code RESET ALL}
   * keeps the resource limits.
   */
  static Map<String, String> change(Map<String, String> before, Control change) {
    Map<String, String> after = new LinkedHashMap<>(before);
    if (!(change instanceof Control.Set set)) {
      ((Control.Reset) change)
          .name()
          .ifPresentOrElse(
              after::remove, () -> after.keySet().removeIf(name -> Limit.named(name).isEmpty()));
    } else if (set.values().isEmpty()) {
      after.remove(set.name());
    } else if (Limit.named(set.name()).isPresent()) {
      return Limit.named(set.name()).orElseThrow().set(before, set.text());
    } else if (PRIVILEGED.contains(set.name()) || Setting.MODES.contains(set.name())) {
      throw SqlException.notSupported("a stored value of " + set.name());
    } else {
      after.put(set.name(), Settings.check(set.name(), set.text()));
    }
    return after;
  }
}
