package dev.isochrone.model.table;

/**
 * Identifies a table through renames, truncations and loads, which change its name or its id.
 *
 * @param firstId the id that the table had before its first load or restore
 * @param copy tells restored copies of one table apart; see {@link Ancestry}. It is needed because
 *     a restored copy with subjects has its original's first id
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
