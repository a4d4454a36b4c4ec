package dev.isochrone.consensus.ratis;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Decides when a leader pauses before it sends to one follower. Only that follower's appender may
 * use it.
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

  /** Whether a pause begins; {@link #end} must follow then. */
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
