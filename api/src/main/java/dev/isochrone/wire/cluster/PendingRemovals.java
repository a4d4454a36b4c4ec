package dev.isochrone.wire.cluster;

import dev.isochrone.model.Region;
import java.util.List;

/**
 * The removals of regions that have begun. They end together.
 *
 * @param waitsFor for people; empty without regions
 */
public record PendingRemovals(List<Region> regions, String waitsFor) {
  public PendingRemovals {
    regions = List.copyOf(regions);
  }
}
