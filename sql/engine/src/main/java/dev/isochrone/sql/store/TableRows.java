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

/**
 * The rows of one table as a transaction sees them, including its own earlier writes. The {@code
 * Guard} of a read says what protects it against other writers, such as a lock or a check at the
 * commit.
 */
public interface TableRows {
  /** Reads any number of rows, and returns them in the order of the keys. */
  List<Optional<Document>> get(List<Key> keys, Guard guard);

  /** Reads lazily. */
  Iterator<Row> scan(RowScan scan, Guard guard);

  /**
   * Locks rows, and returns them in the order of the keys. It may use a stronger mode.
   *
   * @param onLocked whether to wait for a row that another transaction holds. Without a wait, the
   *     row is returned as skipped
   */
  List<LockedRow> lock(List<Key> keys, RowLockMode mode, LockWait onLocked);

  /**
   * Puts or deletes rows in this order. After an exception, some of the first writes may have taken
   * effect.
   */
  void write(List<Write> writes);

  /**
   * Whether the work that {@link StoreStatement#hideWrites} is running has written this row. Such
   * work does not see its own writes, so that {@code INSERT INTO t SELECT * FROM t} does not read
   * its own rows.
   */
  boolean isHidden(Key key);
}
