package dev.isochrone.zone.store.runs;

import com.google.common.collect.Iterators;
import com.google.common.primitives.Longs;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.ChecksummedFormat;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.OutboxCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Stores consecutive entries of the outbox as one record, a <b>block</b>. The outbox is in the
 * key-value store Xodus (the parameter {@code records}), which takes microseconds for each put and
 * deletion. The entries are compressed like a block of a run. Readers of the engine see the single
 * entries.
 *
 * <p>An entry's key is its sequence number in 8 bytes. Entries outside blocks are single records
 * under that key. A block's key has a ninth byte:
 *
 * <pre>
 *   key     the key of the last entry | 0
 *   value   format | the number of entries | is compressed | the value of each, with its length | checksum
 * </pre>
 */
final class OutboxBlocks {
  private static final ChecksummedFormat FORMAT = new ChecksummedFormat("block of the outbox", 1);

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
   * Turns a batch that puts and deletes single entries into the batch for the stored records, some
   * of which are blocks. A block that loses some entries is replaced by single records of the
   * others.
   *
   * @param mayPack whether the format level allows blocks
   */
  static KvBatch translate(KvBatch batch, KvEngine records, boolean mayPack) {
    List<KvChange> changes = new ArrayList<>();
    List<Bytes> deleted = new ArrayList<>();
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
    // A batch that empties the outbox does so first, and leaves nothing to delete.
    if (!deleted.isEmpty() && !batch.emptied().contains(ColumnFamily.OUTBOX)) {
      try (KvSnapshot stored = records.snapshot()) {
        delete(deleted, stored.from(ColumnFamily.OUTBOX, deleted.get(0)), changes);
      }
    }
    put(added, mayPack, changes);
    return new KvBatch(batch.emptied(), List.of(), batch.dropped()).with(changes);
  }

  /**
   * Adds the changes that delete entries. It deletes each record that has one of them, and puts the
   * remaining entries of a block back as single records.
   *
   * @param ascending the keys of the entries; at least one
   * @param records the stored records from the first of these keys on. A block's key follows those
   *     of all its entries, so this includes the block that has the first key
   */
  private static void delete(
      List<Bytes> ascending, Iterator<KvEntry> records, List<KvChange> changes) {
    for (boolean hasMore = true; hasMore && records.hasNext(); ) {
      KvEntry record = records.next();
      int deleted = countAmong(ascending, record);
      if (deleted > 0) {
        changes.add(new KvChange.Delete(ColumnFamily.OUTBOX, record.key()));
      }
      if (deleted > 0 && deleted < sizeOf(record)) {
        List<KvEntry> kept =
            entriesOf(record).stream()
                .filter(entry -> Collections.binarySearch(ascending, entry.key()) < 0)
                .toList();
        put(kept, /* mayPack= */ false, changes);
      }
      hasMore = record.key().compareTo(ascending.get(ascending.size() - 1)) < 0;
    }
  }

  /**
   * The number of a record's entries that have one of these keys. It expands no block, but counts
   * the keys between the block's first sequence and its own key.
   */
  private static int countAmong(List<Bytes> ascending, KvEntry record) {
    if (!isBlock(record)) {
      return Collections.binarySearch(ascending, record.key()) < 0 ? 0 : 1;
    }
    int first =
        Collections.binarySearch(
            ascending, OutboxCodec.key(sequenceOf(record.key()) - sizeOf(record) + 1));
    // A block's key has a further byte, so the search never finds it, and gives its insertion
    // point: the index after the last key that is in the block or before it. `first` leads to the
    // index of the first key that is in the block or after it.
    int end = -Collections.binarySearch(ascending, record.key()) - 1;
    return end - (first < 0 ? -first - 1 : first);
  }

  /**
   * Divides the entries into groups with consecutive sequences and about {@code BYTES_MAX} at most,
   * and adds each group as a block or as single records. A group reaches from {@code from} to just
   * before {@code to}. Without {@code mayPack}, each group has one entry.
   */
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
    ByteWriter plain = new ByteWriter(BYTES_MAX);
    entries.forEach(entry -> plain.bytes(entry.value()));
    Optional<Bytes> compressed = plain.withBytes(BlockCompression::compress);
    Bytes body = compressed.orElseGet(plain::toBytes);
    Bytes value =
        FORMAT.encode(out -> out.u32(entries.size()).u8(compressed.isPresent() ? 1 : 0).raw(body));
    Bytes key = new ByteWriter().raw(entries.get(entries.size() - 1).key()).u8(0).toBytes();
    return new KvEntry(key, value);
  }

  private static boolean isBlock(KvEntry record) {
    return record.key().length() == Long.BYTES + 1;
  }

  private static int sizeOf(KvEntry record) {
    try {
      return isBlock(record) ? FORMAT.decode(record.value()).u32() : 1;
    } catch (FormatException e) {
      throw StoreException.damaged(ColumnFamily.OUTBOX, e);
    }
  }

  private static List<KvEntry> entriesOf(KvEntry record) {
    if (!isBlock(record)) {
      return List.of(record);
    }
    try {
      ByteReader block = FORMAT.decode(record.value());
      int size = block.u32();
      ByteReader in = block.u8() == 0 ? block : expand(block.rest());
      List<KvEntry> entries = new ArrayList<>();
      for (int left = size; left > 0; left--) {
        entries.add(new KvEntry(OutboxCodec.key(sequenceOf(record.key()) - left + 1), in.bytes()));
      }
      in.checkEnd(FORMAT.name());
      return entries;
    } catch (FormatException e) {
      throw StoreException.damaged(ColumnFamily.OUTBOX, e);
    }
  }

  private static ByteReader expand(Bytes compressed) throws FormatException {
    ByteBuffer plain =
        BlockCompression.decompress(ByteBuffer.wrap(compressed.shared()), byte[]::new);
    return new ByteReader(Bytes.wrap(plain.array()));
  }

  private static long sequenceOf(Bytes key) {
    return Longs.fromByteArray(key.shared());
  }
}
