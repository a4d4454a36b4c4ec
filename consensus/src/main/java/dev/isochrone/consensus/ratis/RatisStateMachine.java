package dev.isochrone.consensus.ratis;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.consensus.StateSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/**
 * Adapts Ratis' state machine callbacks to {@link ReplicatedStateMachine}. It stores no data of the
 * database. It also purges the log, and tracks installs for the <b>guards</b>, our classes that
 * intercept Ratis' messages to work around its faults.
 *
 * <p>An <b>install</b> replaces this member's state by a copy of the leader's state (Raft's
 * snapshot). It takes these steps:
 *
 * <ol>
 *   <li>The leader lacks the entries that this member needs next, and sends an install request. The
 *       request names the first entry that the leader's log still has.
 *   <li>Ratis calls {@code notifyInstallSnapshotFromLeader}, which fetches and installs the state.
 *   <li>Ratis notices the result only when the request is repeated. It then calls {@code pause} and
 *       {@code reinitialize}, and continues after the installed position.
 * </ol>
 *
 * <p>Ratis calls from its updater thread (apply, readiness), under its server lock (append, loss of
 * leadership) and from its RPC threads (install). All calls to the state machine that must not
 * overlap go through {@link SerializedStateMachine}.
 */
final class RatisStateMachine<P extends Proposal> extends BaseStateMachine {
  /**
   * How many entries are applied between two attempts to purge the log. The number is small to keep
   * the log short: an entry can have megabytes, and a member reads its complete log when it starts.
   */
  static final int PURGE_EVERY = 64;

  private static final long NOTHING = -1;

  private static final CompletableFuture<Message> NO_REPLY =
      CompletableFuture.completedFuture(Message.EMPTY);

  private final ReplicatedStateMachine<P> state;
  private final SerializedStateMachine<P> serializedState;
  private final PendingProposals<P> pendingProposals;
  private final AnnouncedMembers announcedMembers;
  private volatile long keptEntriesMax;

  private final PurgeSteps purgeSteps = new PurgeSteps();

  /** Whether the last step of a purge has left more to purge. */
  private volatile boolean isPurging;

  private volatile boolean isRejoining;
  private volatile boolean isRejectedByLeader;
  private volatile RaftServer.@Nullable Division division;
  private volatile Timestamp lastApply = Timestamp.currentTime();
  private long appliedAtLastInterval = NOTHING;

  /**
   * What Ratis considers this member's snapshot: the position from which it replays the log after a
   * start or an install. It must not follow the applied index. Otherwise, a leader may repeat its
   * request to install a snapshot forever (RATIS-2500).
   */
  private volatile @Nullable SnapshotInfo restartPoint;

  /**
   * The term of the latest configuration entry. The updater sets it before it reports readiness.
   */
  private volatile long configurationTerm;

  /**
   * The entry that the leader's install request has named. It is set from the start of the install
   * until the install fails or Ratis calls {@code pause}. Otherwise null.
   */
  private volatile @Nullable TermIndex runningInstall;

  /**
   * The same entry as {@code runningInstall}, but set only for the last part of an install: the
   * state is installed, and Ratis has not called {@code pause} yet. Otherwise null.
   */
  private volatile @Nullable TermIndex unfinishedInstall;

  RatisStateMachine(
      ReplicatedStateMachine<P> state,
      SerializedStateMachine<P> serializedState,
      PendingProposals<P> pendingProposals,
      AnnouncedMembers announcedMembers,
      long keptEntriesMax) {
    this.keptEntriesMax = keptEntriesMax;
    this.state = state;
    this.serializedState = serializedState;
    this.pendingProposals = pendingProposals;
    this.announcedMembers = announcedMembers;
  }

  /**
   * Sets whether this member is rejoining: it has left the group and deleted its log, and has not
   * received the deleted entries again. Ratis then starts it with an empty list of members, because
   * the log may so far show only its former membership. Call this method before the start.
   */
  void setRejoining(boolean newValue) {
    isRejoining = newValue;
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
      throws IOException {
    super.initialize(server, group, storage);
    division = server.getDivision(group);
    if (isRejoining) {
      VoteGuard.hideMembers(server.getDivision(group));
    }
    startFrom(state.durableUpTo());
    getLifeCycle().startAndTransition(() -> {});
  }

  private void startFrom(LogPosition durable) {
    TermIndex at = TermIndex.valueOf(durable.term(), durable.index());
    setLastAppliedTermIndex(at);
    restartPoint = durable.equals(LogPosition.START) ? null : new RestartPoint(at);
  }

  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    return restartPoint;
  }

