package dev.isochrone.zone.partition.replica;

import dev.isochrone.consensus.Confirmation;
import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.MemberStatus;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ProposeOutcome;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.hlc.ClockReading;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.ObserveResult;
import dev.isochrone.hlc.TickResult;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.DepartureRefusals;
import dev.isochrone.zone.partition.LossRefusal;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.partition.OwnSlots;
import dev.isochrone.zone.partition.PeerQuorum;
import dev.isochrone.zone.partition.Replica;
import dev.isochrone.zone.partition.loss.LossCommand;
import dev.isochrone.zone.partition.loss.StartCheck;
import dev.isochrone.zone.partition.loss.TimeGaps;
import dev.isochrone.zone.partition.outbox.OutboxCommand;
import dev.isochrone.zone.partition.preamble.LogPreamble;
import dev.isochrone.zone.partition.preamble.MissingRules;
import dev.isochrone.zone.partition.rows.AdvanceCursors;
import dev.isochrone.zone.partition.rows.LateChanges;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.split.SlotCommand;
import dev.isochrone.zone.partition.split.SplitPlan;
import dev.isochrone.zone.partition.state.PartitionState;
import dev.isochrone.zone.partition.state.RowArrivals;
import dev.isochrone.zone.partition.transaction.OpenTransactions;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import dev.isochrone.zone.partition.transaction.TransactionHandler;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PeerProgress;
import dev.isochrone.zone.store.transfer.StateReceiver;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * This node's replica of one partition: its log, state and store, and the operations that the
 * node's services need. Thread-safe; never blocks.
 *
 * <p>Commands go through a {@link GroupCommit} into the Raft log, and the {@link
 * PartitionStateMachine} applies them to the store. A new log begins with a <b>preamble</b>:
 * commands from the directory that give the partition its identity, its peers and the routing rules
 * of the tables. Several partitions can share one log. A <b>prepare</b> is the partition's share of
 * a two-phase commit, whose rows stay locked until the transaction is decided.
 *
 * <p>Before it proposes, this class refuses what the replica can't take now; each {@code check}
 * method returns the reason, or empty. Three of the reasons need a word:
 *
 * <ul>
 *   <li>A <b>loss</b>: the partition's disks went back in time, and lack changes that a peer has.
 *   <li>An unverified <b>start</b>: the log has been stopped, and not all peers have confirmed yet
 *       that there is no loss; see {@link StartCheck}. The log closes no time while it is stopped,
 *       which leaves a <b>gap</b>. If a peer has received a time within that gap, the disks have
 *       lost entries.
 *   <li>A split or merge, in which the partition must <b>give</b> slots to another one. It can't do
 *       so while it has prepares, a loss or an unverified start.
 * </ul>
 */
public final class PartitionReplica implements Replica, AutoCloseable {
  private static final Duration RETRY_AFTER = Duration.ofMillis(100);

  /** A transaction that is open here for longer keeps a split or merge from beginning. */
  private static final long DOUBT_MILLIS = 5_000;

  /**
   * A replica whose last applied entry is older than this counts as behind, because a log has an
   * entry at least every second.
   */
  private static final long RECENT_MILLIS = 3_000;

  /** How long prepares wait for the directory that begins a split or merge. */
  private static final Duration PREPARE_PAUSE = Duration.ofSeconds(5);

  /**
   * How long {@code pausePrepares} waits for open prepares to be decided. That is below the
   * controller's timeout, and enough for a commit over regions.
   */
  private static final Duration DECISIONS_WAIT = Duration.ofSeconds(3);

  private static final Refusal NOT_CONFIRMED =
      Refusal.later(
          RefusalCode.NOT_CONFIRMED, "no majority confirmed the leader in time", RETRY_AFTER);

  /** Freeing disk space takes longer than other retries. */
  private static final Duration DISK_RETRY_AFTER = Duration.ofSeconds(5);

  private static final Refusal DISK_FULL =
      Refusal.later(
          RefusalCode.DISK_FULL,
          "the disk of the leader is full, or those of most replicas; delete rows, drop tables with --purge or enlarge the disks",
          DISK_RETRY_AFTER);
  private static final Refusal DISK_EXHAUSTED =
      Refusal.later(
          RefusalCode.DISK_FULL,
          "the leader's disk has no room even for deletions; drop tables with --purge or enlarge the disk",
          DISK_RETRY_AFTER);

  /** Receives events on the log's threads; must not block. */
  public interface Listener {
    /** The outbox has new changes or a new closed timestamp for peers. */
    void onAnnounced();

    /** This node became the partition's leader or stopped being it. */
    void onLeadershipChange(boolean isLeader);
  }

  /** Joins the Raft group that drives the replica. */
  @FunctionalInterface
  public interface GroupFactory {
    /** Joins the group. The group may call the state machine before this method returns. */
    <P extends Proposal> Group<P> join(ReplicatedStateMachine<P> state) throws IOException;
  }

