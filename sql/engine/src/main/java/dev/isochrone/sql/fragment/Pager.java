package dev.isochrone.sql.fragment;

import dev.isochrone.model.key.Key;
import dev.isochrone.sql.batch.Batch;
import dev.isochrone.sql.batch.Batches;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.schema.LargeValueException;
import dev.isochrone.sql.schema.RowBytes;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Feeds a fragment with a partition's rows for one page, and decides where that page ends. A
 * <b>fragment</b> is a part of a query's plan that runs at a partition: a scan with filters,
 * projections and joins. It returns its results to the gateway page by page, and keeps no state
 * between pages. It takes its rows in batches ({@code next}, {@code moveTo}), or one by one ({@code
 * nextRow}).
 *
 * <p>A join can give one scanned row many <b>results</b>. A full page ends after a scanned row if
 * possible. Otherwise it is <b>cut</b> among that row's results, and the next page reads the row
 * again and skips those that were returned. A page also ends at a row that needs a large value, and
 * <b>defers</b> that row to the gateway.
 */
final class Pager implements Batches.Source {
  /** Batches begin with so many rows and then double, so a short page reads little in vain. */
  private static final int FIRST_ROWS = 16;

  private final Partition partition;
  private final BooleanSupplier isFull;

  /**
   * How many of the first row's results earlier pages have returned, because the last of them was
   * cut in that row. It becomes 0 as soon as this page moves on to another row.
   */
  private long skip;

  /** The results of the current row so far, including the skipped ones. */
  private long results;

  private List<RowBytes> batch = List.of();
  private int batchRowsMax = FIRST_ROWS;

  /** The position of the current row in the batch. */
  private int current = -1;

  private @Nullable DeferredRow deferred;
  private boolean hasBegun;
  private boolean isCut;

  Pager(Partition partition, long skip, BooleanSupplier isFull) {
    this.partition = partition;
    this.skip = skip;
    this.isFull = isFull;
  }

  /**
   * Takes the next batch from the partition; an empty one ends the page. The first batch is read
   * even if the page counts as full, so that each page makes progress. All rows of the batch count
   * as read, unless {@code moveTo} then names an earlier row as the current one.
   */
  @Override
  public List<RowBytes> next() {
    skip = hasBegun ? 0 : skip;
    batch = hasBegun && isFull.getAsBoolean() ? List.of() : partition.next(batchRowsMax);
    batchRowsMax = Math.min(Batch.ROWS_MAX, 2 * batchRowsMax);
    hasBegun = true;
    current = batch.size() - 1;
    return batch;
  }

  @Override
  public void moveTo(int row) {
    current = row;
    skip = row == 0 ? skip : 0;
    results = 0;
  }

  @Override
  public boolean isFull() {
    return isFull.getAsBoolean() || partition.isLate();
  }

  /**
   * Leaves the current row to the gateway, which must skip the results that were returned already.
   * These are {@code results}, or {@code skip} if this page has not got past the results of earlier
   * pages.
   */
  @Override
  public void defer() {
    deferred = new DeferredRow(batch.get(current), Math.max(skip, results));
  }

  /** The next row, for a reader without batches; null at the end of the page. */
  @Nullable RowBytes nextRow() {
    boolean isInBatch = unread() > 0;
    if (isInBatch ? isFull() : next().isEmpty()) {
      return null;
    }
    moveTo(isInBatch ? current + 1 : 0);
    return batch.get(current);
  }

  /**
   * Passes on the results that belong to this page: it skips those of earlier pages, and ends when
   * the page is full.
   */
  Node.Cursor limit(Node.Cursor all) {
    if (all instanceof Batches) {
      return all; // No row has several results.
    }
    return () -> {
      while (!isCut && deferred == null && advance(all)) {
        // `all` has produced a further result. If the page is full, it is cut before that result,
        // and the next page computes the result again. A page is cut only after it has returned a
        // result of this row (results > skip), so each page makes progress.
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
      defer();
      return false;
    }
  }

  Optional<DeferredRow> deferred() {
    return Optional.ofNullable(deferred);
  }

  /**
   * If the page was cut, how many results of its last row this page and earlier ones have returned;
   * otherwise 0.
   */
  long unfinished() {
    return isCut ? results : 0;
  }

  /**
   * How many rows the page has taken from the partition without reaching them. The next page must
   * read them again.
   */
  int unread() {
    return batch.size() - 1 - current;
  }

  /** The rows of a colocated table for the current row. */
  Iterator<RowBytes> find(int tableId, Key prefix) {
    return partition.find(batch.get(current), tableId, prefix);
  }
}
