package dev.isochrone.zone.partition.state;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.request.SessionSequence;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.CommandCodec;
import dev.isochrone.zone.partition.homes.OwnershipCommand;
import dev.isochrone.zone.partition.loss.LossCommand;
import dev.isochrone.zone.partition.outbox.OutboxCommand;
import dev.isochrone.zone.partition.preamble.PreambleCommand;
import dev.isochrone.zone.partition.retention.RetentionCommand;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.rows.RowHandler;
import dev.isochrone.zone.partition.split.SlotCommand;
import dev.isochrone.zone.partition.split.SlotHandler;
import dev.isochrone.zone.partition.transaction.OpenTransactions;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.List;
import java.util.Optional;

/**
 * The state of a partition. Applying an entry depends only on the previous state, the log position
 * and the entry. Only the apply thread may use this class, except for the methods that say
 * otherwise.
 *
 * <p>Invariants: the applied position, the last and closed timestamps, every cursor, frontier and
 * acknowledgement only increase. No local version is created at or below a timestamp that was
 * closed before its entry. Nothing is applied before INIT. The outbox holds every change that an
 * active peer has not acknowledged. A write in a session is applied at most once.
 */
public final class PartitionState {

  /** The commands of all families. Two kinds with one number fail here, before a replica opens. */
  public static final CommandCodec COMMANDS =
      new CommandCodec(
          List.of(
              RowCommand.KINDS,
              OutboxCommand.KINDS,
              PreambleCommand.KINDS,
              LossCommand.KINDS,
              OwnershipCommand.KINDS,
              SlotCommand.KINDS,
              RetentionCommand.KINDS,
              TransactionCommand.KINDS));

  private final PartitionStore store;
  private final SlotHandler.Children children;
  private volatile CommandDispatcher dispatcher;
  private volatile PartitionMetadata metadata;
  private final RowArrivals arrivals = new RowArrivals();

  /** Continues from the content of an open store. */
  public PartitionState(PartitionStore store) {
    this(store, (child, first) -> {});
  }

  /** Continues from the content of an open store, for a partition whose splits create children. */
  public PartitionState(PartitionStore store, SlotHandler.Children children) {
    this.children = children;
    this.store = store;
    this.dispatcher = new CommandDispatcher(store, store.openedMetadata(), children);
    this.metadata = dispatcher.before();
    arrivals.onStart(metadata.time().closed());
  }

  /** Continues from a state that was installed into the store. */
  public synchronized void restart(PartitionMetadata installed) {
    dispatcher = new CommandDispatcher(store, installed, children);
    arrivals.onStart(installed.time().closed());
    metadata = dispatcher.before();
  }

  /** The metadata after the last applied entry. Thread-safe. */
  public PartitionMetadata metadata() {
    return metadata;
  }

  /**
   * When this replica has last got rows that another partition or region had served, for example by
   * a split or a move of homes. Read it after {@link #metadata}. Thread-safe.
   */
  public RowArrivals arrivals() {
    return arrivals;
  }

  /** The transactions that are prepared here, and the recorded outcomes (verdicts). Thread-safe. */
  public OpenTransactions transactions() {
    return dispatcher.transactions();
  }

  /**
   * Refuses this partition's share of a write to several partitions unless it could be written now;
   * see {@link RowHandler#validate}. Thread-safe; waits for the disk, and for a running entry.
   */
  public synchronized Optional<Refusal> validate(SessionSequence session, List<Mutation> share) {
    return dispatcher.rowHandler().validate(session, share);
  }

  /**
   * Applies one entry and returns the result of each command.
   *
   * @throws IllegalStateException if the position is not after the last one: the log broke its
   *     contract, and the replica must stop before the error spreads
   */
  public synchronized List<ApplyResult> apply(LogPosition position, LogEntry entry) {
    if (!position.isAfter(metadata.applied())) {
      throw new IllegalStateException(position + " applied after " + metadata.applied());
    }
    // From here on, dispatcher.before() is the metadata after this entry: before the next one.
    List<ApplyResult> results = dispatcher.apply(position, entry);
    // `split().since()` is the time of the last split or merge. If it has changed, the entry has
    // given slots away, or has taken some.
    if (!dispatcher.before().parts().split().since().equals(metadata.parts().split().since())) {
      var _ = store.flush(); // The other partition gets its rows from the disk.
    }
    arrivals.onEntry(
        metadata.parts(), dispatcher.before().parts(), dispatcher.before().time().closed());
    // Publish the metadata only now that the store has the entry's changes. Another thread that
    // learns of a change from the metadata must find that change in the store.
    metadata = dispatcher.before();
    return results;
  }
}
