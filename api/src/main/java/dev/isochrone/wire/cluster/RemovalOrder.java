package dev.isochrone.wire.cluster;

import dev.isochrone.model.Region;
import java.util.Optional;

/**
 * An operator's request to remove a region.
 *
 * @param heir the new home of its rows, in tables that allow it; empty: the nearest region
 * @param isLost whether its writes that no other region has are given up
 */
public record RemovalOrder(Region region, Optional<Region> heir, boolean isLost) {
  /** Removes a running region, without losing a write. */
  public static RemovalOrder remove(Region region) {
    return new RemovalOrder(region, Optional.empty(), /* isLost= */ false);
  }

  /** Removes a region that is lost for good. */
  public static RemovalOrder forget(Region region) {
    return new RemovalOrder(region, Optional.empty(), /* isLost= */ true);
  }

  /** The same with this heir. */
  public RemovalOrder to(Region preferred) {
    return new RemovalOrder(region, Optional.of(preferred), isLost);
  }
}
