package dev.isochrone.wire.failover;

import dev.isochrone.model.table.TableName;
import java.util.List;

/**
 * The result of a failback, which returns rows from their heirs to the region that had failed. A
 * dry run has the same result, but changes nothing.
 *
 * @param tables the tables with rows that return
 * @param homeVersion the cluster's home version after the request
 */
public record Failback(List<TableName> tables, int homeVersion) {
  public Failback {
    tables = List.copyOf(tables);
  }
}
