package dev.isochrone.consensus;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * One member of a Raft group. All methods are thread-safe and, except {@link #close}, never block.
 * Futures complete on threads of the implementation, so their dependent stages must not block. No
 * future completes exceptionally.
 */
public interface Group<P extends Proposal> extends AutoCloseable {
  GroupId id();

  MemberId self();

  /**
   * Appends the proposal to the log if this member is the leader. Proposals made by one thread are
   * appended in the order of the calls.
   */
  CompletableFuture<ProposeOutcome> propose(P proposal);

  /**
   * This member's current term. It never decreases, and it increases before this member votes in a
   * later term.
   */
  long term();

  /**
   * Whether this member is the leader and has applied its term's first entry, according to its own
   * state. Another member may have been elected since; see {@link #confirmLeadership}.
   */
  boolean isLeader();

  /** The leader of the current term, as far as this member knows. */
  Optional<MemberId> leader();

  /**
   * Confirms with a majority that this member is the leader, in a round that starts after this
   * call.
   */
  CompletableFuture<Confirmation> confirmLeadership();

  /**
   * Checks the leader's lease, which its followers' answers renew. This is cheaper than {@link
   * #confirmLeadership}, but relies on the members' clocks: the answer can be wrong if one runs
   * more than 10 % faster than another, or if the process is paused between the answer and its use.
   * A leader without a lease may ask a majority instead.
   */
  CompletableFuture<Confirmation> confirmLease();

  /**
   * Transfers the leadership to another member. Completes with true once that member leads, or with
   * false if this takes too long or this member is not the leader.
   */
  CompletableFuture<Boolean> transfer(MemberId to);

  /**
   * Gives up the leadership, so that another member is elected. Also ends a change of the members
   * that does not advance.
   */
  void resign();

  /** The members of the group as this member knows them, ascending by id. */
  List<Member> members();

  /**
   * The members, if this member knows that their last change is committed; empty while they change.
   */
  Optional<Set<MemberId>> settledMembers();

  /**
   * Makes the next step towards these members, if this member is the leader: one joins or one
   * leaves. A new member must have joined without members, and first receives the complete state.
   * The group works meanwhile. Completes empty once the step is committed, or with the reason why
   * it failed. Either way it can be repeated until {@link #settledMembers} is the target. A leader
   * that is not in the target must transfer its leadership before the last step.
   */
  CompletableFuture<Optional<String>> changeMembers(List<Member> target);

  /**
   * The size of this member's log on disk in bytes, including preallocated space. Reads the size of
   * each log file, which takes a few microseconds per file: use it for status and metrics, not for
   * each request.
   */
  long logBytes();

  /** The last index that this member knows to be committed; -1 if there is none. */
  long commitIndex();

  /** The progress and role of this member. Does not wait for locks of the log. */
  MemberStatus status();

  /**
   * Stops this member in this process. It remains a member of the group, and its data stays on
   * disk. The outcome of pending proposals becomes unknown. Further calls do nothing.
   */
  @Override
  void close();
}
