package dev.isochrone.sql.catalog;

import com.google.common.collect.ImmutableMap;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.Database;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.type.Collation;
import dev.isochrone.sql.type.SqlArray;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The rows about databases, schemas, roles and settings. Objects have no owners, so the catalog
 * names one role as the owner of all. The only other role that it lists is the session's user.
 */
final class DatabaseRows {
  private static final String OWNER = QualifiedName.DATABASE;
  private static final long OWNER_OID = 10;
  private static final long USER_OID = SqlObject.FIRST_OID - 1;

  private DatabaseRows() {}

  static void databases(Visible visible, Rows rows) {
    for (Database database : visible.schema().databases()) {
      if (database.exists()) {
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
            .set("datistemplate", database.state().isTemplate())
            .set("datallowconn", database.state().allowsConnections());
      }
    }
  }

  /** Custom settings can be secrets, so a session sees only those of its own database. */
  static void loginSettings(Visible visible, Rows rows) {
    Database database = visible.schema().database();
    List<String> settings =
        database.state().settings().entrySet().stream()
            .map(each -> each.getKey() + "=" + each.getValue())
            .toList();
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

  /** The names of the roles, by OID. */
  static Map<Long, String> roles(Context context) {
    return context.user().equals(OWNER)
        ? ImmutableMap.of(OWNER_OID, OWNER)
        : ImmutableMap.of(OWNER_OID, OWNER, USER_OID, context.user());
  }

  static void roles(Visible visible, Rows rows) {
    String user = visible.context().user();
    roles(visible.context())
        .forEach(
            (oid, name) ->
                rows.add()
                    .set("oid", oid)
                    .set("rolname", name)
                    .set("rolcanlogin", name.equals(user)));
  }

  static void users(Visible visible, Rows rows) {
    String user = visible.context().user();
    rows.add().set("usename", user).set("usesysid", user.equals(OWNER) ? OWNER_OID : USER_OID);
  }

  static void settings(Visible visible, Rows rows) {
    visible
        .context()
        .settings()
        .forEach((name, value) -> rows.add().set("name", name).set("setting", value));
  }
}
