package dev.isochrone.sql.catalog;

import dev.isochrone.sql.schema.Database;
import dev.isochrone.sql.type.Collation;
import dev.isochrone.sql.type.SqlArray;
import java.util.List;
import java.util.Optional;

/**
 * Computes the rows of the system tables about databases and schemas: {@code pg_database}, {@code
 * pg_db_role_setting} and {@code pg_namespace}.
 */
final class DatabaseRows {

  private DatabaseRows() {}

  static void databases(Visible visible, Rows rows) {
    for (Database database : visible.schema().databases()) {
      if (database.exists()) {
        // During an upgrade the context has no collation, and all text is C.
        Collation collation =
            visible
                .context()
                .collation()
                .map(any -> visible.schema().in(database).collation())
                .orElse(Collation.C);
        rows.add()
            .set("oid", database.oid())
            .set("datname", database.name())
            .set("datlocprovider", collation.isIcu() ? 'i' : 'c')
            .set("datcollate", collation.libcLocale())
            .set("datctype", collation.libcLocale())
            .set("daticulocale", Optional.of(collation.locale()).filter(any -> collation.isIcu()))
            .set("datcollversion", collation.version())
            .set("datconnlimit", RoleRows.connectionLimitIn(database.state().settings()))
            .set("datistemplate", database.state().isTemplate())
            .set("datallowconn", database.state().allowsConnections());
      }
    }
  }

  /** Custom settings can be secrets, so a session sees only those of its own database. */
  static void loginSettings(Visible visible, Rows rows) {
    RoleRows.settings(visible, rows);
    Database database = visible.schema().database();
    List<String> settings = RoleRows.print(database.state().settings()).orElse(List.of());
    if (!settings.isEmpty()) {
      rows.add()
          .set("setdatabase", database.oid())
          .set("setrole", 0)
          .set("setconfig", SqlArray.of(settings));
    }
  }

  static void namespaces(Visible visible, Rows rows) {
    visible.namespaces().forEach((name, oid) -> rows.add().set("oid", oid).set("nspname", name));
  }
}
