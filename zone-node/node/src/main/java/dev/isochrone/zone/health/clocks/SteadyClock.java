package dev.isochrone.zone.health.clocks;

import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.wire.cluster.Measured;
import java.time.Duration;

/**
 * The time that a node works with: its wall clock, unless that is wrong. A <b>step</b> is a jump of
 * the wall clock by more than half of the maximum offset. If a leader's clock stepped an hour
 * ahead, its next log entry would have that time, and all replicas of the partition would refuse
 * writes for an hour.
 *
 * <p>The clock follows the wall clock as long as that advances like the monotonic clock. After a
 * step it continues with the monotonic clock until other nodes confirm the new time. If a majority
 * of the nodes agrees on another time than the wall clock, the clock continues from their time.
 *
 * <p>Thread-safe; {@link #millis} never waits.
 */
public final class SteadyClock implements PhysicalClock {
  /**
   * How long the clock waits for others that agree, at the start and after a step. Then it trusts
   * the wall clock.
   */
  static final Duration WAIT_MAX = Duration.ofSeconds(5);

  private static final long NANOS_PER_MILLI = 1_000_000;

  private final PhysicalClock wall;
  private final Ticker ticker;
  private final long offsetMillisMax;
  private final long stepMillisMax;

  /** The time continues from here with the monotonic clock. */
  private record Anchor(long nanos, long millis) {}

  private volatile Anchor anchor;

  /** See {@code isConfirmed}. */
  private volatile boolean confirmed;

  private volatile boolean wrong;

  /**
   * The start of the wait of {@code WAIT_MAX}: when the wall clock was last in use, or the last
   * comparison in which no other node answered.
   */
  private volatile long waitingSinceNanos;

  /**
   * Creates a clock that starts with the time of the wall clock.
   *
   * @param offsetMax the maximum offset between the clocks of two nodes
   */
  public SteadyClock(PhysicalClock wall, Ticker ticker, Duration offsetMax) {
    this.wall = wall;
    this.ticker = ticker;
    this.offsetMillisMax = offsetMax.toMillis();
    this.stepMillisMax = offsetMillisMax / 2;
    this.waitingSinceNanos = ticker.nanos();
    this.anchor = new Anchor(waitingSinceNanos, wall.millis());
  }

  @Override
  public long millis() {
    long steadyMillis = steadyMillis();
    long wallMillis = wall.millis();
    return isNear(wallMillis, steadyMillis) ? wallMillis : steadyMillis;
  }

  /**
   * After a step of the wall clock, the later time of both clocks. A suspended machine continues
   * with such a step, because its monotonic clock stood still.
   */
  @Override
  public long latestMillis() {
    return wrong ? millis() : Math.max(wall.millis(), steadyMillis());
  }

  /** The wall clock, right or wrong. This is what other nodes compare their clocks with. */
  public PhysicalClock wall() {
    return wall;
  }

  /**
   * Whether the wall clock differs by more than the maximum offset from the time that most nodes
   * agree on. It then counts as wrong until it is within half of that.
   */
  public boolean isWrong() {
    return wrong;
  }

  /**
   * Whether the time was compared with other nodes since the start. Before that no timestamp may be
   * issued.
   */
  public boolean isConfirmed() {
    return confirmed;
  }

  /** Follows small corrections of the wall clock. Call it about every 200 ms. */
  public synchronized void tick() {
    long nanos = ticker.nanos();
    long wallMillis = wall.millis();
    if (isNear(wallMillis, steadyMillis())) {
      anchor = new Anchor(nanos, wallMillis);
      if (confirmed) {
        waitingSinceNanos = nanos;
      }
    }
  }

  /**
   * Accepts or replaces the time of the wall clock after a comparison with other nodes. In the
   * comparison, {@code majority} is how far the time of most nodes is ahead of this wall clock, and
   * {@code confirmed} says that this clock agrees with at least half of those that were read. That
   * is not the field {@code confirmed}, which says that any time was accepted since the start.
   * {@code answered} says that any other clock was read, and {@code alone} that the region has no
   * other node.
   *
   * <p>The wall clock is wrong only if it is off by more than the maximum offset even after the
   * error of the measurement is subtracted. If it is neither wrong nor accepted, the time goes on
   * as before.
   */
  synchronized void onCompared(ClockComparison comparison) {
    long wallMillis = wall.millis();
    long aheadMillis =
        comparison.majority().map(Measured.Offset::ahead).map(Duration::toMillis).orElse(0L);
    long errorMillis =
        comparison.majority().map(Measured.Offset::error).map(Duration::toMillis).orElse(0L);
    if (Math.abs(aheadMillis) - errorMillis > offsetMillisMax) {
      wrong = true;
      continueFrom(wallMillis + aheadMillis);
    } else if (comparison.confirmed() || mayTrustWallClock(comparison)) {
      wrong = false;
      continueFrom(wallMillis);
    } else if (!comparison.answered() && !comparison.alone()) {
      waitingSinceNanos = ticker.nanos(); // The first node that answers may not be the last.
    }
  }

  /**
   * Whether the wall clock counts as right although no other clock confirms it. A node that is
   * alone in its region and hears no other node trusts it at once at the start, and after a wait
   * following a step. If other nodes answer but disagree, the node trusts it only at the start,
   * after a wait.
   *
   * <p>The node never trusts it while the other nodes of its region are silent. It can't write then
   * anyway, and a wrong time could get into the log when they return.
   */
  private boolean mayTrustWallClock(ClockComparison comparison) {
    if (!comparison.answered()) {
      return comparison.alone() && !wrong && (!confirmed || isWaitOver());
    }
    return !confirmed && isWaitOver();
  }

  private boolean isWaitOver() {
    return ticker.nanos() - waitingSinceNanos > WAIT_MAX.toNanos();
  }

  private void continueFrom(long millis) {
    confirmed = true;
    if (!isNear(millis, steadyMillis())) {
      anchor = new Anchor(ticker.nanos(), millis);
    }
  }

  private long steadyMillis() {
    Anchor from = anchor;
    return from.millis() + (ticker.nanos() - from.nanos()) / NANOS_PER_MILLI;
  }

  private boolean isNear(long millis, long otherMillis) {
    return Math.abs(millis - otherMillis) <= stepMillisMax;
  }
}
