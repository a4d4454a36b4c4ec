package dev.isochrone.sql.transaction;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import dev.isochrone.model.key.Key;
import dev.isochrone.sql.store.StoreTransaction.Row;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A scan in a statement that writes, whose rows the commit would have to validate, that is, check
 * that they have not changed. A commit can validate only a limited number of rows. If the scan
 * reaches that limit, it lifts the limit, usually by closing the table to other writers. It then
 * starts the scan again, and skips the rows that it has already returned.
 */
final class ClosingScan extends AbstractIterator<Row> {
  private static final int ROWS_PER_CHECK = 256;

  private final UsedTable table;
  private final Supplier<Iterator<Row>> scan;
  private final Set<Key> returned = new HashSet<>();
  private Iterator<Row> rows;
  private boolean hasClosed;

  ClosingScan(UsedTable table, Iterator<Row> rows, Supplier<Iterator<Row>> scan) {
    this.table = table;
    this.rows = rows;
    this.scan = scan;
  }

  @Override
  protected @Nullable Row computeNext() {
    if (!rows.hasNext()) {
      return endOfData();
    }
    Row row = rows.next();
    // rowsLeft() is empty if lifting the limit would change nothing, for example because the table
    // was closed meanwhile. The scan then also starts again, and stops collecting keys.
    if (!hasClosed
        && returned.add(row.key())
        && returned.size() % ROWS_PER_CHECK == 0
        && table.rowsLeft().orElse(0) <= 0) {
      table.liftLimits();
      hasClosed = true;
      rows = Iterators.filter(scan.get(), other -> !returned.remove(other.key()));
    }
    return row;
  }
}
