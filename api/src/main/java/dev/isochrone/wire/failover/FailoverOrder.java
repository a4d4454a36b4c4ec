package dev.isochrone.wire.failover;

import dev.isochrone.model.Region;
import dev.isochrone.model.table.TableName;
import java.util.Map;
import java.util.Optional;

/**
 * An operator's request for a failover, which gives the rows of a region to other regions.
 *
 * @param heir the new home, in tables that allow it; empty: the nearest region with a copy
 * @param isIsolated the operator's statement that no client reaches the region. Required unless
 *     region leases are in force
 * @param previewedHeirs if present, the order is refused unless each table gets this heir; a table
 *     without an entry must get none
 * @param keepsAll normally the heirs undo the region's writes after the cut, so that no transaction
 *     is torn. If true, they undo nothing, and so may keep parts of transactions. If an earlier
 *     failover is still undoing writes, that ends too
 */
public record FailoverOrder(
    Region region,
    Optional<Region> heir,
    boolean isIsolated,
    Optional<Map<TableName, Region>> previewedHeirs,
    boolean keepsAll) {
  public FailoverOrder {
    previewedHeirs = previewedHeirs.map(Map::copyOf);
  }

  /**
   * An order whose heirs revert incomplete transactions, so that a transaction is lost whole or not
   * at all.
   */
  public FailoverOrder(
      Region region,
      Optional<Region> heir,
      boolean isIsolated,
      Optional<Map<TableName, Region>> previewedHeirs) {
    this(region, heir, isIsolated, previewedHeirs, /* keepsAll= */ false);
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
    return new FailoverOrder(region, Optional.of(preferred), isIsolated, previewedHeirs, keepsAll);
  }

  /** The same with the statement that no client reaches the region. */
  public FailoverOrder isolated() {
    return new FailoverOrder(region, heir, /* isIsolated= */ true, previewedHeirs, keepsAll);
  }

  /** The same, but the heirs keep all that they have, also parts of transactions. */
  public FailoverOrder keepingAll() {
    return new FailoverOrder(region, heir, isIsolated, previewedHeirs, /* keepsAll= */ true);
  }

  /**
   * A copy that is refused unless the tables get exactly these heirs. A preview counts the writes
   * that certain heirs lack, so it holds only for them.
   */
  public FailoverOrder expecting(Map<TableName, Region> heirs) {
    return new FailoverOrder(region, heir, isIsolated, Optional.of(heirs), keepsAll);
  }
}
