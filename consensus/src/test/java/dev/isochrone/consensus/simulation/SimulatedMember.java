package dev.isochrone.consensus.simulation;

import dev.isochrone.consensus.Confirmation;
import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.consensus.GroupContext;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.MemberStatus;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ProposeOutcome;
import dev.isochrone.consensus.ProposeOutcome.Reason;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.consensus.leadership.ConfirmationRounds;
import dev.isochrone.consensus.leadership.LeadershipConfirmer;
import dev.isochrone.consensus.leadership.Membership;
import dev.isochrone.consensus.leadership.Timeouts;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * One run of a simulated group member, from start to crash or stop: a {@link SimulatedRaft} with a
 * state machine. All calls must be made on the simulation's thread.
 */
final class SimulatedMember<P extends Proposal>
    implements Group<P>, SimulatedRaft.StateMachineCallback {
  private static final int PENDING_MAX = 4_096;
  private static final int CONFIRMATIONS_MAX = 65_536;
  private static final int TRANSFER_ELECTIONS = 4;

  private record Pending<P>(P proposal, CompletableFuture<ProposeOutcome> outcome) {}

  /**
   * What all members of the group share.
   *
   * @param ids the present members, ascending; only the group changes the list
   * @param addresses of the members that have one
   */
  record Shared(
      GroupId id,
      List<MemberId> ids,
      Map<MemberId, Member> addresses,
      GroupConfig config,
      SimulatedNetwork network,
      MemberChange change) {
    List<Member> members() {
      return ids.stream()
          .map(id -> addresses.getOrDefault(id, new Member(id, "simulated", ids.indexOf(id) + 1)))
          .toList();
    }
  }

  /** Changes the members for a leader; returns why it can't. */
  @FunctionalInterface
  interface MemberChange {
    Optional<String> apply(Group<?> leader, List<MemberId> next);
  }

  private final Shared shared;
  private final MemberId self;
  private final ReplicatedStateMachine<P> state;
  private final GroupContext context;
  private final MemberLog log;
  private final SimulatedRaft raft;
  private final LeadershipConfirmer leadershipConfirmer;

  private final Deque<Pending<P>> waiting = new ArrayDeque<>();
  private final Map<LogPosition, Pending<P>> appended = new TreeMap<>(Comparator.naturalOrder());
  private long applied; // the last applied index, including the first entries of terms
  // The term in which the state machine was told that it leads; 0 if there is none.
  private long servingTerm;
  private boolean transferring;
  private boolean ended;

  SimulatedMember(
      Shared shared,
      MemberId self,
      ReplicatedStateMachine<P> state,
      GroupContext context,
      MemberLog log,
      BiConsumer<MemberId, RaftMessage> sender) {
    this.shared = shared;
    this.self = self;
    this.state = state;
    this.context = context;
    this.log = log;
    this.applied = state.durableUpTo().index();
    if (applied < log.base().index() || applied > log.syncedIndex()) {
      throw new IllegalStateException(
          "the state at " + applied + " does not match the log, which starts after " + log.base());
    }
    this.raft =
        new SimulatedRaft(self, shared.ids(), shared.config(), log, shared.network(), sender, this);
    this.leadershipConfirmer =
        new LeadershipConfirmer(
            self,
            this::term,
            context.peerTerms(),
            new ConfirmationRounds<>(() -> Membership.of(shared.ids()), CONFIRMATIONS_MAX),
            timeouts(),
            shared.config().confirmTimeout());
  }

  void start() {
    raft.start(applied);
  }

  void receive(MemberId from, RaftMessage message) {
    raft.receive(from, message);
  }

  void onMembersChanged() {
    var _ = onOwnThread(raft::onMembersChanged);
  }

  private CompletableFuture<Void> onOwnThread(Runnable action) {
    return shared.network().scheduler().runOn(self, action);
  }

  /** Ends this run together with its process, so nothing that waits is told. */
  void halt() {
    ended = true;
    raft.stop();
  }

  /** Whether this run has ended, by a crash, a close or a failure. */
  boolean hasEnded() {
    return ended;
  }

  // Callbacks of the Raft log

  @Override
  public void onCommitAdvanced() {
    while (!ended && applied < raft.applicableUpTo()) {
      SimulatedLogEntry entry = log.entry(applied + 1);
      if (entry.content().isPresent() && !apply(entry)) {
        return;
      }
      applied++;
      if (entry.content().isEmpty() && raft.isLeader() && entry.position().term() == raft.term()) {
        startLeading(raft.term());
      }
    }
  }

  private boolean apply(SimulatedLogEntry entry) {
    Pending<P> pending = appended.remove(entry.position());
    try {
      state.apply(
          entry.position(),
          entry.content().orElseThrow().asReadOnlyBuffer(),
          pending == null ? null : pending.proposal());
    } catch (RuntimeException | Error e) {
      if (pending != null) {
        pending.outcome().complete(new ProposeOutcome.Unknown("apply threw"));
      }
      fail(e);
      return false;
    }
    if (pending != null) {
      pending.outcome().complete(new ProposeOutcome.Applied(entry.position()));
    }
    return true;
  }

  private void startLeading(long term) {
    servingTerm = term;
    state.onLeadershipChange(term, true);
    leadershipConfirmer.onElected(term);
  }

  @Override
  public void onLeadershipLost(long term) {
    endAppended("lost leadership");
    transferring = false;
    if (servingTerm != 0) {
      servingTerm = 0;
      leadershipConfirmer.onLeadershipLost(term);
      state.onLeadershipChange(term, false);
    }
  }

  @Override
  public void onStateRequired(MemberId leader) {
    StateSource source;
    try {
      source = context.transfer().fetch(leader);
    } catch (IOException e) {
      shared.network().record(self + " gets no state from " + leader);
      return; // the leader repeats its request
    }
    if (source.position().index() <= applied) {
      raft.reportCommitted();
      return;
    }
    install(source);
  }

  private void install(StateSource source) {
    try (source) {
      state.install(source);
      source.onInstalled();
    } catch (IOException | RuntimeException | Error e) {
      fail(e);
      return;
    }
    shared.network().record(self + " installed " + source.position());
    applied = source.position().index();
    raft.onInstalled(source.position());
  }

  // Shutdown

  private void fail(Throwable cause) {
    shared.network().record(self + " stops: " + cause.getMessage());
    end("the Raft member stopped after an error");
    shared
        .network()
        .scheduler()
        .after(self, 0, () -> context.failureListener().onStopped(shared.id(), cause));
  }

  /**
   * Ends this run and completes everything that still waits. The state machine is not called again.
   */
  void end(String why) {
    if (ended) {
      return;
    }
    ended = true;
    servingTerm = 0;
    raft.stop();
    endAppended(why);
    waiting.forEach(pending -> pending.outcome().complete(refusal(Reason.CLOSED)));
    waiting.clear();
    leadershipConfirmer.onLeadershipLost(Long.MAX_VALUE);
  }

  private void endAppended(String why) {
    List<Pending<P>> ended = new ArrayList<>(appended.values());
    appended.clear();
    ended.forEach(pending -> pending.outcome().complete(new ProposeOutcome.Unknown(why)));
  }

  @Override
  public void close() {
    onOwnThread(this::closeNow).join();
  }

  private void closeNow() {
    if (!ended) {
      long led = servingTerm;
      end("closed");
      log.sync(log.last());
      if (led != 0) {
        state.onLeadershipChange(led, false);
      }
    }
  }

  // Methods of Group

  @Override
  public GroupId id() {
    return shared.id();
  }

  @Override
  public MemberId self() {
    return self;
  }

  @Override
  public CompletableFuture<ProposeOutcome> propose(P proposal) {
    Optional<Reason> refused = refusalReason(proposal);
    if (refused.isPresent()) {
      return CompletableFuture.completedFuture(refusal(refused.get()));
    }
    Pending<P> pending = new Pending<>(proposal, new CompletableFuture<>());
    waiting.add(pending);
    if (waiting.size() == 1) {
      shared
          .network()
          .scheduler()
          .after(self, shared.network().randomMillis(0, 1), this::appendWaiting);
    }
    return pending.outcome();
  }

  private Optional<Reason> refusalReason(P proposal) {
    if (proposal.entry().length > shared.config().entryBytesMax()) {
      return Optional.of(Reason.TOO_LARGE);
    }
    if (ended) {
      return Optional.of(Reason.CLOSED);
    }
    if (!isLeader()) {
      return Optional.of(Reason.NOT_LEADER);
    }
    boolean full = waiting.size() + appended.size() >= PENDING_MAX;
    return full ? Optional.of(Reason.OVERLOADED) : Optional.empty();
  }

  private ProposeOutcome refusal(Reason reason) {
    Optional<MemberId> named = reason == Reason.NOT_LEADER ? leader() : Optional.empty();
    return new ProposeOutcome.Refused(reason, named.filter(leader -> !leader.equals(self)));
  }

  /** Appends after a short delay, as a real log does; the leadership may be lost meanwhile. */
  private void appendWaiting() {
    while (!waiting.isEmpty()) {
      Pending<P> pending = waiting.remove();
      if (!isLeader() || transferring || !pending.proposal().isValidIn(term())) {
        pending.outcome().complete(refusal(Reason.NOT_LEADER));
        continue;
      }
      append(pending);
    }
  }

  private void append(Pending<P> pending) {
    try {
      state.onAppend(pending.proposal());
    } catch (RuntimeException e) {
      pending.outcome().complete(new ProposeOutcome.Unknown("onAppend threw"));
      raft.stepDown();
      return;
    }
    appended.put(raft.append(pending.proposal().entry().clone()), pending);
  }

  @Override
  public long term() {
    return raft.term();
  }

  @Override
  public boolean isLeader() {
    return servingTerm != 0 && servingTerm == raft.term() && raft.isLeader() && !ended;
  }

  @Override
  public Optional<MemberId> leader() {
    return raft.leader();
  }

  @Override
  public CompletableFuture<Confirmation> confirmLeadership() {
    return isLeader() ? leadershipConfirmer.confirm() : notConfirmed();
  }

  /** This implementation has no lease, so it uses the stronger confirmation by a majority. */
  @Override
  public CompletableFuture<Confirmation> confirmLease() {
    return confirmLeadership();
  }

  private static CompletableFuture<Confirmation> notConfirmed() {
    return CompletableFuture.completedFuture(Confirmation.NOT_CONFIRMED);
  }

  /**
   * Asks the other member to start an election once it has the whole log. Meanwhile, this member
   * refuses proposals.
   */
  @Override
  public CompletableFuture<Boolean> transfer(MemberId to) {
    if (!isLeader() || !shared.ids().contains(to)) {
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<Boolean> transferred = new CompletableFuture<>();
    long giveUpMillis =
        shared.network().scheduler().millis()
            + TRANSFER_ELECTIONS * shared.config().electionTimeoutMax().toMillis();
    transferring = !to.equals(self);
    tryTransfer(to, giveUpMillis, transferred);
    return transferred;
  }

  private void tryTransfer(MemberId to, long giveUpMillis, CompletableFuture<Boolean> transferred) {
    SimulatedScheduler scheduler = shared.network().scheduler();
    if (leader().equals(Optional.of(to))) {
      transferred.complete(true);
    } else if (ended || scheduler.millis() >= giveUpMillis) {
      transferring = false;
      transferred.complete(false);
    } else {
      if (raft.isLeader() && shared.ids().contains(to) && raft.isCaughtUp(to)) {
        raft.sendTimeoutNow(to);
      }
      long pause = Math.max(1, shared.config().electionTimeoutMin().toMillis() / 5);
      scheduler.after(self, pause, () -> tryTransfer(to, giveUpMillis, transferred));
    }
  }

  @Override
  public List<Member> members() {
    return shared.members();
  }

  @Override
  public Optional<Set<MemberId>> settledMembers() {
    return Optional.of(Set.copyOf(shared.ids()));
  }

  @Override
  public CompletableFuture<Optional<String>> changeMembers(List<Member> target) {
    target.forEach(member -> shared.addresses().put(member.id(), member));
    List<MemberId> next = target.stream().map(Member::id).sorted().toList();
    CompletableFuture<Optional<String>> failure = new CompletableFuture<>();
    var _ = onOwnThread(() -> failure.complete(shared.change().apply(this, next)));
    return failure;
  }

  @Override
  public void resign() {
    var _ = onOwnThread(raft::stepDown);
  }

  @Override
  public long logBytes() {
    return log.bytes();
  }

  @Override
  public long commitIndex() {
    return raft.committed();
  }

  @Override
  public MemberStatus status() {
    return new MemberStatus(
        !ended, term(), commitIndex(), commitIndex(), applied, raft.roleStatus());
  }

  private Timeouts timeouts() {
    return (wait, action) -> shared.network().scheduler().after(self, wait.toMillis(), action);
  }
}
