package dev.isochrone.zone.partition.split;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.Keyspace;
import dev.isochrone.zone.store.record.Keyspaces;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Reads the entries of a store that belong to some slots, in parts that fit a step of a split or
 * merge. In both, one partition gives these slots to another, the <b>taker</b>, which copies the
 * entries through its log. Blocks on the disk.
 *
 * <p>It goes through a list of keyspaces: rows, conflict records, and so on. A <b>position</b> says
 * where to continue. Its first byte is the index of a keyspace, and the rest is the least key that
 * is not read yet. The empty position is the start.
 *
 * <p>A transfer may begin with SYNC steps, which copy the rows and conflict records while these
 * still change. Only the other keyspaces are then left.
 */
record SlotEntries(KvSnapshot store, List<SlotRange> slots) {
  /** An entry that is larger than this is a step of its own. */
  static final int STEP_BYTES_MAX = 512 << 10;

  /** The keyspaces that SYNC copies. They are the first of {@link Keyspaces#ALL}. */
  static final List<Keyspace> SYNCED = List.of(Keyspaces.ROWS, Keyspaces.CONFLICTS);

  /** A part ends after looking at this many entries, even if it has taken none. */
  private static final int EXAMINED_MAX = 20_000;

  /**
   * Marks the index in the positions of a transfer that began with SYNC. Each later position keeps
   * the mark, so that the last step of a merge still sees it. That step must know, because SYNC
   * puts no rows into the taker's outbox: a peer that lacks some of these rows then needs a copy of
   * all rows.
   */
  private static final int AFTER_SYNC = 0x20;

  /** Entries, and the position after them. */
  record Part(List<KvChange.Put> entries, Bytes upTo) {}

  /** The position at which a taker continues after its last SYNC. */
  static Bytes afterSync() {
    return position(AFTER_SYNC | SYNCED.size(), Bytes.EMPTY);
  }

  static boolean followsSync(Bytes position) {
    return !position.isEmpty() && (position.at(0) & AFTER_SYNC) != 0;
  }

  static int index(Bytes position) {
    return position.isEmpty() ? 0 : position.at(0) & ~AFTER_SYNC;
  }

  static Bytes position(int index, Bytes key) {
    return new ByteWriter().u8(index).raw(key).toBytes();
  }

  /**
   * Reads the next entries, and verifies them.
   *
   * @throws StoreException the store is damaged
   */
  Part read(Bytes after, List<Keyspace> keyspaces, int entriesMax) {
    List<KvChange.Put> taken = new ArrayList<>();
    long bytes = 0;
    int examined = 0;
    int mark = followsSync(after) ? AFTER_SYNC : 0;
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
          return new Part(taken, position(mark | index, entry.key()));
        }
        try {
          // If the key begins with a row of other slots, seek past those slots.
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
    return new Part(taken, position(mark | keyspaces.size(), Bytes.EMPTY));
  }

  /**
   * The least key after this row that can be in the slots: the start of their next range in the
   * same table, or else the start of the next table. Stored keys are ordered by table, and then by
   * slot. The ranges in {@code slots} must ascend.
   */
  private Bytes nextGiven(StoredKey key) {
    for (SlotRange range : slots) {
      if (key.slot().filter(slot -> slot.number() < range.first()).isPresent()) {
        Slot first = new Slot(range.first());
        return StoredKeyRange.ofSlots(key.tableId(), first, first).from();
      }
    }
    return new ByteWriter().u32(key.tableId() + 1).toBytes();
  }

  private boolean isGiven(StoredKey key) {
    return isIn(slots, key);
  }

  /** Rows without a slot stay with the parent. */
  static boolean isIn(List<SlotRange> slots, StoredKey key) {
    return key.slot()
        .filter(slot -> slots.stream().anyMatch(range -> range.contains(slot)))
        .isPresent();
  }
}
