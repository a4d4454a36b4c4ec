package dev.isochrone.zone.transaction.protocol;

import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.RangeLocation;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.zone.scan.ScanSegment;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Rows of one table that a fragment, a part of a query's plan, has yet to read. A partition runs
 * the fragment over its pieces, and returns the output in <b>pages</b>. If the fragment has a join,
 * one stored row can yield many <b>joined rows</b>, so a page can end in the middle of a stored
 * row.
 *
 * @param partition the partition that has the rows; meaningless until the piece is routed
 * @param slots contain the keys
 * @param skip how many of the joined rows of the first stored row were already in earlier pages
 */
public record Piece(int partition, SlotRange slots, StoredKeyRange keys, long skip) {
  /** The rows of a range, before they are routed. */
  public static Piece of(RangeLocation location) {
    SlotRange slots =
        location
            .partitionKey()
            .map(key -> new SlotRange(key.slot().number(), key.slot().number()))
            .orElse(SlotRange.ALL);
    return new Piece(0, slots, location.keys(), 0);
  }

  /** The same rows, divided among the partitions of a layout. */
  public List<Piece> route(Layout layout) {
    List<Piece> parts = new ArrayList<>(1);
    for (int first = slots.first(); first <= slots.last(); ) {
      ScanSegment segment = ScanSegment.at(layout, keys, new Slot(first));
      int last = Math.min(slots.last(), segment.next().map(Slot::number).orElse(Slot.COUNT) - 1);
      parts.add(part(segment.partition(), first, last));
      first = last + 1;
    }
    parts.removeIf(part -> part.keys().isEmpty());
    return parts;
  }

  public List<Piece> halves() {
    int middle = (slots.first() + slots.last()) / 2;
    return slots.size() == 1
        ? List.of(this)
        : List.of(
            part(partition, slots.first(), middle), part(partition, middle + 1, slots.last()));
  }

  /**
   * The rows of this piece in some of its slots. {@code skip} belongs to the first stored row,
   * which is in the piece's first slot, so only the part with that slot keeps it.
   */
  private Piece part(int owner, int first, int last) {
    SlotRange some = new SlotRange(first, last);
    return new Piece(
        owner,
        some,
        keys.intersect(keysOf(keys.tableId(), some)),
        first == slots.first() ? skip : 0);
  }

  /** All rows of a table in some slots. */
  public static StoredKeyRange keysOf(int tableId, SlotRange slots) {
    return StoredKeyRange.ofSlots(tableId, new Slot(slots.first()), new Slot(slots.last()));
  }

  /**
   * What remains after a page whose last row had this key.
   *
   * @param unfinished 0 if that row is complete. Otherwise the number of its joined rows so far,
   *     and the rest begins with that row again
   */
  public Piece after(StoredKey key, long unfinished) {
    return new Piece(
        partition,
        new SlotRange(key.slot().orElseThrow().number(), slots.last()),
        unfinished > 0 ? keys.atOrAbove(key.bytes()) : keys.after(key),
        unfinished);
  }

  /**
   * Groups pieces into the pages that read them. Pieces of a single slot with nothing to skip share
   * one page for each partition; any other piece has its own.
   */
  public static List<List<Piece>> pages(List<Piece> pieces) {
    Map<Object, List<Piece>> pages = new LinkedHashMap<>();
    for (Piece piece : pieces) {
      Object page = piece.slots.size() == 1 && piece.skip == 0 ? piece.partition : piece;
      pages.computeIfAbsent(page, any -> new ArrayList<>()).add(piece);
    }
    return List.copyOf(pages.values());
  }
}
