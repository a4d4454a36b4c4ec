package dev.isochrone.sql.fragment;

import dev.isochrone.model.key.Key;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.schema.LargeValueException;
import java.util.Iterator;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Ends a page when it is full: after a scanned row if possible, and else among that row's partners.
 * It also ends at a row that needs a large value, and leaves that row to the gateway.
 */
final class Pager implements Partition {
  private final Partition partition;
  private final BooleanSupplier isFull;

  /** How many of the first row's results earlier pages have had. */
  private long skip;

  /** The results of the current row so far. */
  private long results;

  private @Nullable Row current;
  private @Nullable DeferredRow deferred;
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
    current = partition.next();
    return current;
  }

  /** The results that belong to this page. */
  Node.Cursor limit(Node.Cursor all) {
    return () -> {
      while (!isCut && deferred == null && advance(all)) {
        isCut = results > skip && isFull.getAsBoolean();
        if (!isCut && ++results > skip) {
          return true;
        }
      }
      return false;
    };
  }

  private boolean advance(Node.Cursor all) {
    try {
      return all.next();
    } catch (LargeValueException e) {
      deferred = new DeferredRow(Objects.requireNonNull(current), Math.max(skip, results));
      return false;
    }
  }

  Optional<DeferredRow> deferred() {
    return Optional.ofNullable(deferred);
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