  /**
   * What all replicas of a node share. The batch collects the responses of one log entry.
   *
   * @param start when the node started
   */
  public record Context(
      HybridClock clock,
      Ticker ticker,
      ResponseBatch responseBatch,
      Keyring keys,
      HlcTimestamp start) {}

  private final PartitionStore store;
  private final RecordReader records;
  private final PartitionStateMachine stateMachine;
  private final Group<ProposalBatch> group;
  private final GroupCommit commit;
  private final ReplayProgress replay;
  private final Context context;
  private volatile LogPreamble preamble;
  private final MissingRules missingRules = new MissingRules();
  private volatile boolean hasBegun;
  private final DiskRoom disk;

  /** Until when prepares are refused, so that a split or merge can begin. Usually expired. */
  private volatile TimeLimit preparePause;

  /** The shared log that the partition is about to leave, or has left. */
  private volatile Optional<GroupId> formerLog = Optional.empty();

  /** The peers whose frontiers were verified since this replica was opened. */
  private final Set<Origin> verified = ConcurrentHashMap.newKeySet();

  private PartitionReplica(
      PartitionStore store,
      PartitionStateMachine stateMachine,
      Group<ProposalBatch> group,
      Context context,
      LogPreamble preamble,
      DiskRoom disk) {
    this.store = store;
    this.records = new RecordReader(store);
    this.stateMachine = stateMachine;
    this.group = group;
    this.replay = new ReplayProgress(group::status);
    this.context = context;
    this.preamble = preamble;
    this.disk = disk;
    this.preparePause = TimeLimit.in(Duration.ZERO, context.ticker());
    this.commit =
        new GroupCommit(
            GroupCommit.Limits.DEFAULT,
            this::propose,
            this::unloggedStart,
            context.responseBatch());
  }

  CompletableFuture<ProposeOutcome> propose(ProposalBatch batch) {
    return group.propose(batch.encrypt(context.keys()));
  }

  PartitionStateMachine stateMachine() {
    return stateMachine;
  }

  Context context() {
    return context;
  }

  /** The Raft member id of a node; the same in all its partitions. */
  public static MemberId member(NodeId node) {
    return new MemberId(node.name());
  }

  /**
   * Opens the replica on its store and joins its Raft group.
   *
   * @param preamble the commands that a new partition's log begins with
   * @param groupFactory joins the group that drives the given state machine
   * @param listener creates the listener for the finished replica. If the replica already leads by
   *     then, the listener is notified immediately
   */
  public static PartitionReplica open(
      PartitionStore store,
      Context context,
      LogPreamble preamble,
      GroupFactory groupFactory,
      DiskRoom disk,
      Function<PartitionReplica, Listener> listener)
      throws IOException {
    PartitionStateMachine stateMachine = new PartitionStateMachine(store, context);
    preamble.checkMatches(stateMachine.metadata());
    Group<ProposalBatch> group = groupFactory.join(stateMachine);
    PartitionReplica replica =
        new PartitionReplica(store, stateMachine, group, context, preamble, disk);
    stateMachine.setListener(listener.apply(replica));
    return replica;
  }

  @Override
  public PartitionMetadata metadata() {
    return stateMachine.metadata();
  }

  /**
   * A closed timestamp that covers all applied writes of this region and the whole outbox. It does
   * not advance while there are no new ones.
   */
  public HlcTimestamp lastChange() {
    return stateMachine.lastChange();
  }

  @Override
  public boolean isAdopting() {
    return splitPlan().isAdopting(metadata());
  }

  public SplitPlan splitPlan() {
    return preamble.split();
  }

  @Override
  public PartitionStore store() {
    return store;
  }

  @Override
  public boolean isLeader() {
    return group.isLeader();
  }

  /**
   * Transfers the leadership to the replica on another node; false if that replica does not become
   * leader in time.
   */
  public CompletableFuture<Boolean> transferLeadership(NodeId to) {
    return group.transfer(member(to));
  }

  public Optional<MemberId> leader() {
    return group.leader();
  }

  public long term() {
    return group.term();
  }

  /** The log progress of this replica and, on the leader, of the other members. */
  public MemberStatus status() {
    return group.status();
  }

  /** The Raft group of the log, which partitions can share. */
  public Group<?> group() {
    return group;
  }

  public GroupId groupId() {
    return group.id();
  }

  public LogPosition durable() {
    return store.durable();
  }

  /** The position of the last verified checkpoint; START if there is none. */
  public LogPosition checkpointed() {
    return store.recoveryPoints().checkpointed();
  }

