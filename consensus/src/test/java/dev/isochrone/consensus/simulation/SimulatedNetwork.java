package dev.isochrone.consensus.simulation;

import dev.isochrone.consensus.MemberId;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Delivers messages between simulated members with delay, loss, duplication and reordering. Members
 * can be disconnected from each other. All calls must be made on the simulation's thread.
 */
public final class SimulatedNetwork {
  /** Spares the time to describe each message. */
  public static final Consumer<String> NO_TRACE = line -> {};

  private record Pair(MemberId from, MemberId to) implements Comparable<Pair> {
    @Override
    public int compareTo(Pair pair) {
      int byFrom = from.compareTo(pair.from);
      return byFrom != 0 ? byFrom : to.compareTo(pair.to);
    }
  }

  private final SimulatedScheduler scheduler;
  private final RandomGenerator random;
  private final Consumer<String> trace;
  private final Set<Pair> cuts = new TreeSet<>();
  private FaultProfile faultProfile;

  /**
   * Creates a network without disconnected members.
   *
   * @param trace receives a line for each message and each change; the same seed gives the same
   *     lines
   */
  public SimulatedNetwork(
      SimulatedScheduler scheduler,
      RandomGenerator random,
      FaultProfile faultProfile,
      Consumer<String> trace) {
    this.scheduler = scheduler;
    this.random = random;
    this.faultProfile = faultProfile;
    this.trace = trace;
  }

  public void setFaultProfile(FaultProfile next) {
    faultProfile = next;
    record("faults " + next);
  }

  /** Drops messages in this direction. Messages that are already on their way still arrive. */
  public void cutOneWay(MemberId from, MemberId to) {
    cuts.add(new Pair(from, to));
    record("cut " + from + "->" + to);
  }

  public void cut(MemberId a, MemberId b) {
    cutOneWay(a, b);
    cutOneWay(b, a);
  }

  /** Reconnects all members. */
  public void heal() {
    cuts.clear();
    record("heal");
  }

  boolean isCut(MemberId from, MemberId to) {
    return cuts.contains(new Pair(from, to));
  }

  /** Runs the arrival once, twice or never, depending on the faults. */
  @SuppressWarnings("ReferenceEquality") // The constant is a marker.
  void send(MemberId from, MemberId to, Object message, Runnable arrival) {
    boolean lost = chance(faultProfile.dropPercent()) || isCut(from, to);
    if (trace != NO_TRACE) {
      record(from + "->" + to + " " + message + (lost ? " lost" : ""));
    }
    if (lost) {
      return;
    }
    scheduler.send(from, to, delay(), arrival);
    if (chance(faultProfile.duplicatePercent())) {
      scheduler.send(from, to, delay(), arrival);
    }
  }

  /** The duration of the next log sync. */
  long syncMillis() {
    return random.nextLong(1, faultProfile.syncMaxMillis() + 1L);
  }

  /** A random duration between two values, both inclusive. */
  long randomMillis(long minMillis, long maxMillis) {
    return random.nextLong(minMillis, maxMillis + 1);
  }

  SimulatedScheduler scheduler() {
    return scheduler;
  }

  void record(String line) {
    trace.accept(line);
  }

  private long delay() {
    return random.nextLong(1, faultProfile.delayMaxMillis() + 1L);
  }

  private boolean chance(int percent) {
    return percent > 0 && random.nextInt(100) < percent;
  }
}
