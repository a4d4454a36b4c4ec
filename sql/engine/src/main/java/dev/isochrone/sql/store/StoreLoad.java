package dev.isochrone.sql.store;

import dev.isochrone.model.key.Key;
import java.util.List;
import java.util.Optional;

/**
 * The new rows of some tables, in any number. They replace the old ones at the commit; closing
 * before that discards them.
 */
public interface StoreLoad extends AutoCloseable {
  /**
   * Adds rows to the successor of a table.
   *
   * @return a key that the load has already; the load must then be closed
   */
  Optional<Key> insert(int tableId, List<StoreTransaction.Row> rows);

  /** Whether the load has rows with these keys. */
  List<Boolean> has(int tableId, List<Key> keys);

  void commit();

  @Override
  void close();
}
