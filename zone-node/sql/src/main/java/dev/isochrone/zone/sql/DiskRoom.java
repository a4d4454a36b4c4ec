package dev.isochrone.zone.sql;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.placement.RegionEntry;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Asks nodes whether their disks can take further rows. */
public interface DiskRoom {
  /** Completes with a refusal if a node lacks the room for its share of a region's new bytes. */
  CompletableFuture<Optional<Refusal>> check(RegionEntry region, long bytes);
}
