package dev.isochrone.zone.health.watchdog;

import dev.isochrone.consensus.MemberStatus;

/**
 * The progress of a replica at one moment.
 *
 * @param isServing whether it accepts proposals: it leads and has applied the first entry of its
 *     term
 * @param isProposing whether there are proposals without a result
 * @param isFlushing whether apply may be waiting for a flush that is not overdue yet
 * @param stepsInEntries grows while apply advances within a long entry
 */
public record ProgressSample(
    MemberStatus memberStatus,
    boolean isServing,
    boolean isProposing,
    boolean isFlushing,
    long stepsInEntries) {
  public ProgressSample(
      MemberStatus memberStatus, boolean isServing, boolean isProposing, boolean isFlushing) {
    this(memberStatus, isServing, isProposing, isFlushing, /* stepsInEntries= */ 0);
  }
}
