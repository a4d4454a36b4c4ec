package dev.isochrone.zone.store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/**
 * A queue with the changes of one table's rows, for a reader that derives state from them outside
 * the apply thread, such as an index. The apply thread never waits for the reader. Instead the
 * queue closes when its memory runs out, and the reader must start again. The queue also closes
 * when the store replaces its content or drops slots. Thread-safe.
 */
public final class RowChanges implements AutoCloseable {
  private static final int OVERHEAD_BYTES = 250;

  /**
   * A change by the log entry with this number. The row may be {@linkplain StoredRow#isRemoved
   * removed}.
   */
  public record Change(long entry, StoredKey key, Optional<StoredRow> before, StoredRow after) {
    private int bytes() {
      return OVERHEAD_BYTES
          + key.bytes().length()
          + before.map(row -> row.record().length()).orElse(0)
          + after.record().length();
    }
  }

  private final int tableId;
  private final Semaphore freeBytes;
  private final Consumer<RowChanges> onClose;

  @GuardedBy("this") private final Queue<Change> queue = new ArrayDeque<>();

  @GuardedBy("this") private boolean isClosed;

  RowChanges(int tableId, Semaphore freeBytes, Consumer<RowChanges> onClose) {
    this.tableId = tableId;
    this.freeBytes = freeBytes;
    this.onClose = onClose;
  }

  int tableId() {
    return tableId;
  }

  synchronized void add(Change change) {
    if (!isClosed && freeBytes.tryAcquire(change.bytes())) {
      queue.add(change);
    } else {
      close();
    }
  }

  /** Whether nothing has happened since the last change was taken. */
  public synchronized boolean isIdle() {
    return queue.isEmpty() && !isClosed;
  }

  /** Takes the changes that a snapshot contains, oldest first. Empty once the queue has closed. */
  public synchronized Optional<List<Change>> takeUpTo(StoreSnapshot snapshot) {
    return isClosed ? Optional.empty() : Optional.of(take(snapshot.entryNumber()));
  }

  private synchronized List<Change> take(long lastEntry) {
    List<Change> taken = new ArrayList<>();
    while (!queue.isEmpty() && queue.element().entry() <= lastEntry) {
      freeBytes.release(queue.element().bytes());
      taken.add(queue.remove());
    }
    return taken;
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    var _ = take(Long.MAX_VALUE);
    onClose.accept(this);
  }
}
