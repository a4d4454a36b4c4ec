package dev.isochrone.zone.store.record;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import org.apache.commons.codec.digest.MurmurHash3;

/**
 * A sum modulo 2^128 of hashes of all newest row versions and conflict records. All replicas have
 * the same digest at the same log position.
 */
public record Digest(long high, long low) {
  public static final Digest ZERO = new Digest(0, 0);

  /**
   * The contribution of one row version or conflict record.
   *
   * @param key its key in the store
   */
  public static Digest of(Bytes key, Bytes record) {
    long[] hash =
        MurmurHash3.hash128x64(
            new ByteWriter(key.length() + record.length()).raw(key).raw(record).toArray());
    // The hash's bytes are little-endian halves; the stored format reads them as big-endian.
    return new Digest(Long.reverseBytes(hash[0]), Long.reverseBytes(hash[1]));
  }

  public Digest plus(Digest other) {
    long sum = low + other.low;
    long carry = Long.compareUnsigned(sum, low) < 0 ? 1 : 0;
    return new Digest(high + other.high + carry, sum);
  }

  public Digest minus(Digest other) {
    long borrow = Long.compareUnsigned(low, other.low) < 0 ? 1 : 0;
    return new Digest(high - other.high - borrow, low - other.low);
  }
}