  /**
   * Sends the complete state of this replica at one log position to another replica.
   *
   * @param held the pieces of the state whose content the receiver does not need
   * @throws IllegalStateException the partition is between two logs. Another replica would continue
   *     in the former one, and never learn that the partition left it
   */
  public void send(Set<Bytes> held, StateReceiver receiver) throws IOException {
    if (stateMachine.hasLeft()) {
      throw new IllegalStateException("the partition is between two logs");
    }
    store.requestFlush(); // For the next attempt, if this state is too old.
    store.exports().send(held, receiver);
  }

  /** The current proposal queue, for status and metrics. */
  public ReplicaStatus.Queue queue() {
    return commit.queue();
  }

  /**
   * Writes under one stamp. A refused write was not applied, except for OUTCOME_UNKNOWN, which may
   * have been. If a condition failed, the refusal includes the current row.
   *
   * <p>If the client has seen a timestamp that is later than this node's clock, the write is
   * refused with CLOCK_BEHIND, and the client retries once the clock has passed it. Timestamps from
   * clients never advance the clock: anyone can invent a causal context, and one close to the
   * clock's limit would stall the clock and block all writes.
   *
   * @param deadline if it expires while the write is queued, the write is refused and never
   *     proposed
   */
  public CompletableFuture<Outcome<Version>> write(RowCommand.Write write, TimeLimit deadline) {
    Optional<Refusal> refusal = checkWritable(write.hasOnlyDeletions()).or(() -> checkSeen(write));
    if (refusal.isPresent()) {
      return CompletableFuture.completedFuture(Outcome.refused(refusal.get()));
    }
    return commit.submit(write, deadline).thenApply(ApplyResult::toVersion);
  }

  /**
   * Logs a block of bulk rows. Unless its table is hidden, the block belongs to a patch, whose
   * commit is already decided. So it may use the room that a full disk keeps for deletions.
   */
  public CompletableFuture<ApplyResult> write(RowCommand.Bulk bulk, TimeLimit deadline) {
    Optional<Refusal> refusal = checkWritable(!bulk.isHidden());
    return refusal.isPresent()
        ? CompletableFuture.completedFuture(new ApplyResult.Refused(refusal.get()))
        : commit.submit(bulk, deadline);
  }

  @Override
  public CompletableFuture<List<Origin>> awaitPeers(PeerQuorum quorum, TimeLimit deadline) {
    return stateMachine.peerWaits().await(quorum, deadline);
  }

  /** Notes that no failover to this peer will revert the region's versions up to a time. */
  void onResolvedBy(Origin peer, HlcTimestamp time) {
    context.responseBatch().run(() -> stateMachine.peerWaits().onResolved(peer, time));
  }

  /** Applies a batch without late changes; see {@link #receive(RowCommand.Remote)}. */
  public CompletableFuture<Outcome<ApplyResult.Received>> receive(ChangeBatch batch) {
    return receive(new RowCommand.Remote(batch, LateChanges.NONE, 0));
  }

  /**
   * Applies a batch of another region and returns the new cursor of its origin partition. If
   * earlier changes are missing, nothing is applied and the cursor stays where it was.
   *
   * <p>Without room for client writes, changes of peers are refused too; the peer keeps them and
   * retries. Commands that free space or need none are never refused for lack of space, so two full
   * regions can't block each other: batches without changes, acknowledgements ({@link #recordAck}),
   * which allow the outbox to be trimmed, pauses, and {@link #closeTimestamp}.
   */
  public CompletableFuture<Outcome<ApplyResult.Received>> receive(RowCommand.Remote remote) {
    Optional<Refusal> refusal = checkClock().or(() -> checkChanges(remote));
    if (refusal.isPresent()) {
      return CompletableFuture.completedFuture(Outcome.refused(refusal.get()));
    }
    return commit
        .submit(remote)
        .thenApply(result ->
            result instanceof ApplyResult.Received received
                ? Outcome.done(received)
                : Outcome.refused(((ApplyResult.Refused) result).refusal()));
  }

  /**
   * Logs a command that moves a peer's cursors past changes without rows for these partitions. This
   * node leads all the given replicas, and logs the command once for each of their logs. Like a
   * batch without changes, it needs no room on the disk.
   *
   * @return the first refusal
   */
  public static CompletableFuture<Optional<Refusal>> advance(
      List<PartitionReplica> leaders, AdvanceCursors command) {
    Optional<Refusal> stalled = leaders.stream().findFirst().flatMap(PartitionReplica::checkClock);
    if (leaders.isEmpty() || stalled.isPresent()) {
      return CompletableFuture.completedFuture(stalled);
    }
    Context node = leaders.get(0).context;
    Map<GroupId, ProposalBatch> byLog = new HashMap<>();
    List<CompletableFuture<ApplyResult>> results = new ArrayList<>();
    node.responseBatch()
        .run(() -> {
          for (PartitionReplica leader : leaders) {
            ProposalBatch batch =
                byLog.computeIfAbsent(
                    leader.groupId(), any -> ProposalBatch.shared(command).encrypt(node.keys()));
            results.add(leader.commit.submitShared(batch, leader.group));
          }
        });
    return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
        .thenApply(all ->
            results.stream()
                .map(CompletableFuture::join)
                .filter(ApplyResult.Refused.class::isInstance)
                .findFirst()
                .map(result -> ((ApplyResult.Refused) result).refusal()));
  }

