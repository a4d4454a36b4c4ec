package dev.isochrone.sql.session;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.operator.Sorter;
import dev.isochrone.sql.plan.Memory;
import dev.isochrone.sql.plan.Result;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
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
    Memory.Account account = memory.open(result);
    Sorter first = new Sorter((left, right) -> 0, account);
    try {
      for (long rows = 0, bytes = 0;
          rows < rowsMax && (isWhole || bytes < BYTES_MAX) && rest.hasNext();
          rows++) {
        List<@Nullable Object> row = Arrays.asList(rest.next());
        bytes += Memory.sizeOf(row);
        first.add(new Object[] {row}); // A sorter takes no row without values.
      }
    } catch (SqlException e) {
      if (!e.isOfData()) {
        throw e;
      }
      rest = failing(e);
    }
    Iterator<@Nullable Object[]> ahead =
        Iterators.transform(first.sorted(), row -> ((List<?>) requireNonNull(row[0])).toArray());
    return new Result(Iterators.concat(ahead, rest), result.verb(), result.count());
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
