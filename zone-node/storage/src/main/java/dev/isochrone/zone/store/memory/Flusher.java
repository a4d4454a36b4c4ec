package dev.isochrone.zone.store.memory;

import com.google.common.collect.Iterables;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.server.Threads;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.Pace;
import dev.isochrone.zone.store.kv.RowUpdate;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.kv.StoreException.Problem;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.session.SessionChanges;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes frozen memtables to the engine, oldest first, one batch each, and then removes them from
 * the <b>view</b>. The view is the store's current memtables: the active one, which takes changes,
 * and the frozen ones, which wait for their flush. The flusher's thread calls {@link #flushNext},
 * and lets the engine merge its runs in between. A simulation starts no thread: the owner makes all
 * calls from one thread, and instead of waiting for a flush, a caller performs it.
 *
 * <p>Flushes and merges rest between small steps, so that they leave the processor to requests,
 * unless something waits for them.
 *
 * <p>The view changes only here and only under the lock: the apply thread replaces it when it
 * freezes a memtable ({@code rotate}) or installs other content ({@code suspend}, {@code resume}),
 * and {@link #flushNext} removes the flushed memtable. Reading it needs no lock.
 */
public final class Flusher {
  /** Whether the flusher still writes everything when it stops. */
  public enum StopMode {
    /** Stop when the queue is empty. */
    DRAINED,
    /**
     * Stop immediately. Queued memtables are not written; their entries are in the log and will be
     * replayed.
     */
    ABANDONED
  }

  /** Notified of each flush, on the flusher's thread; an exception stops the store. */
  public interface FlushListener {
    /** A memtable is about to be written to the engine. */
    void onFlushing();

    /** The engine has these changes, and readers still find them in the memtables. */
    void onWritten(Iterable<KvChange> changes);

    /**
     * The engine durably holds this metadata, and nothing else writes to it until this method
     * returns.
     */
    void onFlushed(PartitionMetadata metadata);

    /** Like {@link #onFlushed}, but only the engine's files may have changed. */
    void onMaintained(PartitionMetadata metadata);

    /** A flush has failed, and no other follows. */
    void onFailed(Throwable cause);
  }

  /** The longest total time for which a flush rests; see {@link Pace}. */
  private static final Duration DELAY_MAX = Duration.ofSeconds(2);

  /** The longest total time for which a merge rests. Several merges follow each flush. */
  private static final Duration MERGE_DELAY_MAX = Duration.ofMillis(250);

  /**
   * How often an idle engine is called, so that it can delete files whose readers have ended, and
   * report damage.
   */
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(1);

  /**
   * The listener is also notified after this many rounds without work, because readers and Xodus'
   * cleaner free files without telling the flusher.
   */
  private static final int IDLE_ROUNDS_PER_NOTICE = 10;

  /**
   * The pause between idle rounds once the engine expects no work. It only delays the daily scrub.
   */
  private static final Duration SETTLED_INTERVAL = Duration.ofMinutes(1);

  private final KvEngine engine;
  private final FlushListener listener;

  private volatile @Nullable Thread thread; // Null if the owner flushes.
  private volatile MemtableView view;
  private volatile PartitionMetadata flushedMetadata;
  private volatile @Nullable Throwable failure;
  private long idleRounds; // In a row. Only the thread uses it.

  /**
   * Whether a flush or the engine's own work is running. {@code suspend} waits until it is false.
   */
  @GuardedBy("this") private boolean writing;

  /**
   * Whether {@code hurry} was called, so that flushes don't rest until no frozen memtable is left.
   */
  @GuardedBy("this") private boolean isAwaited;

  @GuardedBy("this") private @Nullable StopMode stopMode;

  /**
   * Creates a flusher without a thread.
   *
   * @param metadata the engine's current metadata
   */
  public Flusher(KvEngine engine, PartitionMetadata metadata, FlushListener listener) {
    this.engine = engine;
    this.listener = listener;
    this.flushedMetadata = metadata;
    this.view = MemtableView.of(metadata);
  }

  /** Starts the thread, before any other call. Never interrupt it: it may be inside a sync. */
  public void startThread(String name) {
    Thread starting = Threads.daemon("flusher-" + name, this::flushUntilStopped);
    thread = starting;
    engine.onUnsettled(this::wake);
    starting.start();
  }

  private void flushUntilStopped() {
    while (isRunning()) {
      // In turns, or a stream of flushes would starve scrubs and conversions.
      boolean hasFlushed = flushNext();
      if (maintain() || hasFlushed) {
        idleRounds = 0;
      } else {
        awaitWork();
      }
    }
    // The flusher has stopped. Write the remaining memtables, unless they are abandoned or a flush
    // has failed.
    while (flushNext()) {}
  }

  /** Lets the engine do a piece of its own work; false if it has none. */
  private boolean maintain() {
    synchronized (this) {
      if (!isRunning() || view.isInstalling()) {
        return false;
      }
      writing = true;
    }
    try {
      // The work stops resting once the flusher stops, or a memtable waits for its flush.
      boolean hasMore =
          engine.maintain(
              new Pace(MERGE_DELAY_MAX, () -> !isRunning() || !view.frozen().isEmpty())::step);
      // Notify after real work, after every few idle rounds, and before each long pause.
      if (hasMore || ++idleRounds % IDLE_ROUNDS_PER_NOTICE == 0 || isSettled()) {
        listener.onMaintained(flushedMetadata);
      }
      finishWriting();
      return hasMore;
    } catch (Throwable e) { // As for a flush.
      fail(e);
      return false;
    }
  }

  /** The current memtables. Thread-safe. */
  public MemtableView view() {
    return view;
  }

  /** The metadata that the engine durably holds. Thread-safe. */
  public PartitionMetadata flushedMetadata() {
    return flushedMetadata;
  }

  /** Whether a flush has failed. No flush follows a failed one. Thread-safe. */
  public boolean hasFailed() {
    return failure != null;
  }

  /** Throws if a flush has failed. */
  public void requireNotFailed() {
    Throwable cause = failure;
    if (cause != null) {
      throw new StoreException(Problem.CLOSED, "an earlier flush failed", cause);
    }
  }

  /** Freezes the active memtable with this metadata and queues it. Called by the apply thread. */
  public synchronized void rotate(PartitionMetadata metadata, SessionChanges sessions) {
    requireNotFailed();
    view.active().freeze(metadata, sessions);
    view = view.rotated();
    notifyAll();
  }

  /**
   * Flushes all frozen memtables at full speed.
   *
   * @return completed on the flusher's thread, with the position that is then durable
   */
  public synchronized CompletableFuture<LogPosition> hurry() {
    List<Memtable> frozen = view.frozen();
    isAwaited = !frozen.isEmpty();
    return isAwaited
        ? frozen.get(frozen.size() - 1).flushed().copy()
        : CompletableFuture.completedFuture(flushedMetadata.applied());
  }

  /**
   * Waits while the memtables have this size or more and a flush can reduce it. Called by the apply
   * thread.
   */
  public void awaitBelow(long bytes) {
    if (view.bytes() >= bytes) {
      awaitWhile(() -> view.bytes() >= bytes && !view.frozen().isEmpty() && isRunning());
      requireNotFailed();
    }
  }

  /**
   * Drops all memtables, refuses readers, and waits until no flush is running. Called by the apply
   * thread.
   */
  public void suspend() {
    MemtableView dropped;
    synchronized (this) {
      dropped = view;
      view = view.suspended();
      awaitWhile(this::isWriting);
    }
    failPending(
        dropped,
        new StoreException(Problem.INSTALLING, "the content was replaced before it was flushed"));
    requireNotFailed();
  }

  /**
   * Continues after {@link #suspend}, with the metadata that the engine now holds. Called by the
   * apply thread.
   */
  public synchronized void resume(PartitionMetadata installed) {
    flushedMetadata = installed;
    view = view.resumed(installed);
    notifyAll();
  }

  /** Stops the flusher and waits for its thread, unless the caller is that thread. */
  public void stop(StopMode mode) {
    synchronized (this) {
      if (stopMode != StopMode.ABANDONED) {
        stopMode = mode;
      }
      notifyAll();
    }
    Thread running = thread;
    if (running == null) {
      while (flushNext()) {}
    } else if (running != Thread.currentThread()) {
      Uninterruptibles.joinUninterruptibly(running);
    }
    failPending(
        view,
        new StoreException(Problem.CLOSED, "the store was closed before the memtable was flushed"));
  }

  /**
   * Whether the long pause may follow: some rounds in a row had no work, and the engine expects
   * none.
   */
  private boolean isSettled() {
    return idleRounds >= IDLE_ROUNDS_PER_NOTICE && engine.isSettled();
  }

  private synchronized void wake() {
    notifyAll();
  }

  /** Waits a limited time for a memtable to flush. */
  private synchronized void awaitWork() {
    try {
      if (isRunning() && view.frozen().isEmpty()) {
        TimeUnit.NANOSECONDS.timedWait(
            this, (isSettled() ? SETTLED_INTERVAL : IDLE_INTERVAL).toNanos());
      }
    } catch (InterruptedException e) {
      // Only stop() ends the thread.
    }
  }

  /** Waits, also if interrupted. Without a thread, the caller flushes instead of waiting. */
  private synchronized void awaitWhile(BooleanSupplier condition) {
    boolean isInterrupted = false;
    while (condition.getAsBoolean()) {
      try {
        if (thread != null || !flushNext()) {
          wait();
        }
      } catch (InterruptedException e) {
        isInterrupted = true;
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized boolean isRunning() {
    return stopMode == null && failure == null;
  }

  private synchronized boolean isWriting() {
    return writing;
  }

  /** Flushes the oldest frozen memtable; false if there is none or the flusher has stopped. */
  public boolean flushNext() {
    Memtable frozen = nextToFlush();
    if (frozen == null) {
      return false;
    }
    try {
      listener.onFlushing();
      Pace pace = new Pace(DELAY_MAX, this::isUrgent);
      // First do the merges for which this batch would have to wait.
      while (engine.mergeOverdue(pace::step)) {
        listener.onMaintained(flushedMetadata);
      }
      KvBatch batch = FlushPlan.batch(flushedMetadata, frozen, engine);
      Iterable<RowUpdate> rows = frozen.rows().changedRows(pace::step);
      engine.write(batch, rows, FlushPlan.clearedTables(flushedMetadata, frozen), pace::step);
      listener.onWritten(Iterables.concat(RowUpdate.toChanges(rows), batch.changes()));
      // The order matters: the listener hears of the changes while readers still find them in the
      // memtable. `writing` stays true until `onFlushed` has returned, so that no install changes
      // the engine during that call.
      removeFlushed(frozen);
      frozen.flushed().complete(frozen.metadata().applied());
      listener.onFlushed(frozen.metadata());
      finishWriting();
      return true;
    } catch (Throwable e) { // The store can't continue without flushes, whatever the failure.
      fail(e);
      return false;
    }
  }

  /** Whether a caller or another memtable waits for the running flush. */
  private synchronized boolean isUrgent() {
    // The one frozen memtable is the one being written. With more, another one waits. With none,
    // the view is suspended, and an install waits.
    return thread == null || stopMode != null || isAwaited || view.frozen().size() != 1;
  }

  private synchronized @Nullable Memtable nextToFlush() {
    writing = hasWork();
    return writing ? view.frozen().get(0) : null;
  }

  @GuardedBy("this") private boolean hasWork() {
    return failure == null && stopMode != StopMode.ABANDONED && !view.frozen().isEmpty();
  }

  private synchronized void removeFlushed(Memtable frozen) {
    flushedMetadata = frozen.metadata();
    view = view.without(frozen);
    isAwaited &= !view.frozen().isEmpty();
    notifyAll();
  }

  private synchronized void finishWriting() {
    writing = false;
    notifyAll();
  }

  private void fail(Throwable cause) {
    MemtableView remaining;
    synchronized (this) {
      writing = false;
      failure = cause;
      remaining = view;
      notifyAll();
    }
    failPending(remaining, cause);
    listener.onFailed(cause);
  }

  /**
   * Fails the futures of memtables that will not be flushed. Called without the lock, because
   * completing a future may call back.
   */
  private static void failPending(MemtableView remaining, Throwable cause) {
    remaining.frozen().forEach(frozen -> frozen.flushed().completeExceptionally(cause));
  }
}
