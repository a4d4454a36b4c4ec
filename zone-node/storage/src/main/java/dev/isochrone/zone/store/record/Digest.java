package dev.isochrone.zone.store.record;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Murmur3;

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
    return of(Murmur3.of(key.shared(), record.shared(), 0, record.length()));
  }

  static Digest of(Murmur3 hash) {
    return new Digest(hash.high(), hash.low());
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
