package dev.isochrone.sql.schema;

import com.google.common.collect.ImmutableSet;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.ObjectDefinition.DatabaseState;
import dev.isochrone.sql.syntax.QualifiedName;
import java.util.Map;
import java.util.Optional;

/**
 * A database of SQL: the stored namespaces that begin with a prefix, such as {@code shop__}. So
 * grants, gRPC and backups need no third part in a table's name. The default database has all other
 * namespaces, and its prefix is empty.
 *
 * @param object empty for the default database
 */
public record Database(
    int oid, String name, String prefix, DatabaseState state, Optional<SqlObject> object) {
  public static final Database DEFAULT =
      new Database(
          5,
          QualifiedName.DATABASE,
          "",
          new DatabaseState(
              /* isDropped= */ false,
              /* isTemplate= */ false,
              /* allowsConnections= */ true,
              Map.of()),
          Optional.empty());

  /** Clients expect these names in every cluster. All of them mean the default database. */
  public static final ImmutableSet<String> BUILT_IN =
      ImmutableSet.of(QualifiedName.DATABASE, "postgres", "template0", "template1");

  /** The stored setting that gives all tables of a database their option {@code survive}. */
  public static final String SURVIVE = "isochrone.survive";

  static Database of(SqlObject object) {
    String prefix = StoredNames.prefixIn(object.spec().name().namespace());
    DatabaseState state = (DatabaseState) object.definition().body();
    return prefix.isEmpty()
        ? new Database(DEFAULT.oid, DEFAULT.name, prefix, state, Optional.empty())
        : new Database(
            object.oid(), object.definition().name(), prefix, state, Optional.of(object));
  }

  public static SqlException undefined(String name) {
    return SqlState.INVALID_CATALOG_NAME.error("database \"%s\" does not exist", name);
  }

  public boolean survivesRegion() {
    return "region".equals(state.settings().get(SURVIVE));
  }

  /**
   * A note for the user if a restored table survives less than its database demands. Such a table
   * is from a time before the database had its setting.
   */
  public Optional<String> noteWeaker(SqlObject table) {
    return survivesRegion()
            && table.definition().body() instanceof TableDefinition
            && !table.spec().attributes().survivesRegion()
        ? Optional.of(
            table.name() + " has survive = 'zone', unlike its database; ALTER TABLE sets it")
        : Optional.empty();
  }

  public boolean exists() {
    return !state.isDropped();
  }
}
