package dev.isochrone.consensus.simulation;

import dev.isochrone.consensus.MemberId;

/** Runs actions in virtual time on a single thread. */
public interface SimulatedScheduler {
  /** The virtual time, in milliseconds since the start of the simulation. */
  long millis();

  /**
   * Runs the action after this many milliseconds. Actions for the same time run in the order in
   * which they were added.
   */
  void after(long millis, Runnable action);

  /** The same for an action of a member. It runs later if the member's process is paused. */
  default void after(MemberId member, long millis, Runnable action) {
    after(millis, action);
  }
}
