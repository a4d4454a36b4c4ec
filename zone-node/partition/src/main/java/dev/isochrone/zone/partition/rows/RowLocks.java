package dev.isochrone.zone.partition.rows;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import java.time.Duration;

/** The locks of prepared transactions, as writes meet them. */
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
