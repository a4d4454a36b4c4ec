package dev.isochrone.sql.session;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Database;
import dev.isochrone.sql.schema.Schema;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The database to which a session has connected. A name that no database has or had means the
 * default one. Not thread-safe.
 */
final class SessionDatabase {
  private final String name;
  private final Database database;

  /** The last schema in which the name still meant this database. */
  private @Nullable Schema checked;

  /** Throws if the session may not connect. */
  SessionDatabase(Schema all, String name) {
    this.name = name;
    this.database =
        all.database(name)
            .or(() -> all.database(Database.DEFAULT.name()))
            .filter(Database::exists)
            .orElseThrow(() -> Database.undefined(name));
    if (!database.state().allowsConnections()) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "database \"%s\" is not currently accepting connections", name);
    }
  }

  Database database() {
    return database;
  }

  /**
   * Throws if no database has the name with which the session connected, and the settings forbid
   * the fallback to the default database. The settings must include the stored ones.
   */
  void checkName(Settings settings) {
    if (isUnknown() && settings.get(Setting.UNKNOWN_DATABASE).equals("error")) {
      throw Database.undefined(name);
    }
  }

  private boolean isUnknown() {
    return !name.equals(database.name()) && !Database.BUILT_IN.contains(name);
  }

  /** A notice for a client that may have mistyped the name of a created database. */
  Optional<SqlException> notice(Schema all) {
    boolean isExpected =
        !isUnknown() || all.databases().stream().filter(Database::exists).count() == 1;
    return isExpected
        ? Optional.empty()
        : Optional.of(
            SqlState.SUCCESSFUL_COMPLETION.error(
                "database \"%s\" does not exist, so this session uses \"%s\"",
                name, database.name()));
  }

  /**
   * Returns this database's part of the cluster's schema. It ends the session if the name with
   * which it connected now means another database, after a {@code DROP DATABASE} or {@code CREATE
   * DATABASE}.
   */
  Schema partOf(Schema all) {
    if (!all.equals(checked)
        && all.database(name).orElse(Database.DEFAULT).oid() != database.oid()) {
      throw SqlState.ADMIN_SHUTDOWN.error(
          "terminating connection because database \"%s\" was %s",
          name, database.object().isPresent() ? "dropped" : "created");
    }
    checked = all;
    return all.in(database);
  }
}
