package dev.isochrone.zone.partition.state;

import dev.isochrone.conflict.ForgottenDeletions;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.replication.OutboxWatermark;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.StateView;
import dev.isochrone.zone.partition.dedup.SessionTable;
import dev.isochrone.zone.partition.homes.OwnershipCommand;
import dev.isochrone.zone.partition.homes.OwnershipHandler;
import dev.isochrone.zone.partition.loss.LossCommand;
import dev.isochrone.zone.partition.loss.LossHandler;
import dev.isochrone.zone.partition.outbox.OutboxCommand;
import dev.isochrone.zone.partition.outbox.OutboxHandler;
import dev.isochrone.zone.partition.preamble.PreambleCommand;
import dev.isochrone.zone.partition.preamble.PreambleHandler;
import dev.isochrone.zone.partition.retention.ForgottenDeletionsTracker;
import dev.isochrone.zone.partition.retention.RetentionCommand;
import dev.isochrone.zone.partition.retention.RetentionHandler;
import dev.isochrone.zone.partition.rows.OutboxAppender;
import dev.isochrone.zone.partition.rows.PartitionRows;
import dev.isochrone.zone.partition.rows.RowApplier;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.rows.RowCounts;
import dev.isochrone.zone.partition.rows.RowHandler;
import dev.isochrone.zone.partition.split.SlotCommand;
import dev.isochrone.zone.partition.split.SlotHandler;
import dev.isochrone.zone.partition.transaction.OpenTransactions;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import dev.isochrone.zone.partition.transaction.TransactionHandler;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.Departures;
import dev.isochrone.zone.store.record.Lineage;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PeerProgress;
import dev.isochrone.zone.store.record.SplitProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Applies the entries of a partition's log. Commands come in <b>families</b>, such as those of
 * rows, transactions and splits, and each family's handler owns a part of the partition's metadata.
 * This class hands each command of an entry to the handler of its family, keeps the time of the
 * log, and joins the handlers' parts into the metadata. Only the apply thread may use it.
 */
final class CommandDispatcher implements StateView {

  private final PartitionStore store;
  private final SessionTable sessions;
  private final RowCounts rowCounts;
  private final ForgottenDeletionsTracker forgotten;
  private final PartitionRows rows;
  private final OutboxAppender appender;

  private final RowHandler rowHandler;
  private final OutboxHandler outbox;

  /**
   * Applies the commands that give the partition its identity and the routing rules of its tables.
   */
  private final PreambleHandler preamble;

  /**
   * Applies the commands about changes that the partition may have lost by a start from older
   * disks.
   */
  private final LossHandler losses;

  private final OwnershipHandler homes;
  private final SlotHandler splits;
  private final RetentionHandler retention;
  private final OpenTransactions open = new OpenTransactions();
  private final TransactionHandler transactions;

  /** The metadata after the last applied entry, and so before the present one. */
  private PartitionMetadata before;

  private LogPosition applied;
  private PartitionMetadata.Time time = PartitionMetadata.Time.NONE;
  private HlcTimestamp entryAt = HlcTimestamp.MIN;

  /**
   * The time of the present command. It begins at the entry's time, and rises after each command
   * that uses a timestamp.
   */
  private HlcTimestamp commandAt = HlcTimestamp.MIN;

  /** Continues from the store's content, which has this metadata. */
  CommandDispatcher(PartitionStore store, PartitionMetadata stored, SlotHandler.Children children) {
    this.store = store;
    sessions = new SessionTable(SessionTable.Bounds.DEFAULT, store.sessions());
    before = stored.withSessionDigest(sessions.digest());
    applied = stored.applied();
    rowCounts = new RowCounts(stored.parts().rowCounts());
    forgotten = new ForgottenDeletionsTracker(this);
    rows = new PartitionRows(store, stored, rowCounts, forgotten);
    appender = new OutboxAppender(store, stored.outbox().last());
    RowApplier applier =
        new RowApplier(
            rows, appender, mutation -> !open.blocking(mutation).isEmpty(), open.events());
    rowHandler = new RowHandler(this, applier, sessions);
    outbox = new OutboxHandler(this, rows, appender, stored.outbox().trimmed());
    preamble = new PreambleHandler(outbox);
    losses = new LossHandler(this, applier, outbox, stored.lineage());
    homes = new OwnershipHandler(this, outbox, sessions);
    transactions = new TransactionHandler(this, applier, open, store);
    splits =
        new SlotHandler(this, rows, appender, sessions, transactions::adopt, this::load, children);
    retention = new RetentionHandler(this, rows, preamble::setRule);

    load(stored.identity(), stored.time(), stored.parts());
  }

  /**
   * Gives the handlers their parts of the metadata: at the start, and when a step of a split or
   * merge has changed the parts.
   */
  private void load(
      Optional<PartitionIdentity> identity,
      PartitionMetadata.Time time,
      PartitionMetadata.Parts parts) {
    this.time = time;
    preamble.load(identity, parts);
    rowHandler.load(parts);
    outbox.load(parts);
    homes.load(parts);
    splits.load(parts);
    forgotten.load(parts.forgotten());
  }

