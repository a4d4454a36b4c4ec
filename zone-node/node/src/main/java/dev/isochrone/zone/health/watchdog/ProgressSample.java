package dev.isochrone.zone.health.watchdog;

import dev.isochrone.consensus.MemberStatus;

/**
 * The progress of a replica at one moment. The node's watchdog compares such samples over time, to
 * find a replica that has work but does not advance.
 *
 * @param memberStatus the replica's status in its Raft group
 * @param isServing whether it accepts proposals: it leads and has applied the first entry of its
 *     term
 * @param isProposing whether there are proposals without a result
 * @param isFlushing whether apply may be waiting for a flush of the store that is not overdue yet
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
