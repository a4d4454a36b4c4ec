package dev.isochrone.model.table;

/**
 * What a table keeps through renames, truncations and loads.
 *
 * @param copy see {@link Ancestry}. A restored copy with subjects has its original's first id
 */
public record TableIdentity(int firstId, long copy) {
  /** Matches no table. */
  public static final TableIdentity UNKNOWN = new TableIdentity(0, 0);

  public static TableIdentity of(TableSpec table) {
    return new TableIdentity(table.firstId(), table.attributes().ancestry().copy());
  }

  public boolean matches(TableSpec table) {
    return equals(of(table));
  }
}
