package dev.isochrone.zone.partition.rows;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import java.time.Duration;

/**
 * Tells whether a write must wait for a prepared transaction. Between the two phases of its commit,
 * such a transaction holds locks in the partition. A write that meets one is refused with {@code
 * LOCKED}, and can be repeated shortly afterwards.
 */
@FunctionalInterface
public interface RowLocks {
  Refusal LOCKED =
      Refusal.later(
          RefusalCode.LOCKED,
          "a transaction that is committing has locked the row",
          Duration.ofMillis(5));

  /** Whether a lock keeps the mutation from being applied now. */
  boolean blocks(Mutation mutation);
}
