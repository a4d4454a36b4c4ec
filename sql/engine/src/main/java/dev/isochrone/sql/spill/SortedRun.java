package dev.isochrone.sql.spill;

import dev.isochrone.model.key.ScanDirection;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Any number of sorted cells in temporary files, stored as a list of {@code Segment}s. Cells can
 * only be appended.
 *
 * <p>A <b>cell</b> is one numbered write of a row that only its session sees. Cells are ordered by
 * key, and then from new to old. A <b>position</b> is a cell without its document, which serves
 * only for comparisons.
 */
final class SortedRun {
  private final SegmentFiles files;
  private final List<Segment> segments = new ArrayList<>();

  /** The position of each segment's last cell. */
  private final List<Cell> lasts = new ArrayList<>();

  private long bytes;

  SortedRun(SegmentFiles files, Iterator<Cell> cells) {
    this.files = files;
    append(cells);
  }

  /** Adds sorted cells that follow all others. A failure adds none. */
  void append(Iterator<Cell> cells) {
    List<Segment> added = new ArrayList<>();
    try {
      while (cells.hasNext()) {
        added.add(new Segment(cells, files));
      }
    } catch (RuntimeException e) {
      added.forEach(segment -> files.free(segment.place()));
      throw e;
    }
    for (Segment segment : added) {
      segments.add(segment);
      lasts.add(segment.last());
      bytes += segment.bytes();
    }
  }

  long bytes() {
    return bytes;
  }

  boolean endsBefore(Cell position) {
    return lasts.isEmpty() || lasts.get(lasts.size() - 1).isBefore(position);
  }

  /**
   * Whether the run may have a cell of the position's key, at or after that position. False is
   * certain.
   */
  boolean mayContain(Cell position) {
    return !endsBefore(position)
        && segments.get(Segment.search(lasts, position)).mayContain(position.key());
  }

  /** The cells from a position on, or backwards those before it. */
  Iterator<Cell> from(Cell start, ScanDirection direction) {
    return Segment.concat(
        lasts, start, direction, number -> segments.get(number).from(start, direction));
  }

  void free() {
    segments.forEach(segment -> files.free(segment.place()));
  }
}
