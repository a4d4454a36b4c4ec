package dev.isochrone.chaos.sim;

import dev.isochrone.hlc.PhysicalClock;

/** A wall clock with offset, drift and jumps. */
final class SimulatedClock implements PhysicalClock {
  private static final long START_MILLIS = 1_700_000_000_000L;
  private static final long MILLION = 1_000_000;

  private final SimulationScheduler scheduler;
  private long sinceMillis;
  private long offsetMillis;
  private long driftPerMillion;

  public SimulatedClock(SimulationScheduler scheduler, long offsetMillis) {
    this.scheduler = scheduler;
    this.offsetMillis = offsetMillis;
  }

  @Override
  public long millis() {
    return START_MILLIS + scheduler.millis() + offset();
  }

  public void jump(long millis) {
    offsetMillis = offset() + millis;
    sinceMillis = scheduler.millis();
  }

  public void drift(long perMillion) {
    jump(0);
    driftPerMillion = perMillion;
  }

  /** Synchronizes the clock again. */
  public void synchronize() {
    drift(0);
    offsetMillis = 0;
  }

  private long offset() {
    return offsetMillis + (scheduler.millis() - sinceMillis) * driftPerMillion / MILLION;
  }
}
