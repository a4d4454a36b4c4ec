package dev.isochrone.zone.partition.replica;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Says whether a replica needs its periodic work, so that a node with many idle partitions does not
 * poll them all. A replica is idle after {@code AWAKE_TICKS} ticks without a {@link #wake}. It also
 * wakes by itself every {@code CYCLE_TICKS} ticks, so a missing call delays work but never stops
 * it. Thread-safe.
 */
final class Activity {
  /** Two seconds, in which each of the node's polling threads sees the replica several times. */
  static final int AWAKE_TICKS = 10;

  /** A minute. */
  static final int CYCLE_TICKS = 300;

  private final AtomicInteger quietTicks = new AtomicInteger();

  /** Call it after a change that may cause work, and in each tick that finds work. */
  void wake() {
    quietTicks.set(0);
  }

  void tick() {
    quietTicks.updateAndGet(ticks -> (ticks + 1) % CYCLE_TICKS);
  }

  boolean isIdle() {
    return quietTicks.get() > AWAKE_TICKS;
  }
}
