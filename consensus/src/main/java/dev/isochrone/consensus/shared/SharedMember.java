package dev.isochrone.consensus.shared;

import dev.isochrone.consensus.Confirmation;
import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.MemberStatus;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ProposeOutcome;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.consensus.StateTransfer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One state machine of a {@link SharedLog}, and the {@link Group} through which that state machine
 * uses the log. A shared log is one Raft group for several state machines, such as partitions. Each
 * entry has a <i>section</i> for each state machine that it concerns. "Member" here means such a
 * state machine, and not a server of the Raft group. A member can leave its log and continue in
 * another log.
 *
 * <p>A <i>fork</i>, such as the child of a split, gets its first state when another state machine
 * of the log applies an entry. That entry is its <i>birth</i>, and until then it is <i>unborn</i>.
 *
 * <pre>
 *   state     proposes and confirms   entered by
 *   unborn    confirms only           the constructor, for a fork without a state
 *   serving   once the log starts     the constructor, moveTo, setLeaving(false)
 *   leaving   no                      setLeaving(true)
 *   left      no                      setLeft; only moveTo ends this state
 * </pre>
 */
final class SharedMember<P extends Proposal> implements Group<P> {
  private volatile SharedLog log;

  /** Whether the leader has proposed that this member leaves the log. */
  private volatile boolean isLeaving;

  /** Whether this member has left the log, and waits for its next log. */
  private volatile boolean hasLeft;

  private final int number;
  private final ReplicatedStateMachine<P> state;
  private final StateTransfer transfer;

  /** The term in which this state machine was told that it leads; 0 if it does not. */
  private volatile long leaderTerm;

  /** The last entry with a section for this state machine. Only for apply and install. */
  private LogPosition applied;

  private final boolean isFork;
  private volatile boolean isUnborn;

  /** The first entry that this member has skipped while it was unborn. */
  private volatile Optional<LogPosition> firstSkipped = Optional.empty();

  /** The size of its section in the entry that is being applied. */
  private int sectionBytes;

  SharedMember(
      SharedLog log,
      int number,
      ReplicatedStateMachine<P> state,
      StateTransfer transfer,
      boolean isFork) {
    this.log = log;
    this.number = number;
    this.state = state;
    this.transfer = transfer;
    this.applied = state.durableUpTo();
    this.isFork = isFork;
    this.isUnborn = isFork && applied.equals(LogPosition.START);
  }

  boolean isUnborn() {
    return isUnborn;
  }

  /**
   * Whether this member is the log's <i>founder</i>: it has the log's number, and is no fork. While
   * the founder is alone, entries have no sections.
   */
  boolean isFounderOf(int logNumber) {
    return !isFork && number == logNumber;
  }

  Optional<ReplicatedStateMachine<?>> findUnborn(int other) {
    return log.findUnborn(other);
  }

  /**
   * How far this member lets the log be purged; empty if it sets no limit. The limit is its
   * checkpoint. An unborn fork has none, and sets no limit while it just waits for its birth. If an
   * entry has had a section for it, it has missed its birth, and must fetch a state from another
   * server. The limit is then that first skipped entry, because the fork needs the entries after
   * the fetched state.
   */
  Optional<LogPosition> purgeableUpTo() {
    return isUnborn ? firstSkipped : Optional.of(state.checkpointedUpTo());
  }

  int number() {
    return number;
  }

  ReplicatedStateMachine<P> state() {
    return state;
  }

  // Called by the shared state machine

  /**
   * Applies a section, unless the state already contains it: each state machine has its own durable
   * position, and the log is replayed from the lowest one.
   */
  void apply(LogPosition position, ByteBuffer bytes, @Nullable P proposal) {
    sectionBytes = bytes.remaining();
    if (isUnborn) {
      firstSkipped = Optional.of(firstSkipped.orElse(position));
      state.onSkipped(bytes);
    } else if (position.isAfter(applied)) {
      state.apply(position, bytes, proposal);
      applied = position;
    } else {
      state.onSkipped(bytes);
    }
  }

  /**
   * Sets whether this member is about to leave the log, and so stops serving. The leader calls it
   * when it proposes the leaving, and does not wait until it has applied that entry. Followers may
   * apply the entry first, and elect a leader in the next log. If the present leader still served
   * then, the member would have two leaders.
   */
  void setLeaving(boolean leaving) {
    isLeaving = leaving;
  }

  /** Whether this member serves nothing, because it leaves the log or has left it. */
  boolean isLeaving() {
    return isLeaving || hasLeft;
  }

  /** Whether this member can move to another log. */
  boolean hasLeft() {
    return hasLeft;
  }

  /** Notes that this member has left the log, possibly before this process started. */
  void setLeft() {
    hasLeft = true;
    state.onLeft(/* hasLeft= */ true);
  }