  /**
   * Records in the log that a peer has applied our outbox up to a sequence. Does nothing while the
   * clock is stalled. The result is ignored: the links repeat acknowledgements that get lost.
   */
  public void recordAck(Origin peer, long sequence) {
    proposeAndForget(new OutboxCommand.PeerAcked(peer, sequence));
  }

  @Override
  public void proposeAndForget(Command command) {
    if (checkClock().isEmpty()) {
      commit.submitAndForget(command);
    }
  }

  @Override
  public CompletableFuture<Outcome<ApplyResult.Acknowledged>> propose(Command command) {
    // Lost rows and corrections need room like the changes of a peer.
    Optional<Refusal> full =
        command instanceof LossCommand.Restore || command instanceof TransactionCommand.Revert
            ? checkSpace(/* freesSpace= */ false)
            : Optional.empty();
    // A step of a split or merge need not wait for the preamble: a child gets its identity, which
    // is part of the preamble, only from these steps.
    Optional<Refusal> refusal =
        full.or(() ->
            isReadyForWrites() || command instanceof SlotCommand.Split
                ? checkClock()
                : Optional.of(
                    Refusal.later(
                        RefusalCode.NO_LEADER, "this node is not the leader", RETRY_AFTER)));
    if (refusal.isPresent()) {
      return CompletableFuture.completedFuture(Outcome.refused(refusal.get()));
    }
    return commit
        .submit(command)
        .thenApply(result ->
            result instanceof ApplyResult.Refused refused
                ? Outcome.refused(refused.refusal())
                : Outcome.done(ApplyResult.Acknowledged.NOTED));
  }

  /**
   * Records in the log that a peer has applied changes that this partition lost. Does nothing if
   * the log already has a loss.
   *
   * @param replaced whether the outbox has another change at the peer's position
   */
  public void reportLoss(Origin peer, long position, boolean replaced) {
    if (metadata().lineage().loss().isEmpty()) {
      proposeAndForget(new LossCommand.ChangesLost(peer, position, replaced));
    }
  }

  /**
   * The times that the log has skipped, as far as this replica has applied it since it was opened.
   */
  TimeGaps timeGaps() {
    return stateMachine.timeGaps();
  }

  /** Whether the log has lost changes, or has just started and asks its peers if it has. */
  public boolean isInDoubt() {
    return checkStart().or(this::checkLoss).isPresent();
  }

  /**
   * Whether another region may have writes of this log that its disks lack. False below format
   * level 3.
   */
  public boolean mayLackOwnWrites() {
    return startCheck().flatMap(StartCheck::checkVerified).isPresent()
        || (preamble.checksStart() && checkLoss().isPresent());
  }

  /** Notes that a peer has no time that the log has skipped. */
  public void onVerified(Origin peer) {
    verified.add(peer);
  }

  /**
   * Confirms that this node is still the leader: by a majority that is asked after this call or, if
   * {@code level} is LEASED, by a lease that relies on bounded clock drift. If the result is empty,
   * reads that arrived before this call may be served from the applied state.
   */
  public CompletableFuture<Optional<Refusal>> confirmLeadership(Consistency level) {
    CompletableFuture<Confirmation> confirmed =
        level == Consistency.LEASED ? group.confirmLease() : group.confirmLeadership();
    return confirmed.thenApply(confirmation ->
        confirmation == Confirmation.CONFIRMED ? checkServing() : Optional.of(NOT_CONFIRMED));
  }

  /** Refuses strong reads if the log may lack writes, or its rows are leaving. */
  public Optional<Refusal> checkServing() {
    return checkLoss().or(this::checkDeparting).or(this::checkStart);
  }

  /** The prepares and verdicts of the applied state. */
  public OpenTransactions transactions() {
    return stateMachine.transactions();
  }

  /** See {@link PartitionState#arrivals}. */
  public RowArrivals arrivals() {
    return stateMachine.arrivals();
  }

  /**
   * Voids the joint writes that are checked, but not yet appended, so that apply refuses them. A
   * <b>joint write</b> commits a transaction in several partitions of one log with a single entry,
   * and the leader checks its conditions beforehand. Joint writes wait in a queue of their own, and
   * could otherwise follow this partition's next command.
   */
  public void voidJointWrites() {
    stateMachine.jointChecks().outdateAll();
  }

  /**
   * Waits until these prepares are decided, and the joint writes that other partitions show are
   * applied. Refuses with {@code LOCKED} after about a second.
   */
  public CompletableFuture<Optional<Refusal>> awaitDecided(
      List<OpenTransactions.Prepared> prepares) {
    return stateMachine.lockWaits().await(() -> areDecided(prepares));
  }

