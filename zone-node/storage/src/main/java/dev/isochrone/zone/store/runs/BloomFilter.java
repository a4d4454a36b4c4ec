package dev.isochrone.zone.store.runs;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Murmur3;
import java.nio.ByteBuffer;

/**
 * Rules out about 99 % of the keys that a part of a run lacks. A key sets five bits of one word, so
 * a question costs one miss of the processor's cache (Putze, Sanders and Singler, 2007).
 */
record BloomFilter(Bytes words) {
  private static final int KEYS_PER_WORD = 5;

  static long hash(Bytes key) {
    return Murmur3.of(key).low();
  }

  static BloomFilter of(long[] hashes) {
    ByteBuffer words = ByteBuffer.allocate(Long.BYTES * (1 + hashes.length / KEYS_PER_WORD));
    for (long hash : hashes) {
      int at = offsetOf(hash, words.capacity());
      words.putLong(at, words.getLong(at) | bitsOf(hash));
    }
    return new BloomFilter(Bytes.wrap(words.array()));
  }

  boolean mayContain(long hash) {
    return (bitsOf(hash) & ~ByteBuffer.wrap(words.shared()).getLong(offsetOf(hash, words.length())))
        == 0;
  }

  private static int offsetOf(long hash, int bytes) {
    return Long.BYTES * (int) (((hash >>> Integer.SIZE) * (bytes / Long.BYTES)) >>> Integer.SIZE);
  }

  /** A shift uses only the lowest six bits of its distance. */
  private static long bitsOf(long hash) {
    return (1L << hash)
        | (1L << (hash >> 6))
        | (1L << (hash >> 12))
        | (1L << (hash >> 18))
        | (1L << (hash >> 24));
  }
}
