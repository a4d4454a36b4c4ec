package dev.isochrone.sql.spill;

import com.google.common.collect.AbstractIterator;
import dev.isochrone.model.key.ScanDirection;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Merges sorted iterators of cells with a tournament tree. That needs half the comparisons of a
 * heap, which matters with a hundred sources. A cell is one write of a transaction, and cells are
 * ordered by key and then from new to old.
 */
final class CellMerge extends AbstractIterator<Cell> {
  private final List<Iterator<Cell>> sources;
  private final boolean ascends;

  /** The next cell of each source; null at its end. */
  private final @Nullable Cell[] heads;

  /**
   * The tree, with the root at 1. Node n holds the winner of its children 2n and 2n + 1: the source
   * whose head comes first. The second half of the array has the leaves, one for each source.
   */
  private final int[] winners;

  CellMerge(List<Iterator<Cell>> sources, ScanDirection direction) {
    this.sources = List.copyOf(sources);
    this.ascends = direction == ScanDirection.ASCENDING;
    this.heads = new Cell[sources.size()];
    this.winners = new int[2 * heads.length];
    for (int source = 0; source < heads.length; source++) {
      winners[heads.length + source] = source;
      advance(source);
    }
    for (int node = heads.length - 1; node > 0; node--) {
      play(node);
    }
  }

  @Override
  protected @Nullable Cell computeNext() {
    Cell next = heads.length == 0 ? null : heads[winners[1]];
    if (next == null) {
      return endOfData();
    }
    advance(winners[1]);
    for (int node = (heads.length + winners[1]) / 2; node > 0; node /= 2) {
      play(node);
    }
    return next;
  }

  private void advance(int source) {
    Iterator<Cell> rest = sources.get(source);
    heads[source] = rest.hasNext() ? rest.next() : null;
  }

  private void play(int node) {
    Cell left = heads[winners[2 * node]];
    Cell right = heads[winners[2 * node + 1]];
    boolean isLeft = right == null || (left != null && left.isBefore(right) == ascends);
    winners[node] = winners[isLeft ? 2 * node : 2 * node + 1];
  }
}
