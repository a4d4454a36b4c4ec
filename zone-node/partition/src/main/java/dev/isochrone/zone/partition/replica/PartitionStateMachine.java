package dev.isochrone.zone.partition.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.consensus.ApplyAbandonedException;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.request.SessionSequence;
import dev.isochrone.replication.OutboxWatermark;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.loss.TimeGaps;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.state.LogEntry;
import dev.isochrone.zone.partition.state.LogEntryCodec;
import dev.isochrone.zone.partition.state.PartitionState;
import dev.isochrone.zone.partition.state.RowArrivals;
import dev.isochrone.zone.partition.transaction.OpenTransactions;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state machine of a partition: assigns timestamps to entries as the leader appends
 * them, applies entries in order, completes the callers' futures and notifies one listener. Only
 * the log's threads may call it, except for {@link #setListener}, {@link #metadata}, {@link
 * #lastChange} and the methods that are marked as thread-safe.
 *
 * <p>Several partitions can share one Raft log, and each applies only its own entries. A <b>joint
 * write</b> is one such entry that commits a transaction in several of them; each partition has a
 * <b>share</b> of its rows. The <b>announced</b> state is the outbox position and closed timestamp
 * that may be sent to peers.
 */
final class PartitionStateMachine implements ReplicatedStateMachine<ProposalBatch> {
  private static final int ENTRIES_OF_OTHERS_MAX = 16_384;
  private static final long BYTES_OF_OTHERS_MAX = 32L << 20;

  private final PartitionStore store;
  private final PartitionState state;
  private final PartitionReplica.Context context;
  private final HybridClock clock;
  private final TimestampAssigner timestampAssigner;
  private final PeerWaits peerWaits = new PeerWaits();
  private final JointChecks jointChecks = new JointChecks();
  private final LockWaits lockWaits;
  private final Activity activity = new Activity();
  private final HlcTimestamp openedAt;

  /** What other partitions have added to a shared log since the last entry. Only for apply. */
  private long bytesSinceApplied;

  private volatile boolean isFarBehindLog;
  private volatile boolean hasLeft;

  /** In a shared log, finds the state machine of a child that a split has yet to create. */
  private volatile IntFunction<Optional<ReplicatedStateMachine<?>>> unborn =
      any -> Optional.empty();

  private volatile HlcTimestamp lastChange;

  private volatile TimeGaps timeGaps;

  @GuardedBy("this") private PartitionReplica.@Nullable Listener listener;

  @GuardedBy("this") private boolean isLeader;

  PartitionStateMachine(PartitionStore store, PartitionReplica.Context context) {
    this.store = store;
    this.state = new PartitionState(store, this::createChild);
    this.context = context;
    this.clock = context.clock();
    this.timestampAssigner = new TimestampAssigner(clock, () -> state.metadata().time().last());
    this.lockWaits = new LockWaits(context.ticker());

    this.openedAt = TimeGaps.now(clock);
    // The time at which the disks were opened tells which gap in the log's times is a stop. A
    // replica without an identity may be the child of a split. It then continues its parent's
    // disks, so the node's start counts, and not the opening of this replica.
    HlcTimestamp start = state.metadata().identity().isEmpty() ? context.start() : openedAt;
    this.timeGaps = TimeGaps.of(state.metadata(), Optional.of(start));
    this.lastChange = state.metadata().time().announced().closed();
    clock.ratchet(state.metadata().time().last());
  }

  /** Sets the listener. If this member already leads, the listener is notified immediately. */
  synchronized void setListener(PartitionReplica.Listener listener) {
    this.listener = listener;
    if (isLeader) {
      listener.onLeadershipChange(true);
    }
  }

  PartitionMetadata metadata() {
    return state.metadata();
  }

  /**
   * The time of the last change. Freezes, splits and merges count as changes, because other
   * partitions write some of the rows afterwards.
   */
  HlcTimestamp lastChange() {
    return lastChange.max(metadata().parts().freeze().at()).max(metadata().parts().split().since());
  }

  /** When this replica last got rows that another partition or region had served. Thread-safe. */
  RowArrivals arrivals() {
    return state.arrivals();
  }

  /** Thread-safe. */
  OpenTransactions transactions() {
    return state.transactions();
  }

  /** Makes sure that the checks of a joint write still hold when it is appended. Thread-safe. */
  JointChecks jointChecks() {
    return jointChecks;
  }

  /**
   * Checks this partition's share of a joint write against the applied state. Thread-safe; waits
   * for the disk.
   */
  Optional<Refusal> validate(SessionSequence session, List<Mutation> share) {
    return state.validate(session, share);
  }

  /** Thread-safe. */
  LockWaits lockWaits() {
    return lockWaits;
  }

  /** Whether the replica needs its periodic work, or is idle. Thread-safe. */
  Activity activity() {
    return activity;
  }

  /** Thread-safe. */
  HlcTimestamp openedAt() {
    return openedAt;
  }

  /**
   * The spans of time in which the log has closed no timestamp. A peer's frontier within one
   * reveals older disks. Thread-safe.
   */
  TimeGaps timeGaps() {
    return timeGaps;
  }

  /** The writes that wait for peer regions. Thread-safe. */
  PeerWaits peerWaits() {
    return peerWaits;
  }

  @Override
  public void onAppend(ProposalBatch batch) {
    jointChecks.onAppend(batch, timestampAssigner.assignTimestamps(batch));
  }

