package dev.isochrone.zone.sql;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.placement.RegionEntry;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Asks nodes whether their disks can take further rows. A commit of SQL with large patches asks
 * this for each region that may store them.
 */
public interface DiskRoom {
  /**
   * Completes with a refusal if a node of the region lacks the room for its share of these bytes,
   * and otherwise with nothing.
   *
   * @param bytes the disk space that the new rows need in the region
   */
  CompletableFuture<Optional<Refusal>> check(RegionEntry region, long bytes);
}