  // Append (on the leader)

  @Override
  public TransactionContext startTransaction(RaftClientRequest request) {
    TransactionContext transaction =
        TransactionContext.newBuilder()
            .setStateMachine(this)
            .setClientRequest(request)
            .setLogData(request.getMessage().getContent())
            .setStateMachineContext(pendingProposals.find(request.getCallId()))
            .build();
    if (!pendingProposals.client().equals(request.getClientId())) {
      transaction.setException(new IOException("only this process may write to the group"));
    }
    return transaction;
  }

  /**
   * Called under the lock of Ratis' log, and therefore in log order. If this throws, the entry is
   * not appended.
   */
  @Override
  public TransactionContext preAppendTransaction(TransactionContext transaction)
      throws StateMachineException {
    @SuppressWarnings("unchecked") // set by startTransaction, with the same type parameter
    PendingProposal<P> pendingProposal = (PendingProposal<P>) transaction.getStateMachineContext();
    if (!serializedState.isServing()
        || pendingProposal == null
        || !pendingProposal.proposal().isValidIn(term())
        || !pendingProposal.tryAppend()) {
      throw new StateMachineException(
          "this member is not the leader, or the proposal has already failed",
          /* leaderShouldStepDown= */ false);
    }
    try {
      state.onAppend(pendingProposal.proposal());
    } catch (RuntimeException e) {
      throw new StateMachineException("onAppend threw", e, /* leaderShouldStepDown= */ true);
    }
    return transaction;
  }

  private long term() {
    return Objects.requireNonNull(division).getInfo().getCurrentTerm();
  }

