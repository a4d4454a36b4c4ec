package dev.isochrone.zone.store.runs;

import com.google.common.collect.Iterators;
import com.google.common.primitives.Longs;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.OutboxCodec;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Stores consecutive entries of the outbox as one record, because Xodus takes microseconds for each
 * put and deletion. Readers of the engine see the single entries.
 *
 * <pre>
 *   key     the key of the last entry | 0
 *   value   format | the number of entries | the value of each, with its length
 * </pre>
 */
final class OutboxBlocks {
  private static final int FORMAT = 1;

  /** Fewer entries stay single records. */
  private static final int ENTRIES_MIN = 64;

  private static final int BYTES_MAX = 64 << 10;

  private OutboxBlocks() {}

  /** The entries from a key on. Lazy. */
  static Iterator<KvEntry> from(KvSnapshot records, Bytes key) {
    return Iterators.filter(
        Iterators.concat(
            Iterators.transform(
                records.from(ColumnFamily.OUTBOX, key), record -> entriesOf(record).iterator())),
        entry -> entry.key().compareTo(key) >= 0);
  }

  /**
   * Translates a batch for the records. A block that loses some entries is replaced by single
   * records of the others.
   *
   * @param mayPack whether the format level allows blocks
   */
  static KvBatch translate(KvBatch batch, KvEngine records, boolean mayPack) {
    List<KvChange> changes = new ArrayList<>();
    NavigableSet<Bytes> deleted = new TreeSet<>();
    List<KvEntry> added = new ArrayList<>();
    for (KvChange change : batch.changes()) {
      if (change.family() != ColumnFamily.OUTBOX) {
        changes.add(change);
      } else if (change instanceof KvChange.Put put) {
        added.add(new KvEntry(put.key(), put.value()));
      } else {
        deleted.add(change.key());
      }
    }
    if (!deleted.isEmpty() && !batch.emptied().contains(ColumnFamily.OUTBOX)) {
      try (KvSnapshot stored = records.snapshot()) {
        delete(deleted, stored.from(ColumnFamily.OUTBOX, deleted.first()), changes);
      }
    }
    put(added, mayPack, changes);
    return new KvBatch(batch.emptied(), List.of(), batch.dropped()).with(changes);
  }

  private static void delete(
      NavigableSet<Bytes> keys, Iterator<KvEntry> records, List<KvChange> changes) {
    for (boolean hasMore = true; hasMore && records.hasNext(); ) {
      KvEntry record = records.next();
      List<KvEntry> all = entriesOf(record);
      List<KvEntry> kept = all.stream().filter(entry -> !keys.contains(entry.key())).toList();
      if (kept.size() < all.size()) {
        changes.add(new KvChange.Delete(ColumnFamily.OUTBOX, record.key()));
        put(kept, /* mayPack= */ false, changes);
      }
      hasMore = record.key().compareTo(keys.last()) < 0;
    }
  }

  private static void put(List<KvEntry> ascending, boolean mayPack, List<KvChange> changes) {
    for (int from = 0, to = 1; from < ascending.size(); from = to++) {
      for (int bytes = 0;
          mayPack && bytes < BYTES_MAX && to < ascending.size() && follows(ascending, to);
          to++) {
        bytes += ascending.get(to).value().length();
      }
      List<KvEntry> some = ascending.subList(from, to);
      for (KvEntry record : some.size() < ENTRIES_MIN ? some : List.of(blockOf(some))) {
        changes.add(new KvChange.Put(ColumnFamily.OUTBOX, record.key(), record.value()));
      }
    }
  }

  private static boolean follows(List<KvEntry> entries, int at) {
    Bytes before = entries.get(at - 1).key();
    return before.length() == Long.BYTES
        && entries.get(at).key().equals(OutboxCodec.key(sequenceOf(before) + 1));
  }

  private static KvEntry blockOf(List<KvEntry> entries) {
    ByteWriter value = new ByteWriter().u8(FORMAT).varint(entries.size());
    entries.forEach(entry -> value.bytes(entry.value()));
    Bytes key = new ByteWriter().raw(entries.get(entries.size() - 1).key()).u8(0).toBytes();
    return new KvEntry(key, value.toBytes());
  }

  /** The checksum of each entry covers its key, so a block needs none. */
  private static List<KvEntry> entriesOf(KvEntry record) {
    if (record.key().length() != Long.BYTES + 1) {
      return List.of(record);
    }
    try {
      ByteReader in = new ByteReader(record.value());
      in.checkFormat(FORMAT, "block of the outbox");
      List<KvEntry> entries = new ArrayList<>();
      for (int left = in.count(1); left > 0; left--) {
        entries.add(new KvEntry(OutboxCodec.key(sequenceOf(record.key()) - left + 1), in.bytes()));
      }
      in.checkEnd("block of the outbox");
      return entries;
    } catch (FormatException e) {
      throw StoreException.damaged(ColumnFamily.OUTBOX, e);
    }
  }

  private static long sequenceOf(Bytes key) {
    return Longs.fromByteArray(key.shared());
  }
}
