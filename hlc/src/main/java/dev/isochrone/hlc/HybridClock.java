package dev.isochrone.hlc;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The hybrid logical clock of one server. Thread-safe and lock-free.
 *
 * <p>The clock issues two kinds of timestamps and is advanced by two kinds of sources:
 *
 * <ul>
 *   <li>{@link #tick} issues readings for message headers. It returns {@link TickResult.Stalled} if
 *       the clock is further ahead of the wall clock than the maximum offset, or would pass the
 *       persisted bound.
 *   <li>{@link #issueAfter} issues stamps for log entries. It never refuses and never blocks,
 *       because it runs while an entry is appended to the log. The proposer calls {@link #tick}
 *       first.
 *   <li>{@link #observe} advances the clock to another server's reading, within the maximum offset.
 *   <li>{@link #ratchet} advances the clock to a timestamp from the server's own log, without
 *       limit.
 * </ul>
 *
 * <p>Invariants: every reading and stamp is greater than all earlier ones, and no reading is above
 * the persisted bound. Stamps may be above it: after a restart the log that contains them prevents
 * their reuse.
 */
public final class HybridClock {
  /**
   * Default maximum offset: clocks of other servers may differ from the local clock by up to this
   * much.
   */
  public static final Duration OFFSET_MAX = Duration.ofMillis(500);

  /** The bound of a sealed clock. It is below every timestamp, so no reading can be issued. */
  private static final long SEALED = -1;

  private final PhysicalClock physical;
  private final long offsetMaxMillis;
  private final AtomicLong latest;
  private final AtomicLong bound;

  /**
   * A clock that issues no readings until its bound is raised; see {@link ClockBound#open}.
   *
   * @param floor every issued timestamp is greater than this one
   */
  HybridClock(PhysicalClock physical, Duration offsetMax, HlcTimestamp floor) {
    this.physical = physical;
    this.offsetMaxMillis = offsetMax.toMillis();
    this.latest = new AtomicLong(floor.packed());
    this.bound = new AtomicLong(floor.packed());
  }

  /**
   * A clock without a persisted bound, for tests and clients: nothing they issue must stay unique
   * after a restart.
   */
  public static HybridClock unbounded(PhysicalClock physical, Duration offsetMax) {
    HybridClock clock = new HybridClock(physical, offsetMax, HlcTimestamp.MIN);
    clock.raiseBound(HlcTimestamp.MAX);
    return clock;
  }

  /** Issues the next reading, or says why the clock is stalled. */
  public TickResult tick() {
    while (true) {
      HlcTimestamp last = latest();
      HlcTimestamp wall = wallTime();
      HlcTimestamp next = last.equals(HlcTimestamp.MAX) ? last : last.next().max(wall);
      long aheadMillis = next.millis() - wall.millis();
      if (aheadMillis > offsetMaxMillis || next.equals(last)) {
        return new TickResult.Stalled(TickResult.StallReason.AHEAD_OF_WALL, aheadMillis);
      }
      long limit = bound.get();
      if (next.packed() > limit) {
        return stalled(limit, next);
      }
      if (latest.compareAndSet(last.packed(), next.packed())) {
        // Check the bound again: the clock may have been sealed since the first check.
        return bound.get() == SEALED
            ? stalled(SEALED, next)
            : new TickResult.Issued(new ClockReading(next));
      }
    }
  }

  /**
   * Issues {@code timestampCount} consecutive stamps for one log entry and returns the first. All
   * are greater than every earlier reading and stamp of this clock, and greater than {@code floor}.
   *
   * @param floor the greatest timestamp in the partition's log, including the entry that is being
   *     stamped
   * @param timestampCount at least 1
   * @throws ArithmeticException if the stamps would exceed {@link HlcTimestamp#MAX}; the clock is
   *     unchanged then
   */
  public HlcTimestamp issueAfter(HlcTimestamp floor, int timestampCount) {
    if (timestampCount < 1) {
      throw new IllegalArgumentException("timestampCount must be at least 1: " + timestampCount);
    }
    while (true) {
      HlcTimestamp last = latest();
      HlcTimestamp first = last.max(floor).next().max(wallTime());
      if (latest.compareAndSet(last.packed(), first.plus(timestampCount - 1L).packed())) {
        return first;
      }
    }
  }

  /**
   * Advances the clock to another server's reading, unless that is too far ahead. Never throws for
   * a bad remote clock: the caller decides whether to refuse the peer.
   */
  public ObserveResult observe(ClockReading remote) {
    long aheadMillis = remote.at().millis() - wallTime().millis();
    return aheadMillis > offsetMaxMillis
        ? new ObserveResult.TooFarAhead(aheadMillis)
        : new ObserveResult.Accepted(advanceTo(remote.at()));
  }

  /** Advances the clock to a timestamp from the server's own log or store, without limit. */
  public void ratchet(HlcTimestamp fromOwnLog) {
    advanceTo(fromOwnLog);
  }

  /** How far the clocks of servers may differ. */
  public Duration offsetMax() {
    return Duration.ofMillis(offsetMaxMillis);
  }

  /** The greatest timestamp issued or observed so far. */
  public HlcTimestamp latest() {
    return new HlcTimestamp(latest.get());
  }

  /**
   * The current time: the later of the wall clock's latest possible time and {@link #latest}.
   * Issues nothing. Use it to compute lag, never in a message.
   */
  public HlcTimestamp now() {
    return latest().max(toTimestamp(physical.latestMillis()));
  }

  /** The wall-clock time. A time before 1970 counts as 1970; timestamps ascend even then. */
  HlcTimestamp wallTime() {
    return toTimestamp(physical.millis());
  }

  private static HlcTimestamp toTimestamp(long millis) {
    return HlcTimestamp.of(Math.min(Math.max(0, millis), HlcTimestamp.MILLIS_MAX), 0);
  }

  void raiseBound(HlcTimestamp persisted) {
    bound.accumulateAndGet(persisted.packed(), Math::max);
  }

  /**
   * Permanently stops the clock from issuing readings.
   *
   * @return a timestamp at or above every reading that was or will be issued
   */
  HlcTimestamp seal() {
    // Order matters: tick() checks the bound again after it has advanced the clock.
    bound.set(SEALED);
    return latest();
  }

  private static TickResult stalled(long limit, HlcTimestamp next) {
    return limit == SEALED
        ? new TickResult.Stalled(TickResult.StallReason.CLOSED, 0)
        : new TickResult.Stalled(
            TickResult.StallReason.BEYOND_BOUND, next.millis() - new HlcTimestamp(limit).millis());
  }

  private HlcTimestamp advanceTo(HlcTimestamp timestamp) {
    return new HlcTimestamp(latest.accumulateAndGet(timestamp.packed(), Math::max));
  }
}
