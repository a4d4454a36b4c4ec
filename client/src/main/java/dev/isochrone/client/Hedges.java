package dev.isochrone.client;

import dev.isochrone.hlc.Ticker;
import java.time.Duration;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Sends hedges when they are due. A <b>hedge</b> is a second copy of a slow get, which goes to
 * another replica. Most gets are answered before their hedge is due, so all share one timer that
 * checks them every few milliseconds. Thread-safe.
 */
final class Hedges {
  /**
   * The longest pause of the timer. So a hedge that is added while the timer is set is at most this
   * late.
   */
  private static final long TICK_NANOS_MAX = Duration.ofMillis(2).toNanos();

  private record Planned(long dueNanos, Future<?> get, Runnable send) {}

  private final ScheduledExecutorService loop;
  private final Ticker ticker;
  private final Queue<Planned> planned = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isTicking = new AtomicBoolean();

  /** The loop is that of the channels, so a tick comes after the answers that have arrived. */
  Hedges(ScheduledExecutorService loop, Ticker ticker) {
    this.loop = loop;
    this.ticker = ticker;
  }

  void add(long afterNanos, Future<?> get, Runnable send) {
    planned.add(new Planned(ticker.nanos() + afterNanos, get, send));
    tickAfter(afterNanos);
  }

  private void tickAfter(long nanos) {
    if (!isTicking.get() && isTicking.compareAndSet(false, true)) {
      try {
        var unused =
            loop.schedule(this::tick, Math.min(nanos, TICK_NANOS_MAX), TimeUnit.NANOSECONDS);
      } catch (RejectedExecutionException e) {
        planned.clear(); // The client is closed.
      }
    }
  }

  private void tick() {
    long now = ticker.nanos();
    long next = TICK_NANOS_MAX;
    for (Iterator<Planned> all = planned.iterator(); all.hasNext(); ) {
      Planned each = all.next();
      if (each.get().isDone()) {
        all.remove();
      } else if (each.dueNanos() - now <= 0) {
        all.remove();
        each.send().run();
      } else {
        next = Math.min(next, each.dueNanos() - now);
      }
    }
    isTicking.set(false);
    if (!planned.isEmpty()) {
      tickAfter(next);
    }
  }
}
