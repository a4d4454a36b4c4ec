package dev.isochrone.consensus.ratis;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Decides when a leader pauses before it sends entries to one follower. A commit needs only a
 * majority, so a follower that the last commit did not need can get fewer, larger requests. At most
 * one follower pauses at a time. Only this follower's appender, the thread that sends to it, may
 * use the object.
 *
 * <p>A follower that pauses stays behind, so it would go on pausing even if it is the faster one.
 * Therefore it regularly gets a trial without pauses, in which a slower follower falls behind and
 * takes its place.
 */
final class FollowerPauses {
  static final int PAUSES_BETWEEN_TRIALS = 100;
  static final int TRIAL_CHECKS = 32;

  private final AtomicBoolean isAnyPausing;
  private int pauses;
  private int trialChecksLeft;

  /**
   * Creates the state of one follower.
   *
   * @param isAnyPausing shared by the followers of a leader, because two pauses at once would stop
   *     the commits
   */
  FollowerPauses(AtomicBoolean isAnyPausing) {
    this.isAnyPausing = isAnyPausing;
  }

  /**
   * Begins a pause if entries were committed without this follower, it is not in a trial, and no
   * other follower pauses. If this returns true, the caller pauses and then calls {@link #end}.
   */
  boolean tryBegin(long commitIndex, long matchIndex) {
    if (trialChecksLeft > 0) {
      trialChecksLeft--;
      return false;
    }
    boolean wasNotNeeded = matchIndex < commitIndex;
    return wasNotNeeded && isAnyPausing.compareAndSet(false, true);
  }

  void end() {
    isAnyPausing.set(false);
    if (++pauses == PAUSES_BETWEEN_TRIALS) {
      pauses = 0;
      trialChecksLeft = TRIAL_CHECKS;
    }
  }
}
