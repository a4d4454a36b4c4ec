package dev.isochrone.wire.failover;

import dev.isochrone.model.Region;
import java.util.Optional;

/**
 * An operator's request to give the rows of a region to other regions.
 *
 * @param heir the new home, in tables that allow it; empty: the nearest region with a copy
 * @param isIsolated the operator's statement that no client reaches the region. Required unless
 *     region leases are in force
 */
public record FailoverOrder(Region region, Optional<Region> heir, boolean isIsolated) {
  /** Fails a region over to its nearest regions. */
  public static FailoverOrder of(Region region) {
    return new FailoverOrder(region, Optional.empty(), /* isIsolated= */ false);
  }

  /** The same with this heir. */
  public FailoverOrder to(Region preferred) {
    return new FailoverOrder(region, Optional.of(preferred), isIsolated);
  }

  /** The same with the statement that no client reaches the region. */
  public FailoverOrder isolated() {
    return new FailoverOrder(region, heir, /* isIsolated= */ true);
  }
}
