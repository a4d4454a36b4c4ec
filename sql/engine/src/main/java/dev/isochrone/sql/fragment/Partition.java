package dev.isochrone.sql.fragment;

import dev.isochrone.model.key.Key;
import dev.isochrone.sql.schema.RowBytes;
import java.util.Iterator;
import java.util.List;

/** The rows that one run of a fragment reads, all at one moment. */
public interface Partition {
  /** The next rows of the scan; none at its end, or when the run has had its time. */
  List<RowBytes> next(int rowsMax);

  /** Whether the run has had its time. It is cheap. */
  default boolean isLate() {
    return false;
  }

  /** The rows of a colocated table under a prefix, which has the partition key of a scanned row. */
  Iterator<RowBytes> find(RowBytes scanned, int tableId, Key prefix);

  /** Throws if the caller no longer waits. It is cheap. */
  void checkCancelled();
}
