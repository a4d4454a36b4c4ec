package dev.isochrone.zone.store.runs;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.hlc.PhysicalClock;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Shares a disk among the background work of a node's stores. Thread-safe.
 *
 * <ul>
 *   <li>A <b>merge</b> rewrites runs, and needs free space for its result.
 *   <li>A <b>scrub</b> reads all runs of a store to find damage. All scrubs share one read rate.
 *   <li>A <b>conversion</b> moves the rows of an earlier release into runs. The stores take turns.
 * </ul>
 */
public final class MaintenanceBudget {
  /** Enough for more than a terabyte a day. */
  private static final long SCRUB_BYTES_PER_SECOND = 16L << 20;

  /** A merge leaves this much for logs and flushes. */
  private static final long FREE_BYTES_MIN = 4L << 20;

  private final PhysicalClock clock;
  private final LongSupplier freeBytes;
  private final LongSupplier spareBytes;

  @GuardedBy("this") private long reservedBytes;

  /** When a scrub was last allowed to read. The pause of all scrubs begins then. */
  @GuardedBy("this") private long scrubStepMillis;

  @GuardedBy("this") private long scrubPauseMillis;

  @GuardedBy("this") private @Nullable Maintenance converting;

  /**
   * Creates the budget of a disk.
   *
   * @param freeBytes what the disk can still take
   * @param spareBytes what it can take before the writes of clients are at risk
   */
  public MaintenanceBudget(PhysicalClock clock, LongSupplier freeBytes, LongSupplier spareBytes) {
    this.clock = clock;
    this.freeBytes = freeBytes;
    this.spareBytes = spareBytes;
  }

  /** For a store outside of a node. Its disk has no limit, and no scrub ever becomes due. */
  public static MaintenanceBudget offline() {
    return new MaintenanceBudget(() -> 0, () -> Long.MAX_VALUE, () -> Long.MAX_VALUE);
  }

  long millis() {
    return clock.millis();
  }

  /** Whether this much time has passed, or the clock was set back by as much. */
  boolean hasPassed(Duration time, long sinceMillis) {
    return Math.abs(millis() - sinceMillis) >= time.toMillis();
  }

  /**
   * Reserves the space of a merge until {@link #release}; false if the disk lacks it. A single
   * merge may use all free space, but several together only the spare space: beyond that, the node
   * keeps room for one merge, and the rest is for flushes.
   */
  synchronized boolean reserve(long bytes) {
    long room = reservedBytes == 0 ? freeBytes.getAsLong() : spareBytes();
    boolean fits = reservedBytes + bytes + FREE_BYTES_MIN <= room;
    reservedBytes += fits ? bytes : 0;
    return fits;
  }

  synchronized void release(long bytes) {
    reservedBytes -= bytes;
  }

  long spareBytes() {
    return spareBytes.getAsLong();
  }

  /** Whether a scrub may read this much now. If so, all scrubs then pause in proportion. */
  synchronized boolean tryScrub(long bytes) {
    if (!hasPassed(Duration.ofMillis(scrubPauseMillis), scrubStepMillis)) {
      return false;
    }
    scrubStepMillis = millis();
    scrubPauseMillis = 1_000 * bytes / SCRUB_BYTES_PER_SECOND;
    return true;
  }

  /** Lets one store at a time convert, because it has its rows twice until it is done. */
  synchronized boolean tryConvert(Maintenance store) {
    if (converting == null) {
      converting = store;
    }
    return store.equals(converting);
  }

  /** Lets another store convert, if this store has the turn from {@code tryConvert}. */
  synchronized void endTurn(Maintenance store) {
    if (store.equals(converting)) {
      converting = null;
    }
  }
}
