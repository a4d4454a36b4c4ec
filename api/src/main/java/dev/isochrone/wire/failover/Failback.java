package dev.isochrone.wire.failover;

import dev.isochrone.model.table.TableName;
import java.util.List;

/**
 * What a failback does.
 *
 * @param tables those with rows that return
 * @param homeVersion the cluster's home version after the request
 */
public record Failback(List<TableName> tables, int homeVersion) {
  public Failback {
    tables = List.copyOf(tables);
  }
}