  /** Applies one entry. Afterwards the store has its effects, and {@link #before} its metadata. */
  List<ApplyResult> apply(LogPosition position, LogEntry entry) {
    applied = position;
    List<ApplyResult> results =
        entry.at().isAfter(time.last()) ? applyEntry(entry) : refuseTooLate(entry);
    PartitionMetadata next = current();
    if (!entry.hasOnlyTimes()) {
      // Even a change of only metadata or sessions needs a flush. An entry that only advances the
      // times needs none.
      store.noteChange();
    }
    store.historyLog().endEntry(next);
    store.endEntry(() -> next, sessions::takeChanges);
    before = next;
    return results;
  }

  private List<ApplyResult> applyEntry(LogEntry entry) {
    // A departing partition closes no time, because its rows' next home may be writing them.
    HlcTimestamp closed = before.isDeparting() ? time.closed() : time.closed().max(entry.closed());
    time = new PartitionMetadata.Time(entry.end(), closed, time.announced());
    entryAt = entry.at();
    commandAt = entry.at();
    outbox.beginEntry();
    // The entry's changes go to the outbox with a resolved timestamp, which open transactions hold
    // back. The commands can open or end transactions, so the lower of the values before and after
    // them counts.
    appender.resolveAtMost(open.resolved(closed));
    List<ApplyResult> results = new ArrayList<>(entry.commands().size());
    for (Command command : entry.commands()) {
      results.add(dispatch(command));
      commandAt = command.usesTimestamp() ? commandAt.next() : commandAt; // Also if refused.
    }
    if (freeze().homeVersion() != before.parts().freeze().homeVersion()) {
      // A hold keeps all writers out of an empty table until the next freeze.
      transactions.endHolds();
    }
    HlcTimestamp resolved = open.resolved(closed);
    appender.resolveAtMost(resolved);
    boolean hasOutboxChanges = appender.endEntry();
    sessions.endEntry(entry.at());
    store.trimOutbox(outbox.trimmed()); // The store has the entry's own changes only now.
    // Advances the announced watermark: the outbox position and the times that peers may be sent.
    // An entry that only records what peers sent is not announced. Otherwise each message would
    // cause an entry, and that entry a message, and two idle regions would answer each other
    // without end. But a peer's changes can add changes of this region to the outbox, such as
    // conflict records, and such an entry is announced all the same.
    if (hasOutboxChanges || entry.isAnnounced()) {
      time =
          new PartitionMetadata.Time(
              time.last(),
              closed,
              new OutboxWatermark(outbox.last(), closed, resolved, Freeze.NONE));
    }
    return results;
  }

  private ApplyResult dispatch(Command command) {
    return switch (command) {
      case RowCommand member -> member.applyTo(rowHandler);
      case OutboxCommand member -> member.applyTo(outbox);
      case PreambleCommand member -> member.applyTo(preamble);
      case LossCommand member -> member.applyTo(losses);
      case OwnershipCommand member -> member.applyTo(homes);
      case SlotCommand member -> member.applyTo(splits);
      case RetentionCommand member -> member.applyTo(retention);
      case TransactionCommand member -> member.applyTo(transactions);
      default -> throw new AssertionError("a command without a family: " + command.getClass());
    };
  }

  /**
   * Refuses an entry whose timestamp is not above those of earlier entries, because a former leader
   * appended it too late. All replicas refuse it alike.
   */
  private static List<ApplyResult> refuseTooLate(LogEntry entry) {
    ApplyResult tooLate =
        ApplyResult.refused(
            RefusalCode.WROTE_TOO_LATE,
            "another leader took over before the write was appended; nothing was written");
    return entry.commands().stream().map(command -> tooLate).toList();
  }

  @Override
  public PartitionMetadata current() {
    return new PartitionMetadata(
        applied,
        identity(),
        time,
        new PartitionMetadata.OutboxMarks(outbox.last(), outbox.trimmed()),
        lineage(),
        rows.digest(),
        sessions.digest(),
        new PartitionMetadata.Parts(
            rowHandler.cursors(),
            peers(),
            rules(),
            rowCounts.counts(),
            departures(),
            forgotten(),
            freeze(),
            split()));
  }

  @Override
  public PartitionMetadata before() {
    return before;
  }

  @Override
  public HlcTimestamp entryAt() {
    return entryAt;
  }

  @Override
  public HlcTimestamp commandAt() {
    return commandAt;
  }

  @Override
  public HlcTimestamp closed() {
    return time.closed();
  }

  @Override
  public Optional<PartitionIdentity> identity() {
    return preamble.identity();
  }

  @Override
  public SortedMap<Integer, ActiveRule> rules() {
    return preamble.rules();
  }

  @Override
  public SortedMap<Origin, PeerProgress> peers() {
    return outbox.peers();
  }

  @Override
  public Departures departures() {
    return homes.departures();
  }

  @Override
  public Freeze freeze() {
    return homes.lastFreeze();
  }

  @Override
  public Lineage lineage() {
    return losses.lineage();
  }

  @Override
  public SplitProgress split() {
    return splits.progress();
  }

  @Override
  public ForgottenDeletions forgotten() {
    return forgotten.get();
  }

  @Override
  public boolean hasTransactions() {
    return !open.isEmpty();
  }

  @Override
  public boolean hasPrepares() {
    return open.hasPrepares();
  }

  RowHandler rowHandler() {
    return rowHandler;
  }

  OpenTransactions transactions() {
    return open;
  }
}
