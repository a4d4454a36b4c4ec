package dev.isochrone.model.backup;

import dev.isochrone.model.SharedMap;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;

/**
 * The tables of a directory with their history: the part that grows with a schema.
 *
 * @param version that of the global directory
 */
public record TableSet(long version, SharedMap<TableName, TableSpec> byName, TableHistory history) {
  public static final TableSet NONE = new TableSet(0, SharedMap.empty(), TableHistory.NONE);
}
