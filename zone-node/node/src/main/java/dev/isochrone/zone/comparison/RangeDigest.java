package dev.isochrone.zone.comparison;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.zone.store.record.KeyedRow;

/**
 * A digest of the rows in a range of keys.
 *
 * <p>It covers the rows of one table and home whose newest version is not above a given time.
 * Deleted rows are left out, because regions forget them at different times.
 *
 * @param rows the number of those that are not deleted
 */
public record RangeDigest(long rows, Bytes hash) {
  /** Computes a digest. Add the rows in the order of their keys. */
  static final class Builder {
    private final Hasher hasher = Hashing.murmur3_128().newHasher();
    private long rows;

    void add(KeyedRow row) {
      add(row.key().bytes());
      add(row.row().record()); // Begins with the version.
      rows += RecordCodec.isTombstone(row.row().record()) ? 0 : 1;
    }

    private void add(Bytes bytes) {
      hasher.putInt(Integer.reverseBytes(bytes.length())).putBytes(bytes.shared());
    }

    RangeDigest build() {
      return new RangeDigest(rows, Bytes.wrap(hasher.hash().asBytes()));
    }
  }
}
