package dev.isochrone.zone.health.watchdog;

import dev.isochrone.wire.cluster.ReplicaStatus.Overdue;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Measures for how long a replica has failed in its three <b>safeguards</b>: flushing its
 * memtables, making checkpoints, and purging its log. Clients notice such a failure only when the
 * disk is full or the node must recover. One thread calls {@link #check}.
 */
public final class SafeguardMonitor {
  /** A flush takes seconds, also on a busy disk. */
  static final Duration FLUSH_MAX = Duration.ofMinutes(1);

  private final StallTimer<Long> flush = new StallTimer<>();
  private final StallTimer<Boolean> checkpoint = new StallTimer<>();
  private final StallTimer<Boolean> purge = new StallTimer<>();
  private volatile Overdue overdue = Overdue.NONE;

  /**
   * The safeguards at one moment.
   *
   * @param isFlushPending whether a memtable waits for its flush
   * @param storedIndex the last log entry in the store on disk
   * @param isCheckpointFailing whether the last attempt to make a checkpoint failed
   * @param isLogTooLarge whether the log is larger than purging would leave it
   */
  public record Sample(
      boolean isFlushPending,
      long storedIndex,
      boolean isCheckpointFailing,
      boolean isLogTooLarge) {}

  /** Takes a sample; called about once a second. */
  public void check(long nanos, Sample sample) {
    long flushNanos =
        flush.unchangedFor(nanos, sample.isFlushPending() ? sample.storedIndex() : null);
    overdue =
        new Overdue(
            flushNanos >= FLUSH_MAX.toNanos() ? Duration.ofNanos(flushNanos) : Duration.ZERO,
            lasted(checkpoint, nanos, sample.isCheckpointFailing()),
            lasted(purge, nanos, sample.isLogTooLarge()));
  }

  /** The result of the last check. Thread-safe. */
  public Overdue overdue() {
    return overdue;
  }

  /** At least a millisecond if there is a problem, since zero means that there is none. */
  private static Duration lasted(StallTimer<Boolean> timer, long nanos, boolean isProblem) {
    @Nullable Boolean problem = isProblem ? Boolean.TRUE : null;
    long lasted = timer.unchangedFor(nanos, problem);
    return isProblem ? Duration.ofNanos(Math.max(1_000_000, lasted)) : Duration.ZERO;
  }
}
