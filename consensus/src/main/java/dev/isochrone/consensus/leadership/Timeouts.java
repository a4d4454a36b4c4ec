package dev.isochrone.consensus.leadership;

import java.time.Duration;

/** Schedules timeouts, on the node's scheduler or in the virtual time of a simulation. */
@FunctionalInterface
public interface Timeouts {
  /** Runs the action once after the delay. Thread-safe; does not block. */
  void after(Duration wait, Runnable action);
}
