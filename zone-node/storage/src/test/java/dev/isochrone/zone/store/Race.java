package dev.isochrone.zone.store;

import dev.isochrone.hlc.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Runs loops side by side. The race lasts until its time is over and each loop has made {@link
 * #ROUNDS_MIN} rounds, so a slow machine makes it longer, not weaker.
 */
public final class Race {
  private static final int ROUNDS_MIN = 200;

  /** Asks {@code isOn} before each round. */
  public interface Loop {
    void run(BooleanSupplier isOn);
  }

  private final Ticker ticker = Ticker.system();
  private final long endNanos;
  private final AtomicInteger loopsBehind;
  private volatile boolean hasEnded;

  private Race(Duration length, int loops) {
    this.endNanos = ticker.nanos() + length.toNanos();
    this.loopsBehind = new AtomicInteger(loops);
  }

  /** Throws the failure of a loop. */
  public static void run(Duration length, List<Loop> loops) throws Exception {
    Race race = new Race(length, loops.size());
    ExecutorService threads = Executors.newFixedThreadPool(loops.size());
    try {
      List<Callable<Object>> tasks =
          loops.stream().map(loop -> Executors.callable(() -> race.join(loop))).toList();
      for (Future<Object> result : threads.invokeAll(tasks, 2, TimeUnit.MINUTES)) {
        result.get();
      }
    } finally {
      race.hasEnded = true;
      threads.shutdownNow();
    }
  }

  private void join(Loop loop) {
    AtomicInteger rounds = new AtomicInteger();
    try {
      loop.run(() -> isOnAfter(rounds.getAndIncrement()));
    } finally {
      hasEnded = true;
    }
  }

  private boolean isOnAfter(int rounds) {
    if (rounds == ROUNDS_MIN) {
      loopsBehind.decrementAndGet();
    }
    return !hasEnded && (loopsBehind.get() > 0 || ticker.nanos() < endNanos);
  }
}
