package dev.isochrone.consensus;

import java.util.Set;

/**
 * An entry that a leader proposes to its group, with anything the proposer needs to process the
 * result.
 *
 * <p>On the member that proposed it, {@link ReplicatedStateMachine#onAppend} and {@link
 * ReplicatedStateMachine#apply} receive this object. All other members, and the same member after a
 * restart or a loss of leadership, receive only the bytes.
 */
public interface Proposal {
  /**
   * The encoded entry. Only {@link ReplicatedStateMachine#onAppend} may change its content, and
   * never its length. No one may change it afterwards.
   */
  byte[] entry();

  /**
   * The numbers of the state machines that must all get this proposal in one entry, if several
   * share one Raft log, as the partitions on the same nodes do. Empty if the proposal is only for
   * the state machine that proposes it.
   */
  default Set<Integer> sharers() {
    return Set.of();
  }

  /**
   * Whether the leader may append this proposal in a term. If not, the proposal is refused with
   * {@code NOT_LEADER}. A proposer that has decided by what it knew as the leader of one term
   * allows only that term: it may lose and regain the leadership before the proposal is appended.
   */
  default boolean isValidIn(long term) {
    return true;
  }
}
