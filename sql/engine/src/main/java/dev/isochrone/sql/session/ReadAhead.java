package dev.isochrone.sql.session;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.Memory;
import dev.isochrone.sql.plan.Result;
import dev.isochrone.sql.plan.RowSpool;
import java.util.Arrays;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** Computes the first rows of a query early. It can run again only while its client has no row. */
final class ReadAhead {
  private static final long BYTES_MAX = Memory.BLOCK_BYTES / 2;

  private ReadAhead() {}

  /**
   * Returns the same result. An error in a row waits until the client arrives at that row.
   *
   * @param rowsMax how many rows the client has asked for
   * @param isWhole whether it computes all of those, and spills them if necessary
   */
  static Result of(Result result, long rowsMax, boolean isWhole, Memory memory) {
    if (result.count().isPresent()) {
      return result; // A write has run to its end.
    }
    Iterator<@Nullable Object[]> rest = result.rows();
    RowSpool first = new RowSpool(memory);
    try {
      for (long rows = 0, bytes = 0;
          rows < rowsMax && (isWhole || bytes < BYTES_MAX) && rest.hasNext();
          rows++) {
        @Nullable Object[] row = rest.next();
        bytes += Memory.sizeOf(Arrays.asList(row));
        first.add(row);
      }
    } catch (SqlException e) {
      if (!e.isOfData()) {
        throw e;
      }
      rest = failing(e);
    }
    return new Result(Iterators.concat(first.iterator(), rest), result.verb(), result.count());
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
