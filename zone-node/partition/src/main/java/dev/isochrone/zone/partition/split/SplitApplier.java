package dev.isochrone.zone.partition.split;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.replication.OutboxWatermark;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.dedup.SessionTable;
import dev.isochrone.zone.partition.rows.OutboxAppender;
import dev.isochrone.zone.partition.rows.PartitionRows;
import dev.isochrone.zone.partition.rows.RowObserver;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.ActiveRules;
import dev.isochrone.zone.store.record.Keyspaces;
import dev.isochrone.zone.store.record.LockKeyspace;
import dev.isochrone.zone.store.record.OutboxCodec;
import dev.isochrone.zone.store.record.OutboxRecord;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PeerProgress;
import dev.isochrone.zone.store.record.SessionCodec;
import dev.isochrone.zone.store.record.SplitProgress;
import dev.isochrone.zone.store.record.StoredRecord;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Applies a {@link SplitStep} from a partition's log. A split creates a child partition from some
 * slots of a parent, and a merge returns a child's slots to the parent. The <b>giver</b> stops
 * serving the slots, and the <b>taker</b> gets their rows. Used by the apply thread.
 *
 * <pre>
 * step     applied by  effect
 * GIVE     giver       stops serving the slots, and notes their transfer
 * SYNC     taker       copies rows, also while the giver still changes them
 * ADOPT    child       copies the next entries of the parent's store
 * BEGIN    child       gets its identity, and serves the slots
 * RELEASE  parent      removes the rows that the child has got
 * </pre>
 *
 * <p>A step that copies names the place in the copy after which it continues. It applies only if
 * that equals {@code split().adopted()}, so a repeated step has no effect. ABSORB and TAKE, the
 * last steps of a merge, go to {@link MergeApplier}.
 *
 * @param before the partition's metadata before the step
 * @param transactions takes the copied records of open transactions, such as intents and verdicts
 */
