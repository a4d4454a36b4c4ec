package dev.isochrone.zone.health.traffic;

import dev.isochrone.hlc.Ticker;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A uniform sample of the events of the last {@link #WINDOW}. It keeps all events of a second until
 * they are more than {@link #EVENTS_PER_SECOND_MAX}, then half of them, then a quarter, and so on.
 * Thread-safe. An event that is not kept costs a reading of the clock and an increment.
 *
 * <p>This is Wegman's adaptive sampling (Flajolet, "On adaptive sampling", 1990). An event's
 * <b>rank</b> is the number of leading zeros in a hash of its sequence number. Each second has a
 * <b>level</b>, and keeps the events of at least that rank: one in 2^level. Taking every n-th event
 * instead would miss keys of a workload that repeats itself.
 */
final class Sampler<T> {
  static final Duration WINDOW = Duration.ofSeconds(10);
  static final int EVENTS_PER_SECOND_MAX = 512;
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final Ticker ticker;
  private final AtomicLong events = new AtomicLong();

  /** The oldest first. Guarded by this. */
  private final Deque<Second<T>> seconds = new ArrayDeque<>();

  private volatile Second<T> current;

  /** An event that stands for {@code weight} events. */
  record Sample<T>(T event, long weight) {}

  /** An event is kept while the level of its second is not above its rank. */
  private record Kept<T>(T event, long nanos, int rank) {}

  private static final class Second<T> {
    final long endNanos;
    final List<Kept<T>> kept = new ArrayList<>();
    volatile int level;

    Second(long startNanos) {
      this.endNanos = startNanos + SECOND;
    }
  }

  Sampler(Ticker ticker) {
    this.ticker = ticker;
    this.current = new Second<>(ticker.nanos());
    seconds.add(current);
  }

  void offer(T event) {
    long now = ticker.nanos();
    int rank = Long.numberOfLeadingZeros(hash(events.incrementAndGet()));
    Second<T> second = current;
    // An event takes the lock only if it may be kept, or if it begins a new second, whose level is
    // 0 again.
    if (rank >= second.level || now - second.endNanos >= 0) {
      keep(new Kept<>(event, now, rank));
    }
  }

  private synchronized void keep(Kept<T> event) {
    if (event.nanos() - current.endNanos >= 0) {
      seconds.removeIf(old -> event.nanos() - old.endNanos >= WINDOW.toNanos());
      current = new Second<>(event.nanos());
      seconds.add(current);
    }
    Second<T> second = current;
    if (event.rank() >= second.level) {
      second.kept.add(event);
    }
    while (second.kept.size() > EVENTS_PER_SECOND_MAX) {
      int level = second.level + 1;
      second.level = level;
      second.kept.removeIf(kept -> kept.rank() < level);
    }
  }

  /** The sample of the events from one reading of the ticker up to, and without, another. */
  synchronized List<Sample<T>> between(long fromNanos, long toNanos) {
    List<Sample<T>> samples = new ArrayList<>();
    for (Second<T> second : seconds) {
      for (Kept<T> kept : second.kept) {
        if (kept.nanos() - fromNanos >= 0 && kept.nanos() - toNanos < 0) {
          samples.add(new Sample<>(kept.event(), 1L << second.level));
        }
      }
    }
    return samples;
  }

  /** SplitMix64 (Steele, Lea and Flood, 2014). */
  private static long hash(long number) {
    long z = number * 0x9e3779b97f4a7c15L;
    z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }
}
