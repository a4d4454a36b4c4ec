package dev.isochrone.zone.store;

import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** An engine whose writes the test can delay or fail. */
final class GatedEngine implements KvEngine {
  private static final int OPEN = 1 << 30;

  private final KvEngine engine;
  private final Semaphore permits = new Semaphore(OPEN);
  private final List<KvBatch> written = new ArrayList<>();

  /** For each call of {@link #maintain}, the number of batches before it. */
  final List<Integer> maintainedAfter = new CopyOnWriteArrayList<>();

  private volatile int reportedChanges;
  private volatile @Nullable RuntimeException failure;
  private volatile @Nullable Runnable beforeSnapshot;
  private volatile @Nullable Runnable afterSnapshot;

  GatedEngine(KvEngine engine) {
    this.engine = engine;
  }

  /** Blocks all writes from now on. */
  void block() {
    permits.drainPermits();
  }

  boolean hasWaitingWrite() {
    return permits.hasQueuedThreads();
  }

  /** Lets one blocked write proceed. */
  void releaseOne() {
    permits.release();
  }

  /** Unblocks all writes. */
  void unblock() {
    permits.drainPermits();
    permits.release(OPEN);
  }

  /** Lets each write report this many changes, as if its batch were that large. */
  void reportChanges(int count) {
    reportedChanges = count;
  }

  /** Makes all further writes fail without effect. */
  void fail() {
    failure = new StoreException(StoreException.Problem.IO, "failure injected by the test");
  }

  /**
   * Runs the action when the next reader asks for an engine snapshot, before the snapshot is taken.
   */
  void beforeNextSnapshot(Runnable action) {
    beforeSnapshot = action;
  }

  /** Runs the action after the next engine snapshot is taken, before it is read. */
  void afterNextSnapshot(Runnable action) {
    afterSnapshot = action;
  }

  synchronized List<KvBatch> written() {
    return List.copyOf(written);
  }

  @Override
  public KvSnapshot snapshot() {
    Runnable action = beforeSnapshot;
    beforeSnapshot = null;
    if (action != null) {
      action.run();
    }
    KvSnapshot snapshot = engine.snapshot();
    Runnable after = afterSnapshot;
    afterSnapshot = null;
    if (after != null) {
      after.run();
    }
    return snapshot;
  }

  @Override
  public void write(KvBatch batch) {
    permits.acquireUninterruptibly();
    RuntimeException injected = failure;
    if (injected != null) {
      throw injected;
    }
    engine.write(batch);
    synchronized (this) {
      written.add(batch);
    }
  }

  @Override
  public void write(KvBatch batch, Runnable afterChange) {
    for (int left = reportedChanges; left > 0; left--) {
      afterChange.run();
    }
    write(batch);
  }

  @Override
  public boolean maintain(Runnable step) {
    maintainedAfter.add(written().size());
    return false;
  }

  @Override
  public long storedBytes() {
    return engine.storedBytes();
  }

  @Override
  public void close() {
    engine.close();
  }
}
