package dev.isochrone.sql.fragment;

import dev.isochrone.model.key.Key;
import dev.isochrone.sql.plan.Node;
import java.util.Iterator;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Ends a page when it is full: after a scanned row if possible, and else among that row's partners.
 */
final class Pager implements Partition {
  private final Partition partition;
  private final BooleanSupplier isFull;

  /** How many of the first row's results earlier pages have had. */
  private long skip;

  /** The results of the current row so far. */
  private long results;

  private boolean hasBegun;
  private boolean isCut;

  Pager(Partition partition, long skip, BooleanSupplier isFull) {
    this.partition = partition;
    this.skip = skip;
    this.isFull = isFull;
  }

  @Override
  public @Nullable Row next() {
    if (hasBegun) {
      skip = 0;
      results = 0;
      if (isFull.getAsBoolean()) {
        return null;
      }
    }
    hasBegun = true;
    return partition.next();
  }

  /** The results that belong to this page. */
  Node.Cursor limit(Node.Cursor all) {
    return () -> {
      while (!isCut && all.next()) {
        isCut = results > skip && isFull.getAsBoolean();
        if (!isCut && ++results > skip) {
          return true;
        }
      }
      return false;
    };
  }

  /** See {@link Fragment.Page}. */
  long unfinished() {
    return isCut ? results : 0;
  }

  @Override
  public Iterator<Row> find(int tableId, Key prefix) {
    return partition.find(tableId, prefix);
  }

  @Override
  public void checkCancelled() {
    partition.checkCancelled();
  }
}
