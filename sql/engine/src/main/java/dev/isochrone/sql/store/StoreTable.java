package dev.isochrone.sql.store;

import dev.isochrone.model.key.Key;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.store.StoreTransaction.Write;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** A table in a {@link StoreTransaction}: its rows, and what only the store can do with them. */
public interface StoreTable extends TableRows {
  /**
   * Looks for an entry of one of the table's unique indexes without a request to another node. The
   * entry may be outdated.
   */
  Optional<Row> guessEntry(TableSpec entries, Key key);

  /** Whether the partitions have the table's rows as the transaction sees them. */
  boolean canCompute();

  /** Runs a fragment over its rows. It needs {@link #canCompute} for all tables of the fragment. */
  Computation.Pages compute(Computation computation);

  /**
   * Whether the transaction can release single row locks of this table. If it can, locking in the
   * mode {@code NONE} also takes no lock.
   */
  boolean canUnlock();

  /**
   * Gives back the statement's last lock of each of these rows, unless the transaction has written
   * it. It needs {@link #canUnlock}.
   */
  void unlock(List<Key> keys);

  /** Locks rows of a transactional table. Returns the keys whose newest version is no erasure. */
  List<Key> lockUnerased(List<Key> keys);

  /** Notes that an update has given rows other keys than these. */
  void onKeysChanged(List<Key> former);

  /**
   * Prepares the search for the children of rows that the transaction has locked and removed. Reads
   * with the returned guard find all children, and the commit fails if a further child has arrived.
   *
   * @param hasOrphans the commit calls it if it can't rule out a further child. It searches again
   * with the given guard, and returns whether it has found one
   */
  Guard searchChildren(List<Key> parents, TableSpec children, Predicate<Guard> hasOrphans);

  /** Lets the commit fail if the table's definition changes, as a write or a lock does. */
  default void dependOnDefinition() {}

  /** The last write of each row, for a {@link StagedCommit}. */
  List<Write> written();
}