  // Apply (on every member)

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = Objects.requireNonNull(transaction.getLogEntry());
    LogPosition position = new LogPosition(entry.getTerm(), entry.getIndex());
    PendingProposal<P> pendingProposal = pendingProposals.find(entry.getStateMachineLogEntry());
    ByteBuffer bytes = entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
    purgeSteps.onApplied(position.index(), bytes.remaining());
    serializedState.apply(
        position, bytes, pendingProposal == null ? null : pendingProposal.proposal());
    updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
    lastApply = Timestamp.currentTime();
    if (pendingProposal != null) {
      pendingProposal.completeApplied(position);
    }
    purgeIfDue(position.index());
    return NO_REPLY;
  }

  /** Whether an entry was applied, or the member started, at most this long ago. Thread-safe. */
  boolean hasAppliedWithin(TimeDuration time) {
    return lastApply.elapsedTime().compareTo(time) <= 0;
  }

  /** Ratis processed an entry of its own, which the state machine does not see. */
  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    serializedState.onEntryWithoutContent(new LogPosition(term, index));
    updateLastAppliedTermIndex(term, index);
    purgeIfDue(index);
  }

  /**
   * Returns an entry that the leader of {@code leaderTerm} must have, because it was committed in
   * an earlier term. {@link DivergenceGuard} compares the entry with that leader's log. The entry
   * is the later of this member's last applied entry and its last durable entry. The durable entry
   * can be the later one if several state machines share the log.
   *
   * <p>The result is empty if that entry is not from an earlier term, or if the group has not
   * started. It is also empty if this member's term is above {@code leaderTerm}, which shows that
   * the leader was deposed. This method never waits for the start, because the start needs the lock
   * of {@link GroupGate}, which the caller holds.
   */
  Optional<LogPosition> appliedBefore(long leaderTerm) {
    TermIndex last = getLastAppliedTermIndex();
    if (last.getTerm() >= leaderTerm || !getServer().isDone()) {
      return Optional.empty();
    }
    LogPosition applied =
        Collections.max(
            List.of(state.highestDurable(), new LogPosition(last.getTerm(), last.getIndex())));
    try {
      long term = getServer().join().getDivision(getGroupId()).getInfo().getCurrentTerm();
      return Optional.of(applied).filter(entry -> entry.term() < leaderTerm && term <= leaderTerm);
    } catch (IOException isLeaving) {
      return Optional.empty();
    }
  }

  /** Stops the member because of a failure that Ratis does not notice. */
  void fail(IOException cause) {
    serializedState.fail(cause);
  }

  // Purging the log

  /** Changes how many entries the log keeps for a member that is down. Thread-safe. */
  void keepAtMost(long entries) {
    keptEntriesMax = entries;
  }

  /** A purge takes one step after each entry, so that writes are never queued behind all of it. */
  private void purgeIfDue(long applied) {
    if (isPurging || applied % PURGE_EVERY == PURGE_EVERY - 1) {
      purgeStep(applied);
    }
  }

  /**
   * Purges if nothing was applied since the last call. A checkpoint can end, and another member can
   * catch up, after the last entry. Called at intervals, by one thread.
   */
  void purgeIfIdle() {
    long applied = getLastAppliedTermIndex().getIndex();
    if (applied == appliedAtLastInterval) {
      purgeStep(applied);
    }
    appliedAtLastInterval = applied;
  }

  /**
   * Purges about one segment. The log keeps the entries from the last checkpoint on, and up to
   * {@code keptEntriesMax} entries that another member has not committed yet.
   */
  private void purgeStep(long applied) {
    try {
      RaftServer.Division self = getServer().join().getDivision(getGroupId());
      // An entry is not needed if all members have committed the next one. It is also given up once
      // `keptEntriesMax` entries follow it, and a member that lacks it must then install a state.
      long notNeeded = Math.max(committedByAll(self) - 1, applied - keptEntriesMax);
      // Limit the purge to applied entries too, because the checkpoint of an installed state is
      // ahead of them until Ratis continues with that state.
      long upTo = Math.min(Math.min(state.checkpointedUpTo().index(), applied) - 1, notNeeded);
      // `step` is the end of the next piece of about one segment. The rest follows after later
      // entries.
      long step = purgeSteps.next(upTo);
      isPurging = step < upTo;
      if (step >= Math.max(0, self.getRaftLog().getStartIndex())) {
        var _ = self.getRaftLog().purge(step);
      }
    } catch (IOException e) {
      LOG.debug("{}: log not purged because the member is leaving", getId(), e);
    }
  }

  /**
   * The index up to which all members have committed. No member will need earlier entries, but the
   * entry at this index must be kept, because the next one can only be appended to it. Returns
   * NOTHING until every member was heard since this member's start. The value does not advance
   * while a member is down.
   */
  private static long committedByAll(RaftServer.Division self) {
    Collection<CommitInfoProto> commitInfos = self.getCommitInfos();
    return commitInfos.size() < self.getGroup().getPeers().size()
        ? NOTHING
        : commitInfos.stream().mapToLong(CommitInfoProto::getCommitIndex).min().orElse(NOTHING);
  }

  /**
   * Called when Ratis wants a snapshot. Nothing is written, because the state machine creates its
   * own checkpoints.
   */
  @Override
  public long takeSnapshot() {
    return state.checkpointedUpTo().index();
  }

  // Leadership

  @Override
  public void notifyLeaderChanged(RaftGroupMemberId self, RaftPeerId leader) {
    if (leader.equals(self.getPeerId())) {
      serializedState.onElected(); // called under the server lock, so the term can't change
    }
  }

  @Override
  public void notifyConfigurationChanged(
      long term, long index, RaftConfigurationProto configuration) {
    configurationTerm = term;
  }

  /**
   * Called on the updater thread right after the term's first entry, a configuration, was applied.
   */
  @Override
  public void notifyLeaderReady() {
    serializedState.onLeaderReady(configurationTerm);
  }

  @Override
  public void notifyNotLeader(Collection<TransactionContext> pending) {
    serializedState.onLeadershipLost();
  }

  // Install

  /**
   * Installs a state from the leader. The future fails if no state is available now. Ratis then
   * forgets the request, and the same or the next leader can begin again. If the future completed
   * with an empty result instead, Ratis would wait for this leader to ask again, and reject the
   * entries of all other leaders indefinitely.
   */
  @Override
  public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
      RoleInfoProto role, TermIndex firstInLog) {
    MemberId leader =
        new MemberId(
            RaftPeerId.valueOf(role.getFollowerInfo().getLeaderInfo().getId().getId()).toString());
    announcedMembers.onInstallBegun();
    runningInstall = firstInLog;
    return serializedState
        .install(leader, this::prepareFor)
        .thenApply(installed -> {
          LogPosition at =
              installed.orElseThrow(
                  () -> new IllegalStateException("no state available from " + leader));
          unfinishedInstall = firstInLog;
          return TermIndex.valueOf(at.term(), at.index());
        })
        .whenComplete((at, failure) -> {
          if (failure != null) {
            runningInstall = null;
          }
        });
  }

  /**
   * Prepares the install of a state. It truncates log entries that contradict the state, because
   * they would otherwise count as committed. A state does not name the group's members, so this
   * method also waits until a leader has announced a list of members that includes every change of
   * members up to the state's position. Throws if no such list arrives in time.
   */
  private void prepareFor(StateSource source) throws IOException {
    RaftLog log = getServer().join().getDivision(getGroupId()).getRaftLog();
    for (LogPosition position : source.positions()) {
      TermIndex own = log.getTermIndex(position.index());
      if (own != null
          && own.getTerm() != position.term()
          && own.getIndex() > log.getLastCommittedIndex()) {
        // This log has an uncommitted entry of another term at the state's position, from a deposed
        // leader. Ratis drops only a log that ends before the state, and would keep that entry.
        IOUtils.getFromFuture(log.truncate(own.getIndex()), () -> "truncating the log");
      }
    }
    if (!announcedMembers.awaitCovered(Collections.max(source.positions()))) {
      throw new IOException("no leader has named the members as of that state");
    }
  }

  AnnouncedMembers announcedMembers() {
    return announcedMembers;
  }

  /** See {@link ReplicatedStateMachine#highestDurable}. Thread-safe. */
  LogPosition highestDurable() {
    return state.highestDurable();
  }

  /** Whether Ratis rejects entries because of a state that is on its way. Thread-safe. */
  boolean isInstalling() {
    return runningInstall != null;
  }

  /** The entry that the request of the running install named; null without an install. */
  @Nullable TermIndex runningInstall() {
    return runningInstall;
  }

  /**
   * The entry that the leader's install request has named, if the state is installed and Ratis has
   * not noticed that yet. Otherwise null. {@link InstallGuard} uses the entry to repeat the
   * request, because the leader that sent it may have died.
   */
  @Nullable TermIndex unfinishedInstall() {
    return unfinishedInstall;
  }

  /** Called when Ratis continues with an installed state. */
  @Override
  public void pause() {
    unfinishedInstall = null;
    runningInstall = null;
    getLifeCycle().transition(LifeCycle.State.PAUSING);
    getLifeCycle().transition(LifeCycle.State.PAUSED);
  }

  /** Called after an install. Ratis continues after the installed position. */
  @Override
  public void reinitialize() {
    getLifeCycle().startAndTransition(() -> startFrom(state.durableUpTo()));
  }

  // Shutdown

  @Override
  public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
    serializedState.fail(cause);
  }

  /** The leader has answered that the group does not include this member, which Ratis now stops. */
  void onDismissed() {
    isRejectedByLeader = true;
  }

  /**
   * Called when this process closes the member, and by Ratis itself after an error, a dismissal, or
   * a process pause of more than a minute.
   */
  @Override
  public void close() {
    serializedState.onStopped(isDismissed());
  }

  /**
   * Whether Ratis has stopped this member because it is no longer in the group. Ratis does so only
   * to a candidate, if the leader or the candidate's own log does not count it as a member.
   */
  private boolean isDismissed() {
    RaftServer.Division self = division;
    return self != null
        && self.getInfo().isCandidate()
        && (isRejectedByLeader
            || self.getRaftConf().getCurrentPeers().stream()
                .noneMatch(peer -> peer.getId().equals(self.getId())));
  }

  /** A snapshot without files, because the state machine stores its own. */
  private record RestartPoint(TermIndex at) implements SnapshotInfo {
    @Override
    public TermIndex getTermIndex() {
      return at;
    }

    @Override
    public List<FileInfo> getFiles() {
      return List.of();
    }
  }
}
