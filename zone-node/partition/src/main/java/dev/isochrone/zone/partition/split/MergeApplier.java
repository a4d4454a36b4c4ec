package dev.isochrone.zone.partition.split;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.zone.partition.dedup.SessionTable;
import dev.isochrone.zone.partition.outbox.RowCopier;
import dev.isochrone.zone.partition.rows.ApplyContext;
import dev.isochrone.zone.partition.rows.OutboxAppender;
import dev.isochrone.zone.partition.rows.PartitionRows;
import dev.isochrone.zone.partition.rows.RowObserver;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.Departures;
import dev.isochrone.zone.store.record.Keyspaces;
import dev.isochrone.zone.store.record.OutboxCodec;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PeerProgress;
import dev.isochrone.zone.store.record.SessionCodec;
import dev.isochrone.zone.store.record.SplitProgress;
import dev.isochrone.zone.store.record.StoredRecord;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Applies the last steps of a merge of two partitions, in the <b>parent</b>, which takes back the
 * slots that a split once gave to its <b>child</b>. Used by the apply thread.
 *
 * <p>The steps are log entries. SYNC, which is not applied here, makes the parent's copy of the
 * child's rows equal to the child's. With ABSORB, the parent copies a part of the child's store.
 * With TAKE, it begins to serve the child's slots. For each <b>sender</b>, a partition of another
 * region, it then continues from the lower of its own cursor and the child's, so that it misses no
 * change for the rows of either.
 *
 * @param before the partition's metadata before the step
 * @param transactions takes the records of two-phase commits (intents and verdicts) that are copied
 * @param entryAt the time of the step's log entry
 */
