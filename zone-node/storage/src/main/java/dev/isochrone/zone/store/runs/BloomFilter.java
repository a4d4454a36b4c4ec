package dev.isochrone.zone.store.runs;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Murmur3;
import java.nio.ByteBuffer;

/**
 * Rules out about 99 % of the keys that a part of a run lacks. A key sets five bits of one word, so
 * a question costs one miss of the processor's cache (Putze, Sanders and Singler, 2007).
 */
final class BloomFilter {
  private static final int KEYS_PER_WORD = 5;

  private final long[] words;

  BloomFilter(ByteBuffer encoded) {
    words = new long[encoded.remaining() / Long.BYTES];
    encoded.asLongBuffer().get(words);
  }

  static long hash(Bytes key) {
    return Murmur3.of(key).low();
  }

  /** Encodes the filter of the keys with these hashes. */
  static Bytes encode(long[] hashes) {
    long[] words = new long[1 + hashes.length / KEYS_PER_WORD];
    for (long hash : hashes) {
      words[wordOf(hash, words.length)] |= bitsOf(hash);
    }
    ByteBuffer encoded = ByteBuffer.allocate(Long.BYTES * words.length);
    encoded.asLongBuffer().put(words);
    return Bytes.wrap(encoded.array());
  }

  boolean mayContain(long hash) {
    return (bitsOf(hash) & ~words[wordOf(hash, words.length)]) == 0;
  }

  int memoryBytes() {
    return Long.BYTES * words.length;
  }

  private static int wordOf(long hash, int words) {
    return (int) (((hash >>> Integer.SIZE) * words) >>> Integer.SIZE);
  }

  /**
   * The five bits of a key, each chosen by six bits of its hash. A shift of a {@code long} uses
   * only the lowest six bits of its distance.
   */
  private static long bitsOf(long hash) {
    return (1L << hash)
        | (1L << (hash >> 6))
        | (1L << (hash >> 12))
        | (1L << (hash >> 18))
        | (1L << (hash >> 24));
  }
}