  /** Whether {@link #awaitDecided} would not wait. */
  public boolean areDecided(List<OpenTransactions.Prepared> prepares) {
    return !stateMachine.jointChecks().isBehind()
        && transactions().areDecided(prepares, metadata().time().last());
  }

  /**
   * Completes with whether the applied state meets a condition: once it does, or after this time.
   */
  public CompletableFuture<Boolean> awaitState(Predicate<PartitionMetadata> isMet, Duration max) {
    return stateMachine
        .lockWaits()
        .await(() -> isMet.test(metadata()), max)
        .thenApply(Optional::isEmpty);
  }

  /**
   * Logs a prepare, or an intent, which gives a standby the transaction's writes to rows of another
   * region. Refuses them while a split or merge waits for the earlier prepares to be decided.
   */
  public CompletableFuture<ApplyResult> prepare(
      TransactionCommand.Part prepare, TimeLimit deadline) {
    boolean freesSpace = prepare.mutations().stream().allMatch(each -> each.document().isEmpty());
    // The pause covers the time before the directory has the split or merge. From then on the plan
    // says that slots must be given away, until the log has done so.
    Optional<Refusal> refusal =
        !preparePause.isExpired() || splitPlan().isGiveDue(metadata())
            ? Optional.of(OwnSlots.SPLITTING)
            : checkWritable(freesSpace);
    return refusal.isPresent()
        ? CompletableFuture.completedFuture(new ApplyResult.Refused(refusal.get()))
        : commit.submit(prepare, deadline);
  }

  /**
   * Refuses prepares until the directory begins a split or merge, or some seconds have passed. The
   * result is empty once this replica leads, and has no prepare left.
   */
  public CompletableFuture<Optional<Refusal>> pausePrepares() {
    Optional<Refusal> doubt = checkDecided();
    if (doubt.isPresent()) {
      return CompletableFuture.completedFuture(doubt);
    }
    pausePrepares(PREPARE_PAUSE);
    // A mark does nothing, but its entry follows the prepares that are queued. Once it is applied,
    // the state shows them all.
    return propose(new TransactionCommand.Mark())
        .thenCompose(marked ->
            marked.fold(
                done -> awaitNoPrepares(),
                refusal -> CompletableFuture.completedFuture(Optional.of(refusal))));
  }

  /**
   * Waits for the open prepares to be decided. If they are, the pause starts anew, so that the
   * directory has its full time to begin the split or merge. If not, the pause ends at once.
   */
  private CompletableFuture<Optional<Refusal>> awaitNoPrepares() {
    return stateMachine
        .lockWaits()
        .await(() -> !transactions().hasPrepares(), DECISIONS_WAIT)
        .thenApply(locked -> {
          pausePrepares(locked.isEmpty() ? PREPARE_PAUSE : Duration.ZERO);
          return locked.map(any -> DepartureRefusals.HAS_TRANSACTIONS);
        });
  }

  /** Ends the pause, because the directory has begun the split or merge. */
  public void resumePrepares() {
    pausePrepares(Duration.ZERO);
  }

  private void pausePrepares(Duration time) {
    preparePause = TimeLimit.in(time, context.ticker());
  }

  /**
   * Logs another command of a transaction. A full disk does not refuse it, but a log that may have
   * lost its prepares does.
   *
   * @param after the command gets a later time
   */
  public CompletableFuture<ApplyResult> log(TransactionCommand command, HlcTimestamp after) {
    Optional<Refusal> refusal =
        checkLoss().or(this::checkStart).or(this::checkClock).or(() -> advanceClock(after));
    return refusal.isPresent()
        ? CompletableFuture.completedFuture(new ApplyResult.Refused(refusal.get()))
        : commit.submit(command);
  }

  /** Reads rows and conflict records of the applied state. */
  public RecordReader records() {
    return records;
  }

  /**
   * How far this replica has received another region's changes: the lowest cursor of the region's
   * partitions, or NONE until all of them have sent a batch.
   */
  public Cursor frontier(Origin origin) {
    return OriginFrontier.of(metadata(), origin);
  }

  /**
   * Whether this replica was opened after the time up to which it has a region's changes. Its disk
   * may then be an older one, and lack changes that it had acknowledged.
   */
  public boolean wasOpenedAfterFrontier(Origin origin) {
    return !frontier(origin).frontier().isAfter(stateMachine.openedAt());
  }

  @Override
  public boolean isReadyForWrites() {
    return group.isLeader() && hasBegun();
  }

  /**
   * Whether the log has had its whole preamble. This stays true when a new table adds a command to
   * the preamble, because otherwise each new table would stop the writes and links of all others.
   * Apply refuses rows of a table that has no rule yet.
   */
  private boolean hasBegun() {
    if (!hasBegun && preamble.isComplete(metadata())) {
      hasBegun = true;
    }
    return hasBegun;
  }

