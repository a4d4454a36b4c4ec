package dev.isochrone.model.backup;

import dev.isochrone.model.SharedMap;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;

/**
 * The part of the global directory that grows with a schema: its tables, and the record of their
 * last changes. A backup learns from that record which tables were created, changed or dropped
 * between two of its rounds.
 *
 * @param version that of the global directory
 * @param history the last changes of the tables' definitions, not of their rows
 */
public record TableSet(long version, SharedMap<TableName, TableSpec> byName, TableHistory history) {
  public static final TableSet NONE = new TableSet(0, SharedMap.empty(), TableHistory.NONE);
}
