package dev.isochrone.zone.store.memory;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import dev.isochrone.model.bytes.Bytes;
import java.security.SecureRandom;

/** Finds the address of a row by its key: a hash table with linear probing. Not thread-safe. */
final class HashIndex {
  /**
   * A slot of this table, unrelated to the slots of partition keys, is two numbers: the key's hash
   * and the row's address.
   */
  private static final int SLOT = 2;

  /**
   * Its key is secret, because clients choose the rows' keys. Keys that collide would make each
   * write search through all of them, on every replica. PolymurHash bounds the chance of a
   * collision for all keys that are chosen without knowing its key. Nothing depends on the order of
   * hashes.
   */
  private static final Hasher64 HASH = keyedHash();

  private final PackedRows rows;
  private long[] slots = new long[16 * SLOT];
  private int size;

  HashIndex(PackedRows rows) {
    this.rows = rows;
  }

  /** The row's address, or {@link PackedRows#NONE}. */
  long find(Bytes key) {
    int hash = hash(key);
    for (int i = first(hash); slots[i + 1] != PackedRows.NONE; i = next(i)) {
      if (slots[i] == hash && rows.compareKey(slots[i + 1], key) == 0) {
        return slots[i + 1];
      }
    }
    return PackedRows.NONE;
  }

  /** Adds a row whose key is new. */
  void add(Bytes key, long row) {
    if (++size > slots.length / SLOT / 2) {
      long[] former = slots;
      slots = new long[2 * former.length];
      for (int i = 0; i < former.length; i += SLOT) {
        if (former[i + 1] != PackedRows.NONE) {
          insert((int) former[i], former[i + 1]);
        }
      }
    }
    insert(hash(key), row);
  }

  private void insert(int hash, long row) {
    int i = first(hash);
    while (slots[i + 1] != PackedRows.NONE) {
      i = next(i);
    }
    slots[i] = hash;
    slots[i + 1] = row;
  }

  private int first(int hash) {
    return (hash * SLOT) & (slots.length - 1);
  }

  private int next(int index) {
    return (index + SLOT) & (slots.length - 1);
  }

  private static int hash(Bytes key) {
    return HASH.hashBytesToInt(key.shared());
  }

  private static Hasher64 keyedHash() {
    SecureRandom random = new SecureRandom();
    return Hashing.polymurHash2_0(random.nextLong(), random.nextLong(), random.nextLong());
  }
}
