package dev.isochrone.chaos.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The network between regions: slow, and unreliable while faults are injected. */
final class SimulatedWan {
  private static final long DELAY_MIN_MILLIS = 20;
  private static final long DELAY_MAX_MILLIS = 120;
  private static final long EXTRA_DELAY_MAX_MILLIS = 1_500;

  private record Direction(int from, int to) implements Comparable<Direction> {
    @Override
    public int compareTo(Direction direction) {
      return from != direction.from
          ? Integer.compare(from, direction.from)
          : Integer.compare(to, direction.to);
    }
  }

  private final SimulationScheduler scheduler;
  private final Set<Direction> cuts = new TreeSet<>();
  private final Set<Direction> severed = new TreeSet<>();
  private final Set<Direction> paused = new TreeSet<>();
  private final List<SimulatedStream> streams = new ArrayList<>();
  private boolean isUnreliable = true;

  SimulatedWan(SimulationScheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** One direction of a stream. */
  final class Lane {
    private final Direction direction;
    private final boolean isOrdered = !isUnreliable || scheduler.chance(75);
    private long lastMillis;
    private boolean closed;

    private Lane(Direction direction) {
      this.direction = direction;
    }

    /** Delivers the message once, twice, late, or not at all. */
    void send(Runnable arrival) {
      if (closed || cuts.contains(direction) || severed.contains(direction)) {
        return;
      }
      long delay = scheduler.between(DELAY_MIN_MILLIS, DELAY_MAX_MILLIS);
      if (isUnreliable && scheduler.chance(3)) {
        delay += scheduler.between(0, EXTRA_DELAY_MAX_MILLIS);
      }
      if (isOrdered) {
        delay = Math.max(delay, lastMillis - scheduler.millis());
        lastMillis = scheduler.millis() + delay;
        scheduler.after(delay, arrival);
        return;
      }
      if (!scheduler.chance(10)) {
        scheduler.after(delay, arrival);
      }
      if (scheduler.chance(20)) {
        scheduler.after(delay + scheduler.between(0, EXTRA_DELAY_MAX_MILLIS), arrival);
      }
    }

    void close() {
      closed = true;
    }
  }

  Lane lane(SimulatedRegion from, SimulatedRegion to) {
    return new Lane(new Direction(from.number(), to.number()));
  }

  void addStream(SimulatedStream stream) {
    streams.removeIf(SimulatedStream::hasEnded);
    streams.add(stream);
  }

  /** Breaks a random open stream, if there is one. */
  void breakRandomStream() {
    if (!streams.isEmpty()) {
      scheduler.trace("breaking a stream");
      streams.remove(scheduler.random().nextInt(streams.size())).cut();
    }
  }

  void cut(SimulatedRegion from, SimulatedRegion to) {
    scheduler.trace("cut " + from.peer() + " => " + to.peer());
    cuts.add(new Direction(from.number(), to.number()));
  }

  /** Cuts a direction so that {@link #heal} does not repair it. */
  void sever(SimulatedRegion from, SimulatedRegion to) {
    scheduler.trace("sever " + from.peer() + " => " + to.peer());
    severed.add(new Direction(from.number(), to.number()));
  }

  void reconnect(SimulatedRegion a, SimulatedRegion b) {
    severed.remove(new Direction(a.number(), b.number()));
    severed.remove(new Direction(b.number(), a.number()));
  }

  void heal() {
    scheduler.trace("healing the network between regions");
    cuts.clear();
  }

  void setPaused(SimulatedRegion from, SimulatedRegion to, boolean isPaused) {
    scheduler.trace((isPaused ? "pause " : "resume ") + from.peer() + " => " + to.peer());
    Direction direction = new Direction(from.number(), to.number());
    var _ = isPaused ? paused.add(direction) : paused.remove(direction);
  }

  boolean isPaused(SimulatedRegion from, SimulatedRegion to) {
    return paused.contains(new Direction(from.number(), to.number()));
  }

  /** Ends all faults: new streams are as reliable as those of gRPC, and none breaks. */
  void stopFaults() {
    isUnreliable = false;
    heal();
  }
}
