package dev.isochrone.sql.fragment;

import dev.isochrone.model.key.Key;
import dev.isochrone.sql.schema.RowBytes;
import java.util.Iterator;
import java.util.List;

/**
 * The rows of a partition, as one run of a <b>fragment</b> reads them, all at one moment. A
 * fragment is the part of a query's plan that runs at the partitions. A run has a limited time, so
 * it may end before the scan does.
 */
public interface Partition {
  /** The next rows of the scan; none at its end, or when the run has had its time. */
  List<RowBytes> next(int rowsMax);

  /** Whether the run has had its time. It is cheap. */
  default boolean isLate() {
    return false;
  }

  /**
   * The rows under a key prefix in a <b>colocated</b> table, whose rows are stored together with
   * the scanned rows. The prefix has the partition key of the scanned row.
   */
  Iterator<RowBytes> find(RowBytes scanned, int tableId, Key prefix);

  /** Throws if the caller no longer waits. It is cheap. */
  void checkCancelled();
}
