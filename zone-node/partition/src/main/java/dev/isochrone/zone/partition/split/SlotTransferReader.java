package dev.isochrone.zone.partition.split;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.Keyspace;
import dev.isochrone.zone.store.record.Keyspaces;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.SessionCodec;
import dev.isochrone.zone.store.record.SplitProgress;
import dev.isochrone.zone.store.record.StoredRecord;
import dev.isochrone.zone.store.session.SessionRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Reads the store of a partition that has given slots away, and makes the remaining steps of the
 * split or merge from it. Blocks on the disk.
 *
 * <p>The <b>giver</b> is the parent in a split, and the child in a merge. It stops serving the
 * slots with the log command GIVE. The other partition, the <b>taker</b>, then copies their entries
 * through its own log, step by step ({@code adopt}). After a split, the parent also removes them
 * from its store, with RELEASE steps ({@code release}). Each method takes the position at which its
 * last step ended, which is empty at first.
 *
 * <p>Any replica of the giver can serve for this. All of them have the same rows, conflict records
 * and outbox changes for these slots, and their sessions know all writes of these rows.
 *
 * @param store a snapshot of the giver's store from after GIVE
 */
public record SlotTransferReader(KvSnapshot store, SplitProgress.SlotTransfer transfer) {
  /**
   * The keyspaces from which the parent removes what it gave away. Positions in this list are not
   * stored.
   */
  private static final List<Keyspace> RELEASED =
      Stream.concat(Stream.of(Keyspaces.ROWS), Keyspaces.OF_RECORDS.stream())
          .filter(keyspace -> !keyspace.equals(Keyspaces.LOCKS))
          .toList();

  /**
   * The most entries that one RELEASE step removes. The parent serves writes meanwhile, which wait
   * for each step.
   */
  private static final int RELEASED_MAX = 500;

  /** A step of the parent, and the position from which to continue. */
  public record Removal(SplitStep.Release step, Bytes upTo) {}

  /**
   * The next step of the partition that takes the slots. While entries are left, the step copies
   * some: {@code Adopt} in a split, {@code Absorb} in a merge. The last step lets the taker serve:
   * {@code Begin} in a split, {@code Take} in a merge.
   *
   * @throws StoreException the store is damaged
   */
  public SplitStep adopt(Bytes after) {
    SlotEntries.Part part = entries().read(after, Keyspaces.ALL, Integer.MAX_VALUE);
    // A position begins with the index of a keyspace in the list, and that index equals the list's
    // size once all keyspaces are read. An empty part alone does not mean the end, because a read
    // also stops after it has examined many entries of other slots.
    if (part.entries().isEmpty() && SlotEntries.index(part.upTo()) == Keyspaces.ALL.size()) {
      return transfer.isMerge()
          ? new SplitStep.Take(after, withoutRowCounts(), sessionIds())
          : new SplitStep.Begin(after, withoutRowCounts());
    }
    SplitStep.Adopt adopt = new SplitStep.Adopt(after, part.upTo(), part.entries());
    return transfer.isMerge() ? new SplitStep.Absorb(transfer.from(), adopt) : adopt;
  }

  /**
   * The transfer without the giver's row counts. The taker counts its own rows, and with many
   * tables and regions, the counts would not fit into a log entry.
   */
  private SplitProgress.SlotTransfer withoutRowCounts() {
    PartitionMetadata giver = transfer.giver();
    PartitionMetadata.Parts parts = giver.parts();
    return new SplitProgress.SlotTransfer(
        transfer.taker(),
        new PartitionMetadata(
            giver.applied(),
            giver.identity(),
            giver.time(),
            giver.outbox(),
            giver.lineage(),
            giver.digest(),
            0,
            new PartitionMetadata.Parts(
                parts.cursors(),
                parts.peers(),
                parts.rules(),
                new TreeMap<>(),
                parts.departures(),
                parts.forgotten(),
                parts.freeze(),
                parts.split())));
  }

  /**
   * The ids of the merging child's write sessions. The parent ends the old sessions that are not
   * among them. The child may have ended such a session and dropped its results, and the parent
   * could otherwise apply one of its writes a second time.
   */
  private List<Long> sessionIds() {
    return SessionCodec.read(store).stream().map(SessionRecord::id).toList();
  }

  /**
   * The parent's next step.
   *
   * @throws StoreException the store is damaged
   */
  public Removal release(Bytes after) {
    SlotEntries.Part part = entries().read(after, RELEASED, RELEASED_MAX);
    List<StoredKey> rows = new ArrayList<>();
    List<StoredRecord> removals = new ArrayList<>();
    for (KvChange.Put entry : part.entries()) {
      try {
        if (entry.family() == ColumnFamily.ROWS) {
          rows.add(RowKey.decode(entry.key()).key());
        } else {
          StoredRecord record =
              Keyspaces.readRecord(entry.family(), new KvEntry(entry.key(), entry.value()));
          removals.add(StoredRecord.removed(record.keyspace(), record.key()));
        }
      } catch (FormatException e) {
        throw StoreException.damaged(entry.family(), e);
      }
    }
    boolean isLast = SlotEntries.index(part.upTo()) == RELEASED.size();
    return new Removal(
        new SplitStep.Release(transfer.partition(), rows, removals, isLast), part.upTo());
  }

  private SlotEntries entries() {
    return new SlotEntries(store, transfer.taker().slots());
  }
}
