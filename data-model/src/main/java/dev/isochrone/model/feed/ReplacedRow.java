package dev.isochrone.model.feed;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Slot;
import java.util.Optional;

/**
 * The row at which a feed continues within a replacement. When a table has replaced another one,
 * its feed returns the difference between the two, in the order of slots and keys.
 *
 * @param tableId the id of the replaced table
 * @param tuple the encoded key; empty for the first row of the slot
 */
public record ReplacedRow(int tableId, Slot slot, Bytes tuple) {
  public void encode(ByteWriter out) {
    out.u32(tableId).u16(slot.number()).bytes(tuple);
  }

  /** Reads the optional end of a token or a part. */
  public static Optional<ReplacedRow> decodeRest(ByteReader in) throws FormatException {
    if (in.remaining() == 0) {
      return Optional.empty();
    }
    int tableId = in.nonNegativeInt("table id");
    int slot = in.u16();
    if (slot >= Slot.COUNT) {
      throw FormatException.malformed("the slot is out of range");
    }
    return Optional.of(new ReplacedRow(tableId, new Slot(slot), in.bytes()));
  }
}
