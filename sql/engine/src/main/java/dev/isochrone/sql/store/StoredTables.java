package dev.isochrone.sql.store;

import dev.isochrone.model.SharedMap;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableSpec;
import java.util.Collection;
import java.util.List;

/**
 * All tables at one moment, as the SQL engine gets them from its store, without dropped ones and
 * the hidden tables of loads.
 *
 * @param version grows with each change. It is -1 for tables that include a session's temporary
 *     tables or uncommitted DDL
 * @param all should be the values of a {@link SharedMap}, whose versions share their unchanged
 *     parts. With any other list, each change costs a pass over all tables
 * @param border tells which rows belong to this node's residency domain
 */
public record StoredTables(long version, List<TableSpec> all, Border border) {
  public StoredTables(long version, List<TableSpec> all) {
    this(version, all, Border.NONE);
  }

  public SharedMap<Integer, TableSpec> byId() {
    return new SqlTables(all).byId();
  }

  public List<TableSpec> withIds(Collection<Integer> ids) {
    return new SqlTables(all).inUse(ids);
  }

  /**
   * Returns a copy with some tables added, replaced or dropped. It shares the unchanged tables with
   * this object.
   */
  public StoredTables with(
      long otherVersion, Collection<TableSpec> puts, Collection<Integer> droppedIds) {
    SharedMap<Integer, TableSpec> tables = byId();
    for (int id : droppedIds) {
      tables = tables.without(id);
    }
    for (TableSpec table : puts) {
      tables = table.equals(tables.get(table.id())) ? tables : tables.with(table.id(), table);
    }
    return new StoredTables(otherVersion, tables.values(), border);
  }
}
