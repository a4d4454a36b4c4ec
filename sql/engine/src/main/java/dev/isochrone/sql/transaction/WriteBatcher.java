package dev.isochrone.sql.transaction;

import dev.isochrone.model.key.Key;
import dev.isochrone.sql.store.StoreTransaction;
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

  private final UsedTable table;
  private final List<Write> waiting = new ArrayList<>();
  private long bytes;

  public WriteBatcher(UsedTable table) {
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
      table.write(List.copyOf(waiting));
      waiting.clear();
      bytes = 0;
    }
  }
}