record SplitApplier(
    PartitionMetadata before,
    PartitionRows rows,
    OutboxAppender outbox,
    SessionTable sessions,
    Consumer<StoredRecord> transactions,
    HlcTimestamp entryAt) {

  /** The parts of the metadata that a step sets. Row counts follow from the rows. */
  record Result(
      Optional<PartitionIdentity> identity,
      PartitionMetadata.Time time,
      PartitionMetadata.Parts parts) {}

  /** Applies the step; empty if it has no effect. */
  Optional<Result> apply(SplitStep step) {
    return switch (step) {
      case SplitStep.Give give -> give(give);
      case SplitStep.Sync sync -> isDue(sync) ? Optional.of(sync(sync)) : Optional.empty();
      case SplitStep.Adopt adopt ->
          isAt(adopt.after()) ? Optional.of(adopt(adopt)) : Optional.empty();
      case SplitStep.Begin begin ->
          // The child's writes must be later than every time that its parent had closed for them.
          // So BEGIN has no effect until the time of its log entry is after the parent's last time
          // at GIVE.
          isAt(begin.after()) && entryAt.isAfter(begin.transfer().giver().time().last())
              ? Optional.of(begin(begin.transfer()))
              : Optional.empty();
      case SplitStep.Release release -> release(release);
      case SplitStep.Absorb absorb -> merger().absorb(absorb);
      case SplitStep.Take take -> merger().take(take);
      default -> throw new AssertionError(step);
    };
  }

  private MergeApplier merger() {
    return new MergeApplier(before, rows, outbox, sessions, transactions, entryAt);
  }

  private SplitProgress split() {
    return before.parts().split();
  }

  private Result with(SplitProgress next) {
    return new Result(before.identity(), before.time(), before.parts().with(next));
  }

  /**
   * Gives slots away, unless that is done or another transfer is under way. A partition also waits
   * if it has lost changes on older disks ({@code loss}), or has not been compared with all peers
   * since it started ({@code unverified}), because the taker would hide such a loss.
   *
   * <p>The transfer keeps the partition's whole metadata as of now, from which the taker later gets
   * its cursors, freeze and closed timestamp.
   */
  private Optional<Result> give(SplitStep.Give give) {
    boolean isDue = before.identity().filter(give::isDueFor).isPresent();
    boolean isIntact = before.lineage().loss().isEmpty() && before.lineage().unverified().isEmpty();
    if (!isDue || split().transfer().isPresent() || !isIntact) {
      return Optional.empty();
    }
    SplitProgress.SlotTransfer transfer = new SplitProgress.SlotTransfer(give.taker(), before);
    return Optional.of(
        new Result(Optional.of(give.kept()), before.time(), before.parts().with(after(transfer))));
  }

  /**
   * The progress with this transfer under way and nothing copied. It counts the taker among the
   * region's partition ids, and dates the change just after the giver's last time.
   */
  private SplitProgress after(SplitProgress.SlotTransfer transfer) {
    return new SplitProgress(
        Math.max(split().partitions(), transfer.partition() + 1),
        transfer.giver().time().last().next(),
        Optional.of(transfer),
        Bytes.EMPTY,
        split().merged());
  }

  /**
   * Whether a SYNC continues where the last one has ended. Once the partition is taking, that is,
   * copies the rest of what the giver had at GIVE, no SYNC applies any more.
   *
   * <p>A partition without an identity is a new child, which syncs from its parent. A partition
   * that already serves takes slots only by a merge, so only from a child, which has a greater id,
   * and from each child once.
   */
  private boolean isDue(SplitStep.Sync sync) {
    return split().adopted().equals(sync.after())
        && !split().isTaking()
        && before.identity().map(own -> own.self().partition() < sync.giver()).orElse(true)
        && !split().merged().ids().contains(sync.giver());
  }

  private Result sync(SplitStep.Sync sync) {
    try {
      for (KvChange change : sync.changes()) {
        if (change.family() == ColumnFamily.ROWS) {
          syncRow(change);
        } else {
          rows.put(
              change instanceof KvChange.Put put
                  ? Keyspaces.CONFLICTS.read(new KvEntry(put.key(), put.value()))
                  : StoredRecord.removed(Keyspaces.CONFLICTS, change.key()));
        }
      }
    } catch (FormatException e) { // The leader has verified each entry.
      throw new IllegalStateException("this replica's log has a damaged copy of a row", e);
    }
    return with(split().adopting(sync.upTo()));
  }

  /**
   * Puts or removes one row. A row's key in the store includes its version, so the deletion of a
   * version that has been replaced has no effect.
   */
  private void syncRow(KvChange change) throws FormatException {
    RowKey key = RowKey.decode(change.key());
    Optional<StoredRow> own = rows.newest(key.key());
    if (change instanceof KvChange.Put put) {
      rows.replace(
          key.key(), new StoredRow(key.version(), put.value()), own, RowObserver.Cause.TRANSFER);
    } else if (own.isPresent() && own.get().version().equals(key.version())) {
      rows.remove(key.key(), own.get(), RowObserver.Cause.TRANSFER);
    }
  }

  /** Whether this is a child that has not begun, and has copied exactly up to this position. */
  private boolean isAt(Bytes position) {
    return before.identity().isEmpty() && split().adopted().equals(position);
  }

  private Result adopt(SplitStep.Adopt adopt) {
    try {
      boolean isFirstChange = true;
      for (KvChange.Put put : adopt.entries()) {
        KvEntry entry = new KvEntry(put.key(), put.value());
        if (put.family() == ColumnFamily.OUTBOX) {
          adoptChange(OutboxCodec.read(entry), isFirstChange);
          isFirstChange = false;
        } else {
          adopt(put.family(), entry);
        }
      }
    } catch (FormatException e) { // The leader has verified each entry.
      throw new IllegalStateException("this replica's log has a damaged step of a split", e);
    }
    return with(split().adopting(adopt.upTo()));
  }

  private void adopt(ColumnFamily family, KvEntry entry) throws FormatException {
    switch (family) {
      case ROWS -> {
        RowKey key = RowKey.decode(entry.key());
        StoredRow row = new StoredRow(key.version(), entry.value());
        rows.replace(key.key(), row, Optional.empty(), RowObserver.Cause.TRANSFER);
      }
      case REQUESTS -> sessions.adopt(SessionCodec.read(entry), entryAt);
      // A verdict is the recorded outcome of a transaction. Its deputy is a participant in another
      // region, which keeps a second verdict.
      case LOCKS -> { // A verdict stays with the parent, which may still wait for its deputy.
        if (LockKeyspace.numberOf(entry.key()) != LockKeyspace.VERDICT) {
          transactions.accept(Keyspaces.LOCKS.read(entry));
        }
      }
      default -> rows.put(Keyspaces.readRecord(family, entry));
    }
  }

  /**
   * Appends a change from the parent's outbox to the child's. These changes are older than the
   * present log entry, so they must not carry its closed timestamp.
   *
   * <p>Nor may they carry the closed timestamp of their own entry in the parent: the rest of that
   * entry may come in the next step, and a peer would take the time as a promise that it has them
   * all. So they get a time from before the parent's entry that has the step's first change. Each
   * command of an entry uses at most one timestamp, so going back by {@code PER_ENTRY_MAX} is
   * enough.
   */
  private void adoptChange(OutboxRecord change, boolean isFirst) {
    if (isFirst) {
      long before = change.closed().packed() - Command.PER_ENTRY_MAX;
      outbox.beginEntry(new HlcTimestamp(Math.max(0, before)));
      outbox.resolveAtMost(change.resolved());
    }
    outbox.appendInherited(change.change()::withSequence);
  }

  /**
   * Lets the child serve, with the cursors, freeze and closed timestamp that its parent had at
   * GIVE.
   */
  private Result begin(SplitProgress.SlotTransfer transfer) {
    rows.history().onSlotsTaken(transfer, before.time().last());
    PartitionMetadata parent = transfer.giver();
    SortedMap<Origin, PeerProgress> peers = new TreeMap<>(parent.parts().peers());
    peers.replaceAll((peer, progress) -> inherit(progress));
    // The rules say how each table's rows are routed, and whether a dropped table is cleared. A
    // child that the parent's FORK step has created from its files has the rules that fit its rows.
    // A child that has copied its rows may have some of tables that the parent has cleared since,
    // so it clears these tables itself.
    SortedMap<Integer, ActiveRule> rules =
        before.parts().rules().isEmpty()
            ? ActiveRules.reattach(parent.parts().rules())
            : before.parts().rules();
    HlcTimestamp closed = parent.time().closed();
    return new Result(
        Optional.of(transfer.taker()),
        new PartitionMetadata.Time(
            before.time().last(), closed, new OutboxWatermark(outbox.last(), closed)),
        parent.parts().withPeers(peers).withRules(rules).with(after(transfer).completed()));
  }

  /**
   * The child's progress for a peer. If the parent's outbox had all that the peer lacked, the child
   * has these changes now, under new sequences, so the peer starts at 0. A peer that lacked more
   * than the parent's outbox had gets a copy of the child's rows.
   */
  private static PeerProgress inherit(PeerProgress progress) {
    if (progress.state() == PeerProgress.State.REMOVED) {
      return progress;
    }
    return progress.hasAllRows()
        ? new PeerProgress(PeerProgress.State.ACTIVE, 0, progress.paused(), Optional.empty())
        : PeerProgress.ofNewRegion().paused(progress.paused());
  }

  /**
   * Removes some rows and records of the child that has got them. A step for another transfer has
   * no effect. A step that is not the last one removes rows but leaves the metadata alone, so its
   * result is empty too.
   */
  private Optional<Result> release(SplitStep.Release release) {
    if (split().transfer().filter(transfer -> transfer.partition() == release.child()).isEmpty()) {
      return Optional.empty();
    }
    release
        .rows()
        .forEach(key ->
            rows.newest(key).ifPresent(row -> rows.remove(key, row, RowObserver.Cause.TRANSFER)));
    release.removals().forEach(rows::put);
    return release.isLast() ? Optional.of(with(split().completed())) : Optional.empty();
  }
}