  /**
   * Follows a newer directory. The leader proposes what the log lacks at its next {@link #tick};
   * after that new tables accept writes, dropped ones refuse them, and new regions get copies. Not
   * thread-safe.
   */
  public void follow(LogPreamble preamble) {
    this.preamble = preamble;
    stateMachine.activity().wake();
    if (preamble.split().isGiveDue(metadata())) {
      resumePrepares(); // From now on the plan refuses them.
    }
  }

  /**
   * Proposes missing commands of the log's preamble, lets a shared log be purged, and ends waits
   * for peers and locks whose time is over. Call it about every 200 ms.
   */
  public void tick() {
    Activity activity = stateMachine.activity();
    activity.tick();
    stateMachine.lockWaits().endDue();
    if (!stateMachine.peerWaits().isEmpty() || stateMachine.isFarBehindLog()) {
      activity.wake();
    } else if (activity.isIdle()) {
      return;
    }
    context.responseBatch().run(() -> stateMachine.peerWaits().tick(group.isLeader()));
    replay.update();
    if (!replay.isComplete() || hasWorkForPeers()) {
      activity.wake();
    }
    if (group.isLeader()) {
      proposeMissing();
    }
  }

  /** Whether the replica has no periodic work. It still closes timestamps and serves requests. */
  public boolean isIdle() {
    return stateMachine.activity().isIdle();
  }

  /**
   * Whether the replica has work that concerns its peers: the outbox has changes that are not
   * trimmed yet, the partition has a loss, it relays a departed region's last versions, a peer gets
   * a copy of all rows, or a start is being checked. The replica must then stay awake, because such
   * work can wait for other regions, or read for long, without a log entry.
   */
  private boolean hasWorkForPeers() {
    PartitionMetadata metadata = metadata();
    return metadata.outbox().last() > metadata.outbox().trimmed()
        || metadata.lineage().loss().isPresent()
        || metadata.parts().departures().relayed().isPresent()
        || metadata.parts().peers().values().stream().anyMatch(PeerProgress::isCopying)
        || startCheck().isPresent();
  }

  /**
   * The leader's periodic proposals: the next step of the check of a start, the commands of the
   * preamble that the log lacks, and an entry that closes time if one is needed. Steps of a split
   * or merge are held back while the partition may lack writes.
   */
  private void proposeMissing() {
    List<Command> missing = preamble.missingCommands(metadata(), missingRules);
    if (!missing.isEmpty()) {
      stateMachine.activity().wake();
    }
    if (checkClock().isPresent()) {
      return; // A clock that is ahead of wall time must not advance the clocks of the region.
    }
    Optional<StartCheck> start = startCheck();
    start.flatMap(StartCheck::next).ifPresent(commit::submitAndForget);
    boolean mayGive = start.flatMap(StartCheck::checkGive).isEmpty() && !isOlderThanLayout();
    missing.stream()
        .filter(command -> mayGive || !(command instanceof SlotCommand.Split))
        .forEach(commit::submitAndForget);
    // A partition that is far behind the other partitions of its shared log needs an entry, or that
    // log could not be purged. The wait after a start counts in the log's time, which only entries
    // advance.
    if (stateMachine.isFarBehindLog() || checkStart().isPresent()) {
      commit.proposeClose();
    } else if (stateMachine.peerWaits().awaitsResolved()) {
      closeTimestamp(); // Peers name their resolved times only when they acknowledge a batch.
    }
  }

  /** Closes the present time if this node leads, so that replicas and copies stay fresh. */
  public void closeTimestamp() {
    boolean isOpen = metadata().identity().isPresent() && !metadata().isDeparting();
    if (isOpen && group.isLeader() && checkClock().isEmpty()) {
      commit.proposeClose();
    }
  }

  /**
   * Whether another partition's entry has closed a time for this leader, too. That is so if both
   * partitions share a log that this node leads.
   *
   * <p>It is safe if this partition's next entry gets a later time, also under a new leader. Times
   * grow along a shared log, as long as each replica's clock has passed the times of the entries
   * before. No replica's state of this partition is further than the partition's last entry. So
   * each replica has replayed the later entries of the log, including the other partition's, and
   * its clock has passed their times. That ends when the partition leaves the log; see {@link
   * #takeTimeOfLog}.
   */
  public boolean isClosedBy(PartitionReplica other, HlcTimestamp time) {
    GroupId log = groupId();
    return other.groupId().equals(log)
        && !time.isAfter(other.metadata().time().closed())
        && other.isLeader()
        && isLeader() // A follower may have installed a later state of the other partition.
        && !formerLog.equals(Optional.of(log));
  }

