package dev.isochrone.region.votes;

import dev.isochrone.model.Region;
import dev.isochrone.model.table.TableName;
import java.util.Optional;
import java.util.Set;

/**
 * An operator's order to restore one of the controllers' directories, the global one or that of a
 * region, because a majority of its voters is lost for good.
 *
 * @param region empty for the global directory
 * @param without names of the nodes and regions that are lost for good
 * @param drop tables that are lost with these regions
 */
public record RestoreOrder(
    String clusterName,
    Optional<Region> region,
    Set<String> without,
    Set<TableName> drop,
    boolean isDryRun) {
  public RestoreOrder {
    without = Set.copyOf(without);
    drop = Set.copyOf(drop);
  }
}
