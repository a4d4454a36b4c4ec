package dev.isochrone.replication;

import dev.isochrone.replication.driver.LinkLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/**
 * Virtual time, random generator and event queue of link tests. The same seed always produces the
 * same trace.
 */
final class LinkTestScheduler implements LinkLoop {
  private record Pending(long atMicros, long sequence, Runnable action) {}

  private final PriorityQueue<Pending> pending =
      new PriorityQueue<>(
          Comparator.comparingLong(Pending::atMicros).thenComparingLong(Pending::sequence));
  private final List<String> trace = new ArrayList<>();
  private final RandomGenerator random;
  private long nowMicros;
  private long sequence;

  LinkTestScheduler(long seed) {
    this.random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
  }

  RandomGenerator random() {
    return random;
  }

  long nowNanos() {
    return nowMicros * 1000;
  }

  /** Returns true with this probability. */
  boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  /** Runs the action after a delay. */
  void after(long micros, Runnable action) {
    pending.add(new Pending(nowMicros + micros, sequence++, action));
  }

  @Override
  public void execute(Runnable task) {
    after(0, task);
  }

  @Override
  public void executeAfter(Duration delay, Runnable task) {
    after(delay.toNanos() / 1_000, task);
  }

  void runFor(Duration time) {
    boolean[] isOver = {false};
    executeAfter(time, () -> isOver[0] = true);
    runUntil(() -> isOver[0], 1_000_000);
  }

  /** A random number from min to max, inclusive. */
  long between(long min, long max) {
    return random.nextLong(min, max + 1);
  }

  void log(String event) {
    trace.add(nowMicros + " " + event);
  }

  List<String> trace() {
    return trace;
  }

  /** Runs actions until {@code done}. Fails if there is no progress. */
  void runUntil(BooleanSupplier done, int stepsMax) {
    for (int step = 0; !done.getAsBoolean(); step++) {
      Pending next = pending.poll();
      if (next == null || step == stepsMax) {
        throw new AssertionError("no progress after " + step + " steps at " + nowMicros + " us");
      }
      nowMicros = next.atMicros();
      next.action().run();
    }
  }
}
