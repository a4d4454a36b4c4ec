package dev.isochrone.consensus.ratis;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;

/**
 * Limits the commit index of a leader's append requests to entries that this member is known to
 * share with the leader.
 *
 * <p>An append request without a previous entry proves nothing about this member's log beyond the
 * entries that it contains. The member may commit up to the last of those, or nothing if there are
 * none (Raft, figure 2, AppendEntries, rule 5).
 *
 * <p>Ratis 3.3.1 treats entry 0 as shared in this case and commits one entry too many, even if a
 * former leader wrote it. Its leaders send such heartbeats to members that were down or have not
 * answered yet. A member that was elected first and reached no other member then applied its own
 * entry 0, and rejected the entries of all later leaders.
 *
 * <p>Thread-safe.
 */
final class CommitIndexGuard extends RequestGuard {
  /** The commit index of a leader that knows no committed entry. */
  private static final long NOTHING = -1;

  @Override
  AppendEntriesRequestProto onAppend(AppendEntriesRequestProto append) {
    long limit = commitLimit(append);
    return append.getLeaderCommit() > limit
        ? append.toBuilder().setLeaderCommit(limit).build()
        : append;
  }

  private static long commitLimit(AppendEntriesRequestProto append) {
    if (append.hasPreviousLog()) {
      return Long.MAX_VALUE; // with a previous entry, Ratis computes the limit correctly
    }
    int entries = append.getEntriesCount();
    return entries == 0 ? NOTHING : append.getEntries(entries - 1).getIndex();
  }
}