  /**
   * Prepares the partition's move to another log. It stops {@link #isClosedBy} for the present log,
   * and logs an entry of its own, whose time is after all times that were closed in that way.
   * Completes with whether that entry was applied, and the term has not changed.
   */
  public CompletableFuture<Boolean> takeTimeOfLog() {
    long term = term();
    formerLog = Optional.of(groupId());
    return propose(new TransactionCommand.Mark())
        .thenApply(outcome -> outcome instanceof Outcome.Done && term() == term);
  }

  /** Like {@link #closeTimestamp} for some replicas of one node, with one entry for each log. */
  public static void closeTimestamps(List<PartitionReplica> replicas) {
    if (!replicas.isEmpty()) {
      replicas
          .get(0)
          .context
          .responseBatch()
          .run(() -> replicas.forEach(PartitionReplica::closeTimestamp));
    }
  }

  /** Leaves the log and abandons the store without flushing, as a crash would. */
  public void kill() {
    group.close();
    store.abandon();
  }

  /** Leaves the log, then flushes and closes the store. Idempotent. */
  @Override
  public void close() {
    group.close();
    stateMachine.peerWaits().close();
    stateMachine.lockWaits().close();
    store.close();
  }

  /**
   * Refuses a write if this replica can't accept any now. The replica's status calls this too, so
   * that it shows every reason. Nothing was proposed yet, so the client can safely retry.
   */
  public Optional<Refusal> checkWritable() {
    return checkWritable(/* freesSpace= */ false);
  }

  Optional<Refusal> checkWritable(boolean freesSpace) {
    if (!group.isLeader()) {
      return Optional.of(
          Refusal.later(RefusalCode.NO_LEADER, "this node is not the leader", RETRY_AFTER));
    }
    Optional<Refusal> refusal = checkLoss().or(() -> checkSpace(freesSpace)).or(this::checkClock);
    if (refusal.isPresent()) {
      return refusal;
    }
    // Last, because the log's preamble needs space and the clock, too.
    return hasBegun()
        ? checkStart()
        : Optional.of(
            Refusal.later(RefusalCode.NOT_READY, "the partition is not ready yet", RETRY_AFTER));
  }

  /**
   * Why a split or merge waits for other regions; its rows are unavailable meanwhile. Empty unless
   * the log has yet to give slots away. It then waits for a peer that has not verified the start,
   * or for a transaction that has long been undecided.
   */
  public Optional<Refusal> checkGive() {
    return startCheck()
        .filter(any -> splitPlan().isGiveDue(metadata()))
        .flatMap(StartCheck::checkGive)
        .or(() -> splitPlan().isGiveDue(metadata()) ? checkDecided() : Optional.empty());
  }

  /**
   * Whether the log can't give slots away until other regions answer: it has a loss, an unverified
   * start, or a transaction that has long been undecided. Unlike {@code checkGive}, this uses only
   * the logged state, so followers know it too.
   */
  public boolean isGiveHeldUp() {
    PartitionMetadata metadata = metadata();
    return splitPlan().isGiveDue(metadata)
        && (metadata.lineage().loss().isPresent()
            || !metadata.lineage().unverified().isEmpty()
            || checkDecided().isPresent());
  }

  /** Whether the log could give slots away at once, and this replica would soon know that. */
  public boolean canGive() {
    return checkSplittable().isEmpty() && metadata().lineage().loss().isEmpty() && hasRecentEntry();
  }

  /** Whether the store has all changes that it had before this replica was opened. */
  public boolean hasReplayed() {
    return isLeader() || replay.isComplete();
  }

  /**
   * Whether this replica is at most seconds behind. For answers that can't state their staleness.
   */
  public boolean isCurrent() {
    return hasReplayed() && !isInDoubt() && (isLeader() || hasRecentEntry());
  }

  private boolean hasRecentEntry() {
    return context.clock().now().millis() - metadata().time().last().millis() <= RECENT_MILLIS;
  }

  /** Refuses to begin a split or merge that would have to wait. Followers know that, too. */
  public Optional<Refusal> checkSplittable() {
    return metadata().lineage().unverified().isEmpty()
        ? checkDecided()
        : Optional.of(StartCheck.UNVERIFIED);
  }

  /** Refuses while a transaction has been open here for longer than its recovery takes. */
  private Optional<Refusal> checkDecided() {
    return transactions()
        .oldest()
        .filter(at -> context.clock().now().millis() - at.millis() > DOUBT_MILLIS)
        .map(at -> DepartureRefusals.HAS_TRANSACTIONS);
  }

