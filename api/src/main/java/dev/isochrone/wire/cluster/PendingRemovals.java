package dev.isochrone.wire.cluster;

import dev.isochrone.model.Region;
import java.util.List;

/**
 * The regions whose removal from the cluster has begun, but not ended. These removals end together.
 *
 * @param waitsFor what the removals still wait for, as a text for people; empty if there are no
 *     regions
 */
public record PendingRemovals(List<Region> regions, String waitsFor) {
  public PendingRemovals {
    regions = List.copyOf(regions);
  }
}
