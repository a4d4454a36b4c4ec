package dev.isochrone.sql.spill;

import dev.isochrone.model.bytes.SortBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The memtable of {@link PrivateRows}, the uncommitted rows that only one session sees. A
 * <b>cell</b> is one put or deletion, with a sequence number that orders the writes.
 *
 * <p>New cells are appended to a packed, unsorted buffer, and move into a sorted tree only when a
 * search needs them. So a bulk write that is never read builds no tree.
 */
final class CellBuffer {
  private final NavigableSet<Cell> tree = new TreeSet<>();
  private SortBuffer unread = new SortBuffer();

  /** The sequence of each cell in {@code unread}, in the order of their arrival. */
  private long[] sequences = new long[1];

  /** Adds a cell that is newer than the others of its key. */
  void add(Cell cell) {
    if (unread.size() == sequences.length) {
      sequences = Arrays.copyOf(sequences, 2 * sequences.length);
    }
    sequences[unread.size()] = cell.sequence();
    unread.add(cell.key(), cell.document());
  }

  /** All cells, for searches. */
  NavigableSet<Cell> tree() {
    if (unread.size() > 0) {
      tree.addAll(sortUnread());
      unread = new SortBuffer();
    }
    return tree;
  }

  /**
   * All cells in order, for reading them once. If no search has built the tree, this builds none.
   */
  List<Cell> ascending() {
    return tree.isEmpty() ? sortUnread() : List.copyOf(tree());
  }

  private List<Cell> sortUnread() {
    return unread.ascending((index, key, document) -> new Cell(key, sequences[index], document));
  }
}
