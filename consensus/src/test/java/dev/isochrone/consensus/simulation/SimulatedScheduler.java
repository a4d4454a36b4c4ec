package dev.isochrone.consensus.simulation;

import dev.isochrone.consensus.MemberId;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Runs actions in virtual time, one at a time. Either all run on one thread, or each member has a
 * thread on which its state machine may block.
 */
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

  /** The same for a timeout, which need not run once it is outdated. */
  default void afterUnless(
      MemberId member, long millis, BooleanSupplier isOutdated, Runnable action) {
    after(member, millis, action);
  }

  /**
   * Delivers a message. A scheduler with a network of its own may take another time, or lose it.
   */
  default void send(MemberId from, MemberId to, long millis, Runnable arrival) {
    after(to, millis, arrival);
  }

  /** Runs an action as soon as the member is between two of its actions. */
  default CompletableFuture<Void> runOn(MemberId member, Runnable action) {
    action.run();
    return CompletableFuture.completedFuture(null);
  }
}
