package dev.isochrone.sql.session;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import dev.isochrone.model.Region;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.Result;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.RowSpool;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Computes the first rows of a query before any is sent. With READ COMMITTED, a query that meets a
 * conflict runs again at a later snapshot. It can do that only while its client has no row, so
 * conflicts should show up here.
 */
final class EarlyRows {
  private static final long BYTES_MAX = Memory.BLOCK_BYTES / 2;

  private EarlyRows() {}

  /**
   * Returns an equal result whose first rows are computed already. An error that a row's values
   * cause, such as a division by zero, waits until the client arrives at that row.
   *
   * @param rowsMax how many rows the client has asked for
   * @param isLocking whether the query locks rows. Then this computes all that were asked for, and
   *     no more
   * @param pin tries to fix the snapshot, so that the rest of the query can read in its homes
   *     without having to run again. Until that succeeds, a query without locks computes further
   *     rows, and spills them
   */
  static Result of(
      Result result,
      long rowsMax,
      boolean isLocking,
      Predicate<Supplier<Set<Region>>> pin,
      Memory memory) {
    if (result.count().isPresent()) {
      return result; // A write has run to its end.
    }
    Iterator<@Nullable Object[]> rest = result.rows();
    RowSpool first = new RowSpool(memory);
    try {
      boolean hasEnded = take(rest, rowsMax, isLocking ? Long.MAX_VALUE : BYTES_MAX, first);
      while (!hasEnded && !pin.test(result.homes()) && !isLocking) {
        hasEnded = take(rest, Long.MAX_VALUE, BYTES_MAX, first);
      }
      if (hasEnded) {
        return new Result(first.iterator(), result.verb(), result.count());
      }
    } catch (SqlException e) {
      if (!e.isOfData()) {
        throw e;
      }
      rest = failing(e);
    }
    return new Result(Iterators.concat(first.iterator(), rest), result.verb(), result.count());
  }

  /** Returns whether the rows have ended. */
  private static boolean take(
      Iterator<@Nullable Object[]> rows, long rowsMax, long bytesMax, RowSpool into) {
    for (long count = 0, bytes = 0; count < rowsMax && bytes < bytesMax; count++) {
      if (!rows.hasNext()) {
        return true;
      }
      @Nullable Object[] row = rows.next();
      bytes += Memory.sizeOf(Arrays.asList(row));
      into.add(row);
    }
    return false;
  }

  private static Iterator<@Nullable Object[]> failing(SqlException error) {
    return new AbstractIterator<>() {
      @Override
      protected @Nullable Object @Nullable [] computeNext() {
        throw error;
      }
    };
  }
}
