package dev.isochrone.consensus.simulation;

import dev.isochrone.consensus.LogPosition;
import java.util.List;

/** A message between simulated Raft members. Each contains its sender's term. */
sealed interface RaftMessage {
  long term();

  /**
   * A candidate asks for a vote.
   *
   * @param last the last position in the candidate's log
   */
  record VoteRequest(long term, LogPosition last) implements RaftMessage {}

  /** The answer to a {@link VoteRequest}. */
  record VoteReply(long term, boolean granted) implements RaftMessage {}

  /**
   * Entries to append after {@code previous}; a heartbeat if there are none.
   *
   * @param committed the leader's commit index
   */
  record Append(long term, LogPosition previous, List<SimulatedLogEntry> entries, long committed)
      implements RaftMessage {
    public Append {
      entries = List.copyOf(entries);
    }
  }

  /**
   * The answer to an {@link Append}.
   *
   * @param matches whether the follower's log contains {@code previous}
   * @param index if it does, the index up to which the follower's log is synced and equal to the
   *     leader's; otherwise the index after which the leader should try again
   */
  record AppendReply(long term, boolean matches, long index) implements RaftMessage {}

  /**
   * The follower needs entries that were purged, so it must fetch a state first.
   *
   * @param purgedUpTo the index after which the leader's log begins
   */
  record StateRequired(long term, long purgedUpTo) implements RaftMessage {}

  /** Tells the member to start an election immediately, for a leadership transfer. */
  record TimeoutNow(long term) implements RaftMessage {}
}