  /**
   * Refuses a peer's changes during the limited wait after a start, and without disk space. A batch
   * without changes always passes.
   *
   * <p>A peer detects a loss by a time that the log has once closed. A starting log promises its
   * peers no time, so no peer could show later that the log has lost the changes that it took
   * meanwhile.
   *
   * <p>Late changes, which a failed region wrote before its failover, wait until all peers have
   * verified the start, however long that takes. They make the heir rewrite rows, and on older
   * disks those rewrites would replace the lost versions.
   */
  private Optional<Refusal> checkChanges(RowCommand.Remote remote) {
    List<Change> changes = remote.batch().changes();
    if (changes.isEmpty()) {
      return Optional.empty();
    }
    Optional<Refusal> doubt = remote.late().candidates().isEmpty() ? checkStart() : checkVerified();
    return doubt.or(() -> checkSpace(changes.stream().allMatch(Change::isDeletion)));
  }

  /**
   * Refuses during a loss, and until all peers have verified the start, however long that takes.
   */
  @Override
  public Optional<Refusal> checkVerified() {
    return checkLoss().or(() -> startCheck().flatMap(StartCheck::checkVerified));
  }

  /**
   * Like {@code checkVerified}, but it ignores losses, and waits for the peers only for a limited
   * time after the start.
   */
  private Optional<Refusal> checkStart() {
    return startCheck().flatMap(StartCheck::checkServing);
  }

  /**
   * The command with which the first entry after a start must begin; empty afterwards. It stores
   * the gap of the start at once, so that a further stop can't forget that gap.
   */
  Optional<Command> unloggedStart() {
    return timeGaps()
        .unclosedStart()
        .filter(any -> preamble.checksStart())
        .filter(any -> metadata().identity().isPresent())
        .map(LossCommand.Started::new);
  }

  /**
   * The check of the last start. Empty if none is due, if the format level has no such checks, if
   * the log has no identity yet, or if a loss is known and needs no more proof. A region that is
   * leaving the cluster waits for no peer, because its links verify nothing.
   */
  private Optional<StartCheck> startCheck() {
    TimeGaps gaps = timeGaps();
    LogPreamble preamble = this.preamble;
    PartitionMetadata metadata = metadata();
    if (!StartCheck.isDue(gaps)
        || !preamble.checksStart()
        || metadata.identity().isEmpty()
        || gaps.lineage().loss().isPresent()) {
      return Optional.empty();
    }
    // The witnesses are the peers that must verify a start, not witness regions. A sealed peer is a
    // lost region, from which the partition takes nothing more.
    List<Origin> unheard =
        preamble.witnesses().stream()
            .filter(peer -> !verified.contains(peer) && !metadata.isDeparting())
            .filter(peer -> !metadata.parts().departures().isSealed(peer))
            .toList();
    return Optional.of(new StartCheck(gaps, unheard));
  }

  private Optional<Refusal> checkLoss() {
    return isOlderThanLayout()
        ? Optional.of(LossRefusal.OLDER_THAN_LAYOUT)
        : metadata().lineage().loss().map(LossRefusal::of);
  }

  /**
   * Whether the log lacks a split or merge that has ended according to the directory. That counts
   * as a loss.
   */
  private boolean isOlderThanLayout() {
    return splitPlan().ended().isMissingIn(metadata());
  }

  /**
   * Refuses reads in a departing region. Writes go on to apply, which refuses new ones, but can
   * still answer those that are repeated.
   */
  private Optional<Refusal> checkDeparting() {
    return metadata().isDeparting() ? Optional.of(DepartureRefusals.HOME_MOVING) : Optional.empty();
  }

  /**
   * Refuses if the disk is full, or the store takes no more until it has flushed. A command that
   * frees space, such as a deletion, may use a full disk until that has no room even for log
   * entries.
   */
  private Optional<Refusal> checkSpace(boolean freesSpace) {
    if (freesSpace ? disk.isExhausted() : disk.isFull()) {
      return Optional.of(freesSpace ? DISK_EXHAUSTED : DISK_FULL);
    }
    return store.isFull()
        ? Optional.of(
            Refusal.later(RefusalCode.OVERLOADED, "writes are faster than the disk", RETRY_AFTER))
        : Optional.empty();
  }

  /**
   * Refuses a write whose client has seen a timestamp later than this node's clock. Later stamps
   * are above the value that is read here, even if wall time goes back.
   */
  private Optional<Refusal> checkSeen(RowCommand.Write write) {
    HlcTimestamp latest = context.clock().latest();
    HlcTimestamp seen = write.latestSeen();
    return seen.isAfter(latest) ? Optional.of(Refusal.clockBehind(latest, seen)) : Optional.empty();
  }

  private Optional<Refusal> advanceClock(HlcTimestamp past) {
    return context.clock().observe(new ClockReading(past)) instanceof ObserveResult.TooFarAhead
        ? Optional.of(TransactionHandler.CLOCK_BEHIND)
        : Optional.empty();
  }

  /** Refuses while the node's clock is stalled, and so issues no timestamps. */
  private Optional<Refusal> checkClock() {
    return context.clock().tick() instanceof TickResult.Stalled stalled
        ? Optional.of(ClockRefusal.of(stalled))
        : Optional.empty();
  }
}
