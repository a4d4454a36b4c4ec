package dev.isochrone.sql.store;

import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.store.StoreTransaction.Write;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** The rows of one table, with the earlier writes of a transaction. */
public interface TableRows {
  /** Reads any number of rows, and returns them in the order of the keys. */
  List<Optional<Document>> get(List<Key> keys, Guard guard);

  /** Reads lazily. */
  Iterator<Row> scan(RowScan scan, Guard guard);

  /**
   * Locks rows, and returns them in the order of the keys. It may use a stronger mode.
   *
   * @param onLocked whether to wait for a row that another transaction holds. Without a wait, the
   * row is returned as skipped
   */
  List<LockedRow> lock(List<Key> keys, RowLockMode mode, LockWait onLocked);

  /**
   * Puts or deletes rows in this order. After an exception, some of the first writes may have taken
   * effect.
   */
  void write(List<Write> writes);

  /** Whether the running work of {@link StoreStatement#hideWrites} has written a row. */
  boolean isHidden(Key key);
}
