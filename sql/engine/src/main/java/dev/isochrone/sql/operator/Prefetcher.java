package dev.isochrone.sql.operator;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;

/**
 * A node of a plan that a join opens for each outer row, and that can fetch the matching rows (the
 * <b>partners</b>) of many outer rows at once. That turns many small requests into few. A {@link
 * ReadAhead} shows it the outer rows in batches, before the join opens it for them.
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
