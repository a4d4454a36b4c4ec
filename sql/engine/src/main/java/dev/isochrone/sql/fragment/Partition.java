package dev.isochrone.sql.fragment;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** The rows that one run of a fragment reads, all at one moment. */
public interface Partition {
  /** An encoded key tuple and document. */
  record Row(Bytes key, Bytes document) {}

  /** The next row of the scan; null at its end, or when the run has had its time. */
  @Nullable Row next();

  /** The rows of a colocated table whose keys begin with the partition key of the last row. */
  Iterator<Row> find(int tableId, Key prefix);

  /** Throws if the caller no longer waits. It is cheap. */
  void checkCancelled();
}