  /** Applies the last entry of the log that this state machine leaves, or has left before. */
  void endLog(LogPosition position) {
    if (!isUnborn && position.isAfter(applied)) {
      state.onLogEnd(position);
      applied = position;
    }
  }

  void onLeadershipChange(long term, boolean isLeader) {
    if (!isUnborn) {
      leaderTerm = isLeader ? term : 0;
      state.onLeadershipChange(term, isLeader);
    }
  }

  /** Continues in another log, which has not started yet. */
  void moveTo(SharedLog next) {
    if (leaderTerm > 0) {
      onLeadershipChange(leaderTerm, /* isLeader= */ false);
    }
    log = next;
    isLeaving = false;
    hasLeft = false;
    state.onLeft(/* hasLeft= */ false);
  }

  /**
   * Called after all sections of an entry are applied. An unborn fork that has got its state from
   * this entry is born here. A member that was born earlier learns how many bytes of the entry were
   * for others.
   *
   * @param ledTerm the term in which this node leads the log; 0 if it does not
   */
  void endEntry(LogPosition position, int entryBytes, long ledTerm) {
    if (isUnborn && state.durableUpTo().equals(position)) {
      applied = position;
      isUnborn = false;
      if (ledTerm > 0) {
        onLeadershipChange(ledTerm, /* isLeader= */ true);
      }
    } else if (!isUnborn && !hasLeft) {
      state.onSharedEntry(position, entryBytes - sectionBytes);
    }
    sectionBytes = 0;
  }

  StateSource fetch(MemberId from) throws IOException {
    return transfer.fetch(from);
  }

  /**
   * Replaces the state, unless this member has already reached the source's position, because an
   * earlier install brought it further than the log. An unborn fork is born by an install.
   */
  void install(StateSource source) throws IOException {
    if (source.position().isAfter(applied)) {
      state.install(source);
      applied = source.position();
      isUnborn = false;
    }
  }

  // Group

  @Override
  public GroupId id() {
    return log.id();
  }

  @Override
  public MemberId self() {
    return log.self();
  }

  @Override
  public CompletableFuture<ProposeOutcome> propose(P proposal) {
    return log.propose(this, proposal);
  }

  /** The group that this state machine may use; empty before its start, and while it leaves. */
  private Optional<Group<SharedEntry>> serving() {
    return isLeaving() ? Optional.empty() : log.group();
  }

  @Override
  public long term() {
    return log.group().map(Group::term).orElse(0L);
  }

  @Override
  public boolean isLeader() {
    return serving().map(Group::isLeader).orElse(false);
  }

  @Override
  public Optional<MemberId> leader() {
    return serving().flatMap(Group::leader);
  }

  @Override
  public CompletableFuture<Confirmation> confirmLeadership() {
    return serving().map(Group::confirmLeadership).orElseGet(SharedMember::notConfirmed);
  }

  @Override
  public CompletableFuture<Confirmation> confirmLease() {
    return serving().map(Group::confirmLease).orElseGet(SharedMember::notConfirmed);
  }

  private static CompletableFuture<Confirmation> notConfirmed() {
    return CompletableFuture.completedFuture(Confirmation.NOT_CONFIRMED);
  }

  /** Transfers the leadership for all state machines of the log. */
  @Override
  public CompletableFuture<Boolean> transfer(MemberId to) {
    return log.group()
        .map(group -> group.transfer(to))
        .orElseGet(() -> CompletableFuture.completedFuture(false));
  }

  @Override
  public void resign() {
    log.group().ifPresent(Group::resign);
  }

  @Override
  public List<Member> members() {
    return log.group().map(Group::members).orElse(List.of());
  }

  @Override
  public Optional<Set<MemberId>> settledMembers() {
    return log.group().flatMap(Group::settledMembers);
  }

  /** Changes the members for all state machines of the log. */
  @Override
  public CompletableFuture<Optional<String>> changeMembers(List<Member> target) {
    return log.group()
        .map(group -> group.changeMembers(target))
        .orElseGet(() -> CompletableFuture.completedFuture(Optional.of("the log has not started")));
  }

  /** The size of the whole log. */
  @Override
  public long logBytes() {
    return log.group().map(Group::logBytes).orElse(0L);
  }

  @Override
  public long commitIndex() {
    return log.group().map(Group::commitIndex).orElse(-1L);
  }

  @Override
  public MemberStatus status() {
    return log.group()
        .map(Group::status)
        .orElseGet(() -> new MemberStatus(true, 0, -1, -1, -1, new MemberStatus.Disconnected()));
  }

  /** Stops the log for all its state machines. */
  @Override
  public void close() {
    log.close();
  }
}
