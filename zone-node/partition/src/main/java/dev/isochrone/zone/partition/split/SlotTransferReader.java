package dev.isochrone.zone.partition.split;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.Keyspace;
import dev.isochrone.zone.store.record.Keyspaces;
import dev.isochrone.zone.store.record.SessionCodec;
import dev.isochrone.zone.store.record.SplitProgress;
import dev.isochrone.zone.store.record.StoredRecord;
import dev.isochrone.zone.store.session.SessionRecord;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads what a store has of the slots that it gave away, and makes the steps of the split or merge
 * from it. Every replica of the giver finds the same rows, conflict records and changes, and
 * sessions that know all writes of these rows. Blocks on the disk.
 *
 * <p>A position is the index of a keyspace in {@link Keyspaces#ALL}, and the least key that is not
 * read yet.
 *
 * @param store has the transfer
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

  /** An entry that is larger than this is a step of its own. */
  private static final int STEP_BYTES_MAX = 512 << 10;

  /** The parent serves writes meanwhile, which wait for each step. */
  private static final int RELEASED_MAX = 500;

  private static final int EXAMINED_MAX = 20_000;

  /** Entries of the given slots, and the position after them. */
  private record Part(List<KvChange.Put> entries, Bytes upTo) {}

  /** A step of the parent, and the position from which to continue. */
  public record Removal(SplitStep.Release step, Bytes upTo) {}

  /**
   * The next step of the partition that takes the slots.
   *
   * @throws StoreException the store is damaged
   */
  public SplitStep adopt(Bytes after) {
    Part part = read(after, Keyspaces.ALL, Integer.MAX_VALUE);
    if (part.entries().isEmpty() && index(part.upTo()) == Keyspaces.ALL.size()) {
      return transfer.isMerge()
          ? new SplitStep.Take(after, transfer, sessionIds())
          : new SplitStep.Begin(after, transfer);
    }
    SplitStep.Adopt adopt = new SplitStep.Adopt(after, part.upTo(), part.entries());
    return transfer.isMerge() ? new SplitStep.Absorb(transfer.from(), adopt) : adopt;
  }

  private List<Long> sessionIds() {
    return SessionCodec.read(store).stream().map(SessionRecord::id).toList();
  }

  /**
   * The parent's next step.
   *
   * @throws StoreException the store is damaged
   */
  public Removal release(Bytes after) {
    Part part = read(after, RELEASED, RELEASED_MAX);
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
    boolean isLast = index(part.upTo()) == RELEASED.size();
    return new Removal(
        new SplitStep.Release(transfer.partition(), rows, removals, isLast), part.upTo());
  }

  private static int index(Bytes position) {
    return position.isEmpty() ? 0 : position.at(0);
  }

  private static Bytes position(int index, Bytes key) {
    return new ByteWriter().u8(index).raw(key).toBytes();
  }

  private Part read(Bytes after, List<Keyspace> keyspaces, int entriesMax) {
    List<KvChange.Put> taken = new ArrayList<>();
    long bytes = 0;
    int examined = 0;
    for (int index = index(after); index < keyspaces.size(); index++) {
      Keyspace keyspace = keyspaces.get(index);
      ColumnFamily family = keyspace.family();
      boolean isContinued = index == index(after) && !after.isEmpty();
      Iterator<KvEntry> entries =
          store.from(family, isContinued ? after.slice(1, after.length()) : Bytes.EMPTY);
      while (entries.hasNext()) {
        KvEntry entry = entries.next();
        int size = entry.key().length() + entry.value().length();
        boolean isFull = !taken.isEmpty() && bytes + size > STEP_BYTES_MAX;
        if (isFull || taken.size() == entriesMax || examined++ == EXAMINED_MAX) {
          return new Part(taken, position(index, entry.key()));
        }
        try {
          Optional<StoredKey> staying =
              keyspace.leadingRow(entry.key()).filter(row -> !isGiven(row));
          if (staying.isPresent()) {
            entries = store.from(family, nextGiven(staying.get()));
          } else if (keyspace.goesWith(entry, this::isGiven)) {
            keyspace.verify(entry);
            taken.add(new KvChange.Put(family, entry.key(), entry.value()));
            bytes += size;
          }
        } catch (FormatException e) {
          throw StoreException.damaged(family, e);
        }
      }
    }
    return new Part(taken, position(keyspaces.size(), Bytes.EMPTY));
  }

  /** The next key that may be given, after a row that stays. */
  private Bytes nextGiven(StoredKey key) {
    for (SlotRange range : transfer.taker().slots()) {
      if (key.slot().filter(slot -> slot.number() < range.first()).isPresent()) {
        Slot first = new Slot(range.first());
        return StoredKeyRange.ofSlots(key.tableId(), first, first).from();
      }
    }
    return new ByteWriter().u32(key.tableId() + 1).toBytes();
  }

  /** Rows without a slot stay with the parent. */
  private boolean isGiven(StoredKey key) {
    return key.slot().isPresent() && transfer.taker().contains(key);
  }
}
