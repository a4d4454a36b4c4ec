package dev.isochrone.sql.session;

import dev.isochrone.sql.access.Authority;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.syntax.Control;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** The stored settings with which sessions begin. */
final class LoginSettings {
  /** Whether a session may have these depends on its user. */
  private static final Set<String> PRIVILEGED =
      Set.of(Authority.ROLE, Authority.SESSION_USER, "session_replication_role");

  private LoginSettings() {}

  /** Returns the settings after a {@code SET} or {@code RESET}. */
  static Map<String, String> change(Map<String, String> before, Control change) {
    Map<String, String> after = new LinkedHashMap<>(before);
    if (!(change instanceof Control.Set set)) {
      ((Control.Reset) change).name().ifPresentOrElse(after::remove, after::clear);
    } else if (set.values().isEmpty()) {
      after.remove(set.name());
    } else if (PRIVILEGED.contains(set.name()) || Setting.MODES.contains(set.name())) {
      throw SqlException.notSupported("a stored value of " + set.name());
    } else {
      after.put(set.name(), Settings.check(set.name(), set.text()));
    }
    return after;
  }
}
