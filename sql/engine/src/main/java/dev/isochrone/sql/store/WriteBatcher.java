package dev.isochrone.sql.store;

import dev.isochrone.model.key.Key;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.store.StoreTransaction.Write;
import java.util.ArrayList;
import java.util.List;

/**
 * Passes the writes of one table to a transaction in batches, so that its checks of the table run
 * once for many rows. Reads see a write only after {@link #flush}.
 */
public final class WriteBatcher {
  /** Small, because no limit of memory counts the writes that wait here. */
  private static final int BYTES_MAX = 32 << 10;

  private final StoreTransaction transaction;
  private final TableSpec table;
  private final List<Write> waiting = new ArrayList<>();
  private long bytes;

  public WriteBatcher(StoreTransaction transaction, TableSpec table) {
    this.transaction = transaction;
    this.table = table;
  }

  public void put(StoreTransaction.Row row) {
    add(Write.put(row));
  }

  public void delete(Key key) {
    add(Write.delete(key));
  }

  private void add(Write write) {
    waiting.add(write);
    bytes += write.estimateBytes();
    if (bytes >= BYTES_MAX) {
      flush();
    }
  }

  public void flush() {
    if (!waiting.isEmpty()) {
      transaction.write(table, List.copyOf(waiting));
      waiting.clear();
      bytes = 0;
    }
  }
}
