package dev.isochrone.sql.store;

import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Reads and writes that take effect together. Reads see earlier writes of the transaction. */
public interface StoreTransaction {
  /**
   * How a transaction runs.
   *
   * @param isReadCommitted whether each statement has a snapshot of its own; otherwise all reads
   *     are validated
   * @param level that of reads; unless it is strong, the transaction can't write
   * @param isSingleStatement whether it ends after one statement, so it may use tables that are not
   *     transactional
   * @param isOneRead whether it only gets rows once, so it needs no snapshot
   */
  record Options(
      boolean isReadCommitted,
      ReadLevel level,
      WriteConcern concern,
      boolean isSingleStatement,
      boolean isOneRead) {}

  /** What protects a read against other writers. */
  enum Guard {
    /** Nothing beyond the isolation level. */
    NONE,
    /** Reads the present, and the commit fails if a row that was found is gone. Only for gets. */
    PRESENCE,
    /** The commit fails if the rows have changed, at any isolation level. */
    VALIDATE,
    /** Waits for the rows' locks, and reads their newest versions. Only for gets. */
    LOCK
  }

  record Row(Key key, Document document) {}

  /** Whether reads see the present. Only then is an index known to agree with its table. */
  default boolean isStrong() {
    return true;
  }

  /** Begins a statement. With READ COMMITTED, it gets a new snapshot. */
  void nextStatement();

  /** Reads any number of rows, and returns them in the order of the keys. */
  List<Optional<Document>> get(TableSpec table, List<Key> keys, Guard guard);

  /** Reads a range lazily, in no useful order. It is cheap only within a partition key. */
  Iterator<Row> scan(TableSpec table, ScanRange range, Guard guard);

  void put(TableSpec table, Row row);

  void delete(TableSpec table, Key key);

  void savepoint(String name);

  void rollBackTo(String savepoint);

  void release(String savepoint);

  /** False after a conflict or deadlock, which no savepoint undoes. */
  boolean isOpen();

  /** The round trips between regions so far. */
  int roundTrips();

  void commit();

  /** Does nothing if the transaction has ended. */
  void rollBack();
}
