package dev.isochrone.zone.partition.transaction;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKeyRange;

/**
 * A range that a transaction has read. While it is locked, no row in it is written. Stored keys
 * begin with their slot, but a range in the order of primary keys ({@code isByTuple}) has bounds
 * without one, and is locked in all slots of the partition.
 *
 * @param homeVersion the home version of the directory in which the range was read. The partition
 *     refuses the lock if it has frozen a later version
 */
public record LockedRange(StoredKeyRange keys, int homeVersion) {
  ByteWriter write(ByteWriter out) {
    return out.bytes(keys.from()).bytes(keys.to()).u32(homeVersion);
  }

  static LockedRange read(ByteReader in) throws FormatException {
    return new LockedRange(
        new StoredKeyRange(in.bytes(), in.bytes()), in.nonNegativeInt("home version"));
  }
}
