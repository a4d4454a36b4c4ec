package dev.isochrone.model.feed;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Slot;
import java.util.Optional;

/**
 * The row at which a feed continues within a <b>replacement</b>. A {@code TRUNCATE} or a rewrite
 * replaces a table by a new one with another id. The feed then returns the difference between the
 * two tables as changes, in the order of slots and keys. That can take many pages, so the feed
 * notes the first row of the next page.
 *
 * @param tableId the id of the replaced table
 * @param tuple the encoded key; empty for the first row of the slot
 */
public record ReplacedRow(int tableId, Slot slot, Bytes tuple) {
  public void encode(ByteWriter out) {
    out.u32(tableId).u16(slot.number()).bytes(tuple);
  }

  /**
   * Reads the optional last field of an encoded {@code FeedToken} or {@code FeedPart}; empty if no
   * bytes remain.
   */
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
