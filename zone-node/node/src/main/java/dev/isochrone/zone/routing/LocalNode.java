package dev.isochrone.zone.routing;

import dev.isochrone.model.NodeId;
import dev.isochrone.placement.RegionEntry;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * This node and its region.
 *
 * @param currentRegion the region as the node knows it now
 * @param fence refuses writes and strong reads of rows that a failover may have taken from the
 *     region
 * @param sealer encrypts the rows of subjects before they reach a log, and decrypts them for
 *     readers
 */
public record LocalNode(
    NodeId node,
    Supplier<RegionEntry> currentRegion,
    HomeFence fence,
    RowSealer sealer,
    IntSupplier formatLevel) {
  /** The region as the node knows it now. Its origin never changes. */
  public RegionEntry region() {
    return currentRegion.get();
  }
}
