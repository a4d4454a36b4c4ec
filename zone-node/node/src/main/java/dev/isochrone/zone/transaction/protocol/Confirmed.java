package dev.isochrone.zone.transaction.protocol;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.placement.SlotRange;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of a reply to a transaction's read that says for which partitions the reply's time is
 * late enough: a snapshot at that time has all their acknowledged writes. One confirmation that a
 * node still leads a Raft log holds for all partitions that share this log, so a reply can name
 * several.
 *
 * @param slots the slots that these partitions served, even if the directory's layout differs; none
 *     below the format level of {@code LOCK_MODES}
 */
public record Confirmed(List<Integer> partitions, List<SlotRange> slots) {
  public static final Confirmed NONE = new Confirmed(List.of(), List.of());

  /** In the encoded list of partitions, this unused id marks that ranges of slots follow. */
  private static final int SLOTS = 0xFFFF;

  void write(ByteWriter out) {
    out.varint(partitions.size() + (slots.isEmpty() ? 0 : 1 + 2L * slots.size()));
    partitions.forEach(out::u16);
    if (!slots.isEmpty()) {
      out.u16(SLOTS);
      slots.forEach(range -> out.u16(range.first()).u16(range.last()));
    }
  }

  static Confirmed read(ByteReader in) throws FormatException {
    List<Integer> partitions = new ArrayList<>();
    List<SlotRange> slots = new ArrayList<>();
    int left = in.count(2);
    while (left-- > 0) {
      int id = in.u16();
      if (id == SLOTS) {
        break;
      }
      partitions.add(id);
    }
    for (; left > 0; left -= 2) {
      slots.add(LockCodec.slots(in));
    }
    return new Confirmed(partitions, slots);
  }
}
