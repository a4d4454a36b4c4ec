package dev.isochrone.sql.routine;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Result;
import dev.isochrone.sql.plan.ResultColumn;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.RowSpool;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * The result of a statement that a user's function has run. Its rows last until it is closed.
 *
 * @param type a record type of its columns; empty for a statement that returns no rows, such as an
 *     {@code INSERT} without {@code RETURNING}
 * @param count the rows that it has written or returned
 */
public record Returned(Optional<Type> type, RowSpool rows, long count, Memory memory)
    implements AutoCloseable {
  /** Takes the first rows of a result. */
  public static Returned of(
      Optional<List<ResultColumn>> columns, Result result, long rowsMax, Memory memory) {
    RowSpool rows = new RowSpool(memory);
    int width = columns.map(List::size).orElse(0);
    while (rows.size() < rowsMax && result.rows().hasNext()) {
      rows.add(Arrays.copyOf(result.rows().next(), width));
    }
    return new Returned(
        columns.map(Returned::typeOf), rows, result.count().orElse(rows.size()), memory);
  }

  static Type typeOf(List<ResultColumn> columns) {
    return Types.record(Lists.transform(columns, each -> new Type.Field(each.name(), each.type())));
  }

  Type rowType() {
    return type.orElseThrow(() -> SqlState.SYNTAX_ERROR.error("the statement returns no rows"));
  }

  Iterator<Datum> iterator() {
    Type row = rowType();
    return Iterators.transform(rows.iterator(), values -> new Datum(row, Arrays.asList(values)));
  }

  /** The next row of an iterator over this result, or a row of nulls if none is left. */
  Datum nextOf(Iterator<Datum> rest) {
    return rest.hasNext()
        ? rest.next()
        : new Datum(rowType(), Arrays.asList(new Object[rowType().fields().size()]));
  }

  Datum first() {
    return nextOf(iterator());
  }

  @Override
  public void close() {
    memory.release();
  }
}
