package dev.isochrone.zone.health.clocks;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.placement.Directory;
import dev.isochrone.wire.cluster.Measured;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Measures the clocks of other nodes every few seconds, and corrects this node's clock by them. A
 * <b>round</b> asks the selected nodes, and ends with a comparison of their clocks with this
 * node's. Answers arrive on any thread. Never blocks.
 *
 * <p>After a start, the node issues no timestamps until a comparison has <b>confirmed</b> its
 * clock. Until then, rounds follow each other quickly, but each waits for the end of the one
 * before.
 */
public final class RemoteClockProber {
  /** The interval between rounds. */
  public static final Duration INTERVAL = Duration.ofSeconds(3);

  /** The interval until the first successful comparison. */
  private static final Duration FIRST_INTERVAL = Duration.ofMillis(200);

  private final RemoteClockMonitor monitor;
  private final Supplier<Directory> directory;
  private final SteadyClock clock;
  private final Ticker ticker;
  private final RemoteClocks remoteClocks;
  private final RegionWatch regions;

  /** The nodes of the current round that have not answered yet. */
  private volatile AtomicInteger pending = new AtomicInteger();

  private long nextRoundNanos;

  /** Creates a prober; the first measurement starts with {@link #tick} or {@link #startRound}. */
  public RemoteClockProber(
      RemoteClockMonitor monitor,
      Supplier<Directory> directory,
      SteadyClock clock,
      Ticker ticker,
      RemoteClocks remoteClocks) {
    this.monitor = monitor;
    this.directory = directory;
    this.clock = clock;
    this.ticker = ticker;
    this.remoteClocks = remoteClocks;
    this.regions = new RegionWatch(directory, ticker, remoteClocks);
    this.nextRoundNanos = ticker.nanos();
  }

  /** The clock that this prober corrects. */
  public SteadyClock clock() {
    return clock;
  }

  /** Tells which other regions this node can't reach. It watches those that miss a measurement. */
  public RegionWatch regions() {
    return regions;
  }

  /** Advances the clock, and starts a measurement if it is time. One thread calls it. */
  public void tick() {
    clock.tick();
    boolean isDue = ticker.nanos() - nextRoundNanos >= 0;
    if (isDue && (clock.isConfirmed() || pending.get() == 0)) {
      startRound();
      nextRoundNanos = ticker.nanos() + (clock.isConfirmed() ? INTERVAL : FIRST_INTERVAL).toNanos();
    }
  }

  /** Starts a measurement of all selected nodes. */
  public void startRound() {
    List<RemoteClockMonitor.Target> targets = monitor.startRound(directory.get(), ticker.nanos());
    AtomicInteger unanswered = new AtomicInteger(targets.size());
    pending = unanswered;
    if (targets.isEmpty()) {
      compare();
    }
    targets.forEach(target -> measure(target, unanswered));
  }

  private void measure(RemoteClockMonitor.Target target, AtomicInteger unanswered) {
    ClockSample.LocalTime localTime = localTime();
    remoteClocks.read(
        target.node(),
        answer -> {
          answer.ifPresentOrElse(
              reading ->
                  monitor.onAnswer(target, new ClockSample(localTime, reading, ticker.nanos())),
              () -> monitor.onNoAnswer(target));
          if (answer.isEmpty() && !monitor.isLocal(target)) {
            regions.onNoAnswer(target.region());
          }
          if (unanswered.decrementAndGet() == 0) {
            compare();
          }
        });
  }

  private void compare() {
    clock.onCompared(monitor.compare(localTime()));
  }

  private ClockSample.LocalTime localTime() {
    long nanos = ticker.nanos();
    return new ClockSample.LocalTime(nanos, clock.wall().millis());
  }

  /** The current measurements. */
  public Measured measurements() {
    return monitor.measurements(ticker.nanos());
  }
}
