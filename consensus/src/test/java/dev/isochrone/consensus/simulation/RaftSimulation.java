package dev.isochrone.consensus.simulation;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/**
 * A deterministic simulation for one or more {@link SimulatedGroup}s: scheduler, random generator,
 * network and a trace of all messages. The caller drives it step by step. The same seed gives the
 * same trace. Larger simulations provide their own scheduler instead.
 */
public final class RaftSimulation implements SimulatedScheduler {
  private record Pending(long atMillis, long sequence, Runnable action) {}

  private final PriorityQueue<Pending> pending =
      new PriorityQueue<>(
          Comparator.comparingLong(Pending::atMillis).thenComparingLong(Pending::sequence));
  private final RandomGenerator random;
  private final SimulatedNetwork network;
  private final StringBuilder trace = new StringBuilder();
  private long nowMillis;
  private long sequence;

  public RaftSimulation(long seed, FaultProfile faultProfile) {
    this.random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    this.network = new SimulatedNetwork(this, random, faultProfile, this::record);
  }

  public RandomGenerator random() {
    return random;
  }

  public SimulatedNetwork network() {
    return network;
  }

  @Override
  public long millis() {
    return nowMillis;
  }

  @Override
  public void after(long millis, Runnable action) {
    pending.add(new Pending(nowMillis + millis, sequence++, action));
  }

  /** Runs the next action. Virtual time advances only between actions. */
  public void step() {
    Pending next = pending.poll();
    if (next == null) {
      throw new IllegalStateException("no actions left at " + nowMillis + " ms");
    }
    nowMillis = next.atMillis();
    next.action().run();
  }

  /** Runs actions until the condition holds; fails after {@code stepsMax} actions. */
  public void runUntil(BooleanSupplier condition, int stepsMax) {
    for (int steps = 0; !condition.getAsBoolean(); steps++) {
      if (steps == stepsMax) {
        throw new AssertionError("no progress after " + steps + " steps at " + nowMillis + " ms");
      }
      step();
    }
  }

  /** Runs actions until the given virtual time has passed. */
  public void runFor(long millis) {
    long until = nowMillis + millis;
    after(millis, () -> {});
    while (nowMillis < until) {
      step();
    }
  }

  void record(String line) {
    trace.append(nowMillis).append(' ').append(line).append('\n');
  }

  /** All messages and events so far, one per line, with their time. */
  public String trace() {
    return trace.toString();
  }
}
