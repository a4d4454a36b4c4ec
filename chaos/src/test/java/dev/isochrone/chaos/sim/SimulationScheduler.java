package dev.isochrone.chaos.sim;

import dev.isochrone.consensus.simulation.SimulatedScheduler;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.jspecify.annotations.Nullable;

/**
 * Scheduler, random generator and trace of a simulation. Virtual time stands still while an action
 * runs, and then jumps to the next one.
 */
final class SimulationScheduler implements SimulatedScheduler {
  private static final int TAIL_LINES = Integer.getInteger("sim.trace", 400);
  private static final long HASH_START = 0xcbf29ce484222325L;
  private static final long HASH_FACTOR = 0x100000001b3L;

  private record Pending(long atMillis, long sequence, Runnable action)
      implements Comparable<Pending> {
    @Override
    public int compareTo(Pending pending) {
      int byTime = Long.compare(atMillis, pending.atMillis);
      return byTime != 0 ? byTime : Long.compare(sequence, pending.sequence);
    }
  }

  private final PriorityQueue<Pending> pending = new PriorityQueue<>();
  private final long seed;
  private final RandomGenerator random;
  private final Deque<String> traceTail = new ArrayDeque<>();
  private final SortedMap<String, Integer> counts = new TreeMap<>();
  private long nowMillis;
  private long sequence;
  private long hash = HASH_START;
  private @Nullable AssertionError failure;

  public SimulationScheduler(long seed) {
    this.seed = seed;
    this.random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
  }

  public long seed() {
    return seed;
  }

  @Override
  public long millis() {
    return nowMillis;
  }

  public long nanos() {
    return nowMillis * 1_000_000;
  }

  @Override
  public void after(long millis, Runnable action) {
    pending.add(new Pending(nowMillis + millis, sequence++, action));
  }

  public RandomGenerator random() {
    return random;
  }

  /** Returns true with this probability. */
  public boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  /** Returns a random number from min to max, both inclusive. */
  public long between(long min, long max) {
    return random.nextLong(min, max + 1);
  }

  /** Returns a random element. */
  public <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Runs the next action. */
  public void step() {
    Pending next = pending.remove();
    nowMillis = next.atMillis();
    next.action().run();
    if (failure != null) {
      throw failure;
    }
  }

  public void runUntil(long millis) {
    while (!pending.isEmpty() && pending.element().atMillis() <= millis) {
      step();
    }
    nowMillis = millis;
  }

  /**
   * Records a violation. {@link #step} throws it after the current action, because callers in
   * between might catch an exception and misinterpret it.
   */
  public void fail(String message, @Nullable Throwable cause) {
    if (failure == null) {
      failure = new AssertionError("at " + nowMillis + " ms: " + message, cause);
    }
  }

  /**
   * Records a violation if the condition does not hold.
   *
   * @param message creates the message; only called if needed, because this method runs for each
   *     entry
   */
  public void require(boolean condition, Supplier<String> message) {
    if (!condition) {
      fail(message.get(), null);
    }
  }

  public void trace(String line) {
    hash = (hash ^ nowMillis) * HASH_FACTOR;
    for (int i = 0; i < line.length(); i++) {
      hash = (hash ^ line.charAt(i)) * HASH_FACTOR;
    }
    traceTail.add(nowMillis + " " + line);
    if (traceTail.size() > TAIL_LINES) {
      traceTail.remove();
    }
  }

  /** Counts an event that tests expect to occur. */
  public void count(String event) {
    counts.merge(event, 1, Integer::sum);
  }

  public SortedMap<String, Integer> counts() {
    return counts;
  }

  /** Returns the hash of all trace lines with their times. */
  public long traceHash() {
    return hash;
  }

  /** Returns the number of scheduled actions. */
  public long events() {
    return sequence;
  }

  /** Returns the last lines of the trace. */
  public String traceTail() {
    return String.join("\n", traceTail);
  }
}
