package dev.isochrone.zone.store;

import com.google.common.primitives.Ints;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Murmur3;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A Bloom filter that spares new rows the search in the engine. It has the keys of the tables that
 * are newer than itself, so it is neither stored nor rebuilt: docs/adr/0105. The flusher adds; any
 * thread asks.
 *
 * <p>A key sets four bits of one word, so a question costs one hash and one miss of the processor's
 * cache.
 */
final class KeyFilter {
  /** About a fifth of the absent keys pass such a filter. */
  private static final int KEYS_PER_WORD_MAX = 16;

  private final int lastOldTable;
  private final AtomicLongArray words;

  /** Without the keys that passed before they were added. Only the flusher uses it. */
  private long keys;

  /** Begins with the tables after those in the engine. Each later flush must add its keys first. */
  KeyFilter(KvEngine engine, long bytesMax) {
    this.lastOldTable = lastTable(engine);
    this.words = new AtomicLongArray(Math.max(1, Ints.saturatedCast(bytesMax / Long.BYTES)));
  }

  private static int lastTable(KvEngine engine) {
    int last = 0;
    try (KvSnapshot snapshot = engine.snapshot()) {
      Optional<KvEntry> next = snapshot.firstAtOrAfter(ColumnFamily.ROWS, Bytes.EMPTY);
      while (next.isPresent()) {
        last = new StoredKey(next.get().key()).tableId();
        next =
            snapshot.firstAtOrAfter(ColumnFamily.ROWS, new ByteWriter(4).u32(last + 1).toBytes());
      }
    }
    return last;
  }

  void add(StoredKey key) {
    if (key.tableId() > lastOldTable) {
      Murmur3 hash = Murmur3.of(key.bytes());
      long word = words.get(index(hash));
      keys += (bits(hash) & ~word) == 0 ? 0 : 1;
      words.set(index(hash), word | bits(hash));
    }
  }

  /** Whether the engine certainly lacks the row. */
  boolean excludes(StoredKey key) {
    if (key.tableId() <= lastOldTable) {
      return false;
    }
    Murmur3 hash = Murmur3.of(key.bytes());
    return (bits(hash) & ~words.get(index(hash))) != 0;
  }

  private int index(Murmur3 hash) {
    return Math.floorMod(hash.high(), words.length());
  }

  /** A shift uses only the lowest six bits of its distance. */
  private static long bits(Murmur3 hash) {
    long low = hash.low();
    return (1L << low) | (1L << (low >> 6)) | (1L << (low >> 12)) | (1L << (low >> 18));
  }

  boolean isFull() {
    return keys > (long) KEYS_PER_WORD_MAX * words.length();
  }

  long bytes() {
    return (long) Long.BYTES * words.length();
  }
}
