package dev.isochrone.zone.partition.retention;

import dev.isochrone.zone.store.record.PartitionIdentity;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Asks the other regions which changes they have received and may still send. A partition's leader
 * needs that before it removes tombstones, which must stay while any region needs them.
 */
@FunctionalInterface
public interface Survey {
  /**
   * Returns the progress of all partitions of other regions that share slots with this one, always
   * in the same order; empty if one of them does not answer. Never blocks or fails.
   */
  CompletableFuture<Optional<List<PartitionProgress>>> ask(PartitionIdentity partition);
}