  @Override
  public void apply(LogPosition position, ByteBuffer entry, @Nullable ProposalBatch batch) {

    OutboxWatermark before = state.metadata().time().announced();
    store.addLoggedBytes(entry.remaining());
    bytesSinceApplied = 0;
    // The number of the encryption key of this entry. The node must know which keys, or plaintext
    // rows, its disk may have.
    int key = LogEntryCodec.keyOf(entry);
    // The leader that proposed the entry has it decoded already, unless it is shared with other
    // partitions.
    LogEntry decoded = batch == null || batch.isShared() ? decode(entry) : batch.logEntry();
    if (key != Keyring.PLAIN || decoded.mayHaveRows()) {
      context.keys().noteUse(key);
    }
    PartitionMetadata previous = state.metadata();
    jointChecks.beforeApply(decoded.at());
    List<ApplyResult> results = state.apply(position, decoded);
    timeGaps = timeGaps.after(previous, state.metadata());
    store.conflicts().counters().endEntry(/* proposedHere= */ batch != null);
    PartitionMetadata.Time time = state.metadata().time();
    clock.ratchet(time.last());
    if (decoded.hasWrites() || time.announced().sequence() != before.sequence()) {
      lastChange = time.announced().closed(); // Before the writers get their answers.
    }
    jointChecks.afterApply(time.last());
    context
        .responseBatch()
        .run(() -> {
          if (batch != null) {
            batch.complete(results);
          }
          peerWaits.onApplied(metadata().parts().peers());
          lockWaits.endDue();
        });

    if (!decoded.hasOnlyTimes()) {
      activity.wake();
    }
    if (!time.announced().equals(before)) {
      notifyAnnounced();
    }
  }

  @Override
  public void onSkipped(ByteBuffer entry) {
    LogEntryCodec.noteKey(entry, context.keys());
    clock.ratchet(LogEntryCodec.closedOf(entry)); // It binds all partitions of the log.
  }

  /** Checkpoints must follow the growth of the whole log, so that it can be purged. */
  @Override
  public void onSharedEntry(LogPosition position, int bytesOfOthers) {
    store.addLoggedBytes(bytesOfOthers);
    store.flushIfDue();
    bytesSinceApplied += bytesOfOthers;
    isFarBehindLog =
        bytesSinceApplied > BYTES_OF_OTHERS_MAX
            || position.index() - metadata().applied().index() > ENTRIES_OF_OTHERS_MAX;
  }

  /**
   * Called when the partition leaves a log. It applies an empty entry, so that its state reaches
   * this position, and starts to flush, because the next log begins after it.
   */
  @Override
  public void onLogEnd(LogPosition position) {
    var _ = state.apply(position, new LogEntry(HlcTimestamp.MIN, HlcTimestamp.MIN, List.of()));
    var unusedFlush = store.flush();
  }

  @Override
  public void onLeft(boolean left) {
    hasLeft = left;
  }

  /** Whether the partition is between two logs. */
  boolean hasLeft() {
    return hasLeft;
  }

  /**
   * Whether a shared log has so many later entries of other partitions that this one should commit
   * an empty entry. Otherwise the log could not be purged.
   */
  boolean isFarBehindLog() {
    return isFarBehindLog;
  }

  @Override
  public synchronized void onLeadershipChange(long term, boolean isLeader) {
    this.isLeader = isLeader;
    jointChecks.outdateAll(); // They know nothing of other leaders' entries.
    activity.wake();
    if (listener != null) {
      listener.onLeadershipChange(isLeader);
    }
  }

  @Override
  public LogPosition durableUpTo() {
    return store.durable();
  }

  @Override
  public LogPosition checkpointedUpTo() {
    return store.purgeableUpTo();
  }

  @Override
  public StateSource export() {
    return store.exports().open();
  }

  @Override
  public void install(StateSource source) throws IOException {
    try (InputStream in = source.open()) {
      restart(store.install(in));
    }
  }

  @Override
  public void onShared(IntFunction<Optional<ReplicatedStateMachine<?>>> finder) {
    unborn = finder;
  }

  /**
   * Gives the child of a split its first state from this partition's store, while apply runs the
   * split. It does nothing unless the child waits for that state in the same log on this node.
   */
  private void createChild(int partition, PartitionMetadata metadata) {
    if (unborn.apply(partition).orElse(null) instanceof PartitionStateMachine child) {
      try {
        child.store.inherit(store, metadata);
      } catch (IOException e) {
        throw new UncheckedIOException("could not create partition " + partition, e);
      }
      child.restart(metadata);
    }
  }

  /** Continues from the metadata of a store whose content was just installed or inherited. */
  private void restart(PartitionMetadata stored) {
    state.restart(stored);
    timeGaps = TimeGaps.of(state.metadata(), timeGaps.start());
    activity.wake();
    lastChange = state.metadata().time().announced().closed();
    clock.ratchet(state.metadata().time().last());
  }

  private synchronized void notifyAnnounced() {
    if (listener != null) {
      listener.onAnnounced();
    }
  }

  /**
   * Decodes an entry of this replica's log. This or an older release wrote it, so a replica that
   * can't read it must stop.
   */
  private LogEntry decode(ByteBuffer entry) {
    int key = LogEntryCodec.keyOf(entry);
    try {
      return LogEntryCodec.decode(entry, context.keys());
    } catch (FormatException e) {
      // A node that stops can no longer fetch a missing key. That is no damage of the log.
      if (key != Keyring.PLAIN && context.keys().isClosed() && context.keys().find(key).isEmpty()) {
        throw new ApplyAbandonedException("the node stops before it has got key " + key);
      }
      throw new IllegalStateException("cannot decode an entry of this replica's log", e);
    }
  }
}
