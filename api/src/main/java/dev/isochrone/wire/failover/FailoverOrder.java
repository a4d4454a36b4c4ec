package dev.isochrone.wire.failover;

import dev.isochrone.model.Region;
import dev.isochrone.model.table.TableName;
import java.util.Map;
import java.util.Optional;

/**
 * An operator's request to give the rows of a region to other regions.
 *
 * @param heir the new home, in tables that allow it; empty: the nearest region with a copy
 * @param isIsolated the operator's statement that no client reaches the region. Required unless
 *     region leases are in force
 * @param previewedHeirs if present, the order is refused unless each table gets this heir; a table
 *     without an entry must get none
 */
public record FailoverOrder(
    Region region,
    Optional<Region> heir,
    boolean isIsolated,
    Optional<Map<TableName, Region>> previewedHeirs) {
  public FailoverOrder {
    previewedHeirs = previewedHeirs.map(Map::copyOf);
  }

  /** An order that follows no preview. */
  public FailoverOrder(Region region, Optional<Region> heir, boolean isIsolated) {
    this(region, heir, isIsolated, Optional.empty());
  }

  /** Fails a region over to its nearest regions. */
  public static FailoverOrder of(Region region) {
    return new FailoverOrder(region, Optional.empty(), /* isIsolated= */ false);
  }

  /** The same with this heir. */
  public FailoverOrder to(Region preferred) {
    return new FailoverOrder(region, Optional.of(preferred), isIsolated, previewedHeirs);
  }

  /** The same with the statement that no client reaches the region. */
  public FailoverOrder isolated() {
    return new FailoverOrder(region, heir, /* isIsolated= */ true, previewedHeirs);
  }

  /** The same for these heirs only, because a preview counts what they lack. */
  public FailoverOrder expecting(Map<TableName, Region> heirs) {
    return new FailoverOrder(region, heir, isIsolated, Optional.of(heirs));
  }
}