record MergeApplier(
    PartitionMetadata before,
    PartitionRows rows,
    OutboxAppender outbox,
    SessionTable sessions,
    Consumer<StoredRecord> transactions,
    HlcTimestamp entryAt) {

  /** Applies the step; empty if it has no effect. */
  Optional<SplitApplier.Result> absorb(SplitStep.Absorb absorb) {
    if (!isAt(absorb.child(), absorb.part().after())) {
      return Optional.empty();
    }
    RowCopier copier = new RowCopier(rows, outbox, ApplyContext.of(before));
    try {
      for (KvChange.Put put : absorb.part().entries()) {
        absorb(put.family(), new KvEntry(put.key(), put.value()), copier);
      }
    } catch (FormatException e) { // The leader has verified each entry.
      throw new IllegalStateException("this replica's log has a damaged step of a merge", e);
    }
    PartitionMetadata.Parts parts = before.parts().with(split().adopting(absorb.part().upTo()));
    return Optional.of(new SplitApplier.Result(before.identity(), before.time(), parts));
  }

  private void absorb(ColumnFamily family, KvEntry entry, RowCopier copier) throws FormatException {
    switch (family) {
      case ROWS -> {
        RowKey key = RowKey.decode(entry.key());
        StoredRow row = new StoredRow(key.version(), entry.value());
        rows.replace(key.key(), row, rows.newest(key.key()), RowObserver.Cause.TRANSFER);
        copier.inherit(key.key(), row);
      }
      case CONFLICTS -> { // Unlike other records, these are replicated.
        StoredRecord conflict = Keyspaces.CONFLICTS.read(entry);
        rows.put(conflict);
        copier.inherit(Keyspaces.CONFLICTS.decode(conflict));
      }
      case OUTBOX -> copier.inherit(OutboxCodec.read(entry).change());
      case REQUESTS -> sessions.join(SessionCodec.read(entry), entryAt);
      case LOCKS -> transactions.accept(Keyspaces.LOCKS.read(entry));
      default -> rows.put(Keyspaces.readRecord(family, entry));
    }
  }

  /**
   * Applies the step; empty if it has no effect. It has none until the parent has copied
   * everything, knows all that the child knew of the directory, and has a later time than the
   * child's last entry.
   */
  Optional<SplitApplier.Result> take(SplitStep.Take take) {
    SplitProgress.SlotTransfer transfer = take.transfer();
    PartitionMetadata child = transfer.giver();
    if (!isAt(transfer.from(), take.after())
        || !before.knowsDirectoryOf(child)
        || !entryAt.isAfter(child.time().last())) {
      return Optional.empty();
    }
    rows.history().onSlotsTaken(transfer, before.time().last());
    // The child may have ended an old session and dropped its results. That session ends here too,
    // or a write that the child has applied could be applied again.
    sessions.endOldExcept(Set.copyOf(take.sessions()), child.time().last());
    PartitionMetadata.Parts own = before.parts();
    // The parent has logged a freeze with a failover that the child had not. If that was this
    // region's failover, the freeze has made the parent forget the results of its writes, because
    // the heir may lack these writes. The results that were copied from the child must go for the
    // same reason.
    if (own.freeze().hasFailovers()
        && own.freeze().homeVersion() > child.parts().freeze().homeVersion()) {
      sessions.forgetResults(); // As the freeze did, if it was this region that failed over.
    }
    SplitProgress ofChild = child.parts().split();
    SplitProgress split =
        new SplitProgress(
            Math.max(split().partitions(), ofChild.partitions()),
            entryAt,
            Optional.empty(),
            Bytes.EMPTY,
            split().merged().with(transfer.from(), ofChild.merged(), entryAt));
    return Optional.of(
        new SplitApplier.Result(
            Optional.of(transfer.taker()),
            before.time(),
            new PartitionMetadata.Parts(
                lowerCursors(child),
                SlotEntries.followsSync(take.after()) ? peers(child) : own.peers(),
                own.rules(),
                own.rowCounts(),
                departures(child.parts().departures()),
                own.forgotten().join(child.parts().forgotten()),
                own.freeze(),
                split)));
  }

  private SplitProgress split() {
    return before.parts().split();
  }

  /**
   * Whether this child has not merged yet, and the parent has copied its store exactly up to here.
   */
  private boolean isAt(int child, Bytes position) {
    return before.identity().isPresent()
        && !split().merged().ids().contains(child)
        && split().adopted().equals(position);
  }

  /**
   * For each sender, the lower of the parent's and the child's cursor. A sender that only one of
   * the two has heard from gets no cursor, as if neither had.
   */
  private SortedMap<OriginPartition, Cursor> lowerCursors(PartitionMetadata child) {
    SortedMap<OriginPartition, Cursor> lower = new TreeMap<>();
    before
        .parts()
        .cursors()
        .forEach((sender, own) ->
            Optional.ofNullable(child.parts().cursors().get(sender))
                .ifPresent(other -> lower.put(sender, own.lower(other))));
    return lower;
  }

  /**
   * The progress of the peers after a merge that began with SYNC. SYNC puts no rows into the
   * outbox, so the outbox can't bring a peer what it lacks of the child's rows. A peer that lacks
   * rows of either partition therefore starts again like a new region, and gets a copy of all rows.
   * A removed peer stays as it is.
   */
  private SortedMap<Origin, PeerProgress> peers(PartitionMetadata child) {
    SortedMap<Origin, PeerProgress> peers = new TreeMap<>(before.parts().peers());
    peers.replaceAll((peer, own) -> {
      PeerProgress ofChild = child.parts().peers().getOrDefault(peer, PeerProgress.ofNewRegion());
      return own.state() == PeerProgress.State.REMOVED || (own.hasAllRows() && ofChild.hasAllRows())
          ? own
          : PeerProgress.ofNewRegion().paused(own.paused());
    });
    return peers;
  }

  /**
   * The departures after the merge: the regions that are leaving the cluster, are lost, or were
   * removed. A lost region is sealed, which means that the partition takes nothing more from it.
   * While it is not removed yet, the parent goes through its rows, and relays that region's
   * versions to the other regions. This relay begins again, because it may have passed the child's
   * keys before their rows arrived.
   */
  private Departures departures(Departures ofChild) {
    Departures own = before.parts().departures();
    Departures next = ofChild.keepsUndecided() ? own.keepingUndecided() : own;
    boolean isRelayDue =
        own.byOrigin().values().stream().anyMatch(each -> each.isSealed() && each.isPending());
    // If this region itself is sealed, no other region would take the relayed versions.
    return isRelayDue && !own.isSealed(before.identity().orElseThrow().self().origin())
        ? next.relayedUpTo(Optional.of(Bytes.EMPTY))
        : next;
  }
}
