package dev.isochrone.region.votes;

import dev.isochrone.model.Region;
import java.util.Optional;
import java.util.Set;

/**
 * An operator's statement that the majority of a directory is lost for good.
 *
 * @param region empty for the global directory
 * @param without names of the nodes and regions whose copies are given up
 */
public record RestoreOrder(
    String clusterName, Optional<Region> region, Set<String> without, boolean isDryRun) {
  public RestoreOrder {
    without = Set.copyOf(without);
  }
}
