package dev.isochrone.sql.operator;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;

/**
 * A plan node that a join opens for each outer row, and that can fetch the partners of many outer
 * rows at once. A {@link ReadAhead} shows it these rows in batches.
 */
interface Prefetcher {
  int BATCH_ROWS_MAX = 1_000;

  /** How many outer rows it wants to see first; 0 for none. */
  int firstBatchRows(Execution run);

  /**
   * Prepares for one batch of outer rows.
   *
   * @param isLast whether no further batch follows
   * @return whether it wants to see the next batch, too
   */
  boolean prefetch(Node.Cursor outer, boolean isLast, Execution run);
}
