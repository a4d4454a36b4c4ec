package dev.isochrone.sql.write;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.StoreTransaction.Row;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A scan of a writing statement, which the commit would have to validate. If it becomes too long
 * for that, it closes its table, begins again, and skips the rows that it has returned.
 */
final class ClosingScan extends AbstractIterator<Row> {
  private static final int ROWS_PER_CHECK = 256;

  private final StoreTransaction transaction;
  private final TableSpec table;
  private final Supplier<Iterator<Row>> scan;
  private final Set<Key> returned = new HashSet<>();
  private Iterator<Row> rows;
  private boolean hasClosed;

  ClosingScan(
      StoreTransaction transaction,
      TableSpec table,
      Iterator<Row> rows,
      Supplier<Iterator<Row>> scan) {
    this.transaction = transaction;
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
    if (!hasClosed
        && returned.add(row.key())
        && returned.size() % ROWS_PER_CHECK == 0
        && transaction.room(table).orElse(0) <= 0) {
      transaction.enlarge(List.of(table));
      hasClosed = true;
      rows = Iterators.filter(scan.get(), other -> !returned.remove(other.key()));
    }
    return row;
  }
}
