package dev.isochrone.model.bytes;

import com.dynatrace.hash4j.hashing.HashValue128;
import com.dynatrace.hash4j.hashing.Hasher128;
import com.dynatrace.hash4j.hashing.Hashing;

/**
 * A hash as stored formats use it: the 16 bytes of murmur3_128 (x64 variant, seed 0), read as two
 * big-endian numbers. Not cryptographic: crafted inputs can collide.
 *
 * @param high the first eight bytes
 * @param low the last eight bytes
 */
public record Murmur3(long high, long low) {
  private static final Hasher128 HASHER = Hashing.murmur3_128();

  public static Murmur3 of(Bytes input) {
    return of(input.shared(), 0, input.length());
  }

  /** Hashes part of an array. */
  public static Murmur3 of(byte[] array, int offset, int length) {
    return of(HASHER.hashBytesTo128Bits(array, offset, length));
  }

  /** Hashes some bytes and then part of an array, without joining them. */
  public static Murmur3 of(byte[] first, byte[] array, int offset, int length) {
    return of(HASHER.hashStream().putBytes(first).putBytes(array, offset, length).get());
  }

  private static Murmur3 of(HashValue128 hash) {
    // The library reads the same bytes as one little-endian number.
    return new Murmur3(
        Long.reverseBytes(hash.getLeastSignificantBits()),
        Long.reverseBytes(hash.getMostSignificantBits()));
  }
}
