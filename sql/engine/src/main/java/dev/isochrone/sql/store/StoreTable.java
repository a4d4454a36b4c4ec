package dev.isochrone.sql.store;

import dev.isochrone.model.key.Key;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.store.StoreTransaction.Write;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A table in a {@link StoreTransaction}: its rows, and what only the store can do with them. One
 * such thing is to run a <b>fragment</b>, a part of a query's plan, at the partitions that have the
 * rows.
 */
public interface StoreTable extends TableRows {
  /**
   * Looks for an entry of one of the table's unique indexes without a request to another node. The
   * entry may be outdated, so the caller must check that the row which it names has the value. If
   * so, the caller saves reading the entry from its leader.
   *
   * @param entries the table that stores the index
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

  /**
   * Notes that an update has changed the primary keys of rows. The commit marks the writes to the
   * former keys, so that the next transaction that locks such a key learns that the row has moved.
   */
  void onKeysChanged(List<Key> former);

  /**
   * Prepares the search for the children of rows that the transaction has locked and removed. A
   * child is a row that refers to one of them by a foreign key. The returned guard is an argument
   * for reads: reads with it find all children, and the commit fails if a further child has
   * arrived.
   *
   * @param hasOrphans the commit calls it if it can't rule out a further child. It searches again
   *     with the given guard, and returns whether it has found one
   */
  Guard searchChildren(List<Key> parents, TableSpec children, Predicate<Guard> hasOrphans);

  /** Lets the commit fail if the table's definition changes, as a write or a lock does. */
  default void dependOnDefinition() {}

  /** The last write of each row, for a {@link StagedCommit}. */
  List<Write> written();
}
