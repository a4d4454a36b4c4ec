package dev.isochrone.sql.verify;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Murmur3;
import dev.isochrone.sql.store.EncodedWrite;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.store.StoreTransaction.Write;
import java.util.Arrays;

/**
 * Compares the entries that an index should have with those that it has, in any order and in
 * constant memory. The keys divide the entries into groups. Each group adds the hashes of the
 * wanted entries, and subtracts those of the stored ones, so its sum is zero if they agree. A
 * difference stays unnoticed with a chance of 2^-64, and a new salt keeps that from happening again
 * in the next run.
 */
final class EntrySums {
  private static final int GROUPS = 16_384;

  private final long salt;
  private final long[] sums = new long[GROUPS];

  EntrySums(long salt) {
    this.salt = salt;
  }

  void add(Row wanted) {
    sums[groupOf(wanted)] += hash(wanted);
  }

  void subtract(Row stored) {
    sums[groupOf(stored)] -= hash(stored);
  }

  boolean isBalanced() {
    return Arrays.stream(sums).allMatch(sum -> sum == 0);
  }

  /** Whether an entry's group has a difference. */
  boolean isSuspect(Row entry) {
    return sums[groupOf(entry)] != 0;
  }

  private static int groupOf(Row entry) {
    return Math.floorMod(entry.key().hashCode(), GROUPS);
  }

  private long hash(Row entry) {
    EncodedWrite encoded = EncodedWrite.of(Write.put(entry));
    return Murmur3.of(
            new ByteWriter().u64(salt).bytes(encoded.tuple()).raw(encoded.document()).toBytes())
        .low();
  }
}
