package dev.isochrone.zone.store.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.kv.StoreException.Problem;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Tracks the log entries at which snapshots read, and which old versions memtables must keep for
 * them.
 *
 * <p>The apply thread numbers its entries from 1. A snapshot at entry {@code c} sees the changes of
 * all entries up to {@code c}. When an entry replaces a version in the active memtable, the old
 * version is dropped unless a snapshot can read it. The entry checks that once, when it begins. No
 * snapshot misses a version, because:
 *
 * <ol>
 *   <li>An entry {@code k} first writes {@code begun = k} and then reads {@code keptUpTo}. A
 *       snapshot first sets {@code keptUpTo} to "all" and then reads {@code begun} as {@code b}.
 *       Both fields are volatile, so these four steps have one order: either the entry reads "all",
 *       or the snapshot reads {@code b >= k}. Hence every entry above {@code b} keeps what it
 *       replaces.
 *   <li>The snapshot waits until entry {@code b} has ended and reads at the last entry {@code c}
 *       that has ended, so {@code c >= b}. Only entries above {@code c} can hide versions from it.
 *       They are also above {@code b}, so they keep the version that they replace of each row.
 *   <li>From then on {@code keptUpTo} is the newest entry with an open snapshot, thus at least
 *       {@code c}, or "all" while another snapshot is being taken. When an entry above {@code c}
 *       replaces a version, that version is either the one that {@code c} sees, or a newer one with
 *       the former behind it. The first is kept, because its number is at most {@code keptUpTo}.
 *       The second may be dropped, but the versions behind it are passed on. By induction, the
 *       chain contains what {@code c} sees until the snapshot closes.
 *   <li>A reader that has read {@code c} or more from the volatile {@code lastEntry} sees
 *       everything that entries up to {@code c} wrote, because they wrote it before they ended.
 * </ol>
 *
 * <p>While no snapshot is open, this costs two volatile writes and two reads for each entry, and
 * nothing for each row.
 */
public final class SnapshotTracker {
  /** No snapshot is open or being taken. */
  static final long NONE = -1;

  private static final long ALL = Long.MAX_VALUE;

  /** Applying an entry takes milliseconds; after this time it has failed. */
  private static final long WAIT_MAX_NANOS = TimeUnit.SECONDS.toNanos(2);

  /**
   * The entry that is being applied.
   *
   * @param keptUpTo replaced versions of entries up to this number may still be read by a snapshot;
   *     {@link #NONE} if there is no snapshot
   */
  public record Entry(long number, long keptUpTo) {}

  /**
   * The last completed entry.
   *
   * @param metadata returns the metadata at its end; always the same, on every thread
   */
  record CompletedEntry(long number, Supplier<PartitionMetadata> metadata) {}

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition entryEnded = lock.newCondition();

  /** The number of open snapshots at each entry. */
  @GuardedBy("lock") private final SortedMap<Long, Integer> open = new TreeMap<>();

  // The apply thread writes these, any thread reads them.
  private volatile long begun;
  private volatile CompletedEntry lastEntry;

  // Written under the lock, read by any thread.
  /** The number of snapshots between {@code prepare} and {@code open} or {@code cancel}. */
  private volatile int preparing;

  private volatile long keptUpTo = NONE;

  /** Starts before the first entry. */
  public SnapshotTracker(PartitionMetadata opened) {
    this.lastEntry = new CompletedEntry(0, () -> opened);
  }

  /** Begins the next entry. Called by the apply thread. */
  public Entry beginEntry() {
    long number = lastEntry.number() + 1;
    begun = number; // Must precede the read of keptUpTo; see the class comment.
    return new Entry(number, keptUpTo);
  }

  /**
   * Ends the entry. Must be called before its memtable is frozen; otherwise a snapshot could find
   * newer versions in a frozen memtable than it may see. Called by the apply thread.
   */
  public void endEntry(Supplier<PartitionMetadata> metadata) {
    lastEntry = new CompletedEntry(lastEntry.number() + 1, metadata);
    if (preparing > 0) {
      lock.lock();
      try {
        entryEnded.signalAll();
      } finally {
        lock.unlock();
      }
    }
  }

  /** The last completed entry. */
  CompletedEntry lastEntry() {
    return lastEntry;
  }

  /**
   * Prepares a snapshot: from now on all replaced versions are kept. Waits until the entry that has
   * begun is complete. If this returns, {@link #open} or {@link #cancel} must follow.
   *
   * @throws StoreException {@code BUSY} if the entry takes too long
   */
  @SuppressWarnings("NonAtomicVolatileUpdate") // Under the lock.
  void prepare() {
    lock.lock();
    try {
      preparing++;
      keptUpTo = ALL;
      long mustEnd = begun; // Must follow the write of keptUpTo; see the class comment.
      awaitEnd(mustEnd);
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock") private void awaitEnd(long number) {
    long remainingNanos = WAIT_MAX_NANOS;
    boolean interrupted = false;
    while (lastEntry.number() < number && remainingNanos > 0 && !interrupted) {
      try {
        remainingNanos = entryEnded.awaitNanos(remainingNanos);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        interrupted = true;
      }
    }
    if (lastEntry.number() < number) {
      finishPreparing();
      throw new StoreException(
          Problem.BUSY, "the current log entry took too long to apply; retry the snapshot");
    }
  }

  /** Opens the prepared snapshot at this entry, until {@link #close}. */
  void open(long entryNumber) {
    lock.lock();
    try {
      open.merge(entryNumber, 1, Integer::sum);
      finishPreparing();
    } finally {
      lock.unlock();
    }
  }

  /** Cancels a prepared snapshot. */
  void cancel() {
    lock.lock();
    try {
      finishPreparing();
    } finally {
      lock.unlock();
    }
  }

  /** Closes a snapshot at this entry. */
  void close(long entryNumber) {
    lock.lock();
    try {
      open.computeIfPresent(
          entryNumber, (number, readers) -> readers == 1 ? null : Integer.valueOf(readers - 1));
      updateKeptUpTo();
    } finally {
      lock.unlock();
    }
  }

  /** How many snapshots are open. */
  public int openCount() {
    lock.lock();
    try {
      return open.values().stream().mapToInt(Integer::intValue).sum();
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock") @SuppressWarnings("NonAtomicVolatileUpdate") // Under the lock.
  private void finishPreparing() {
    preparing--;
    updateKeptUpTo();
  }

  @GuardedBy("lock") private void updateKeptUpTo() {
    if (preparing > 0) {
      keptUpTo = ALL;
    } else {
      keptUpTo = open.isEmpty() ? NONE : open.lastKey();
    }
  }
}
