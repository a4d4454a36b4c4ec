package dev.isochrone.zone.partition.transaction;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKeyRange;

/**
 * A range that a transaction has read. While it is locked, no row in it is written. A range whose
 * bounds have no slot ({@code isByTuple}) is locked in all slots of the partition.
 *
 * @param homeVersion the home version of the directory in which the range was read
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
