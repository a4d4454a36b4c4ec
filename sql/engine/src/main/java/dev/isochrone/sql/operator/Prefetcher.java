package dev.isochrone.sql.operator;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;

/** A node that is opened for each outer row, and can fetch the partners of many at once. */
interface Prefetcher {
  int BATCH_ROWS_MAX = 1_000;

  /** How many outer rows it wants to see first; 0 for none. */
  int firstBatchRows(Execution run);

  /**
   * Prepares for the outer rows of a cursor.
   *
   * @param isLast whether no others follow
   * @return whether it wants to see those, too
   */
  boolean prefetch(Node.Cursor outer, boolean isLast, Execution run);
}
