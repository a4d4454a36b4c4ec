package dev.isochrone.sql.schema;

import dev.isochrone.model.key.Key;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A tenant: a row that has a home of its own, and a primary key of one column other than the home
 * column. Such a row can follow its users: the cluster moves it to the region that uses it,
 * together with its descendants. To find that region, the cluster counts from where the tenant and
 * its child rows are written.
 *
 * @param key the row's stored key, which has the name of its home and then its id
 */
public record Tenant(Table table, Key key) {
  /**
   * The tenant for which a write of this row counts: the row itself, or else the parent that gives
   * it its home. Empty unless that tenant follows its users.
   */
  public static Optional<Tenant> ofFollowing(Schema schema, Table table, @Nullable Object[] row) {
    if (table.parentPosition().isEmpty()) {
      return followsUsers(table)
          ? Optional.of(new Tenant(table, RowCodec.keyOf(row)))
          : Optional.empty();
    }
    Object id = row[table.parentPosition().getAsInt()];
    return id == null
        ? Optional.empty()
        : Reference.ofHomes(schema, table)
            .filter(key ->
                followsUsers(key.parent())
                    && key.parentColumns().equals(key.parent().primary().columns()))
            .map(key -> of(key.parent(), HomeKeys.homeOf(row), id));
  }

  /** Whether the rows of a table are tenants, and the cluster observes from where they are used. */
  public static boolean followsUsers(Table table) {
    return table.spec().placement().followUsers().isObserved()
        && table.isByRow()
        && table.parentPosition().isEmpty()
        && !table.codec().hasHiddenKey()
        && table.primary().columns().size() == 1
        && idPosition(table) != table.homePosition();
  }

  private static Tenant of(Table table, String home, Object id) {
    @Nullable Object[] row = new Object[table.columns().size()];
    row[table.homePosition()] = home;
    row[idPosition(table)] = id;
    return new Tenant(
        table,
        RowCodec.keyOf(
            table
                .codec()
                .withKey(
                    row,
                    () -> {
                      throw new AssertionError("a hidden key");
                    })));
  }

  private static int idPosition(Table table) {
    return table.primary().columns().get(0);
  }

  public SqlColumn idColumn() {
    return table.columns().get(idPosition(table));
  }

  public @Nullable Object id() {
    return StoredValues.decode(idColumn().type(), KeyValues.last(key).toValue());
  }
}
