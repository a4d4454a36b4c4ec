package dev.isochrone.sql.store;

import com.google.common.base.Preconditions;
import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.fragment.Fragment;
import dev.isochrone.sql.fragment.Partition;
import dev.isochrone.sql.schema.Locality;
import dev.isochrone.sql.schema.RowBytes;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs a fragment as a region would, but with pages of a few rows, of which it merges pairs. */
final class MemoryPages extends AbstractIterator<Bytes> implements Computation.Pages {
  private final StoreTransaction transaction;
  private final Computation computation;
  private final Fragment fragment;
  private final List<StoreTransaction.Row> rows;
  private final Deque<Bytes> ready = new ArrayDeque<>();
  private int position;
  private int pageEnd;
  private long skip;

  MemoryPages(StoreTransaction transaction, Computation computation) {
    this.transaction = transaction;
    this.computation = computation;
    // As at the heir of all regions, the range of one hidden home has the rows of the others, too.
    boolean isWhole =
        computation.table().key().get(0).name().equals(Locality.HIDDEN_COLUMN)
            && computation.ranges().stream()
                .flatMap(range -> range.prefix().stream())
                .anyMatch(prefix -> prefix.parts().size() == 1);
    this.rows =
        Lists.newArrayList(
            transaction
                .table(computation.table())
                .scan(isWhole ? RowScan.ALL : RowScan.of(computation.ranges()), Guard.NONE));
    try {
      this.fragment = Fragment.decode(computation.fragment());
    } catch (FormatException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  protected @Nullable Bytes computeNext() {
    if (ready.isEmpty()) {
      ready.addAll(fragment.merge(position < rows.size() ? List.of(page(), page()) : List.of()));
    }
    return ready.isEmpty() ? endOfData() : ready.remove();
  }

  private Bytes page() {
    pageEnd = Math.min(rows.size(), position + 2 + position / 2);
    Fragment.Page page =
        fragment.run(new Rows(), skip, Math.min(computation.rowsMax(), 3 + position));
    skip = page.unfinished();
    position -= page.unread() + (skip > 0 ? 1 : 0);
    return page.output();
  }

  @Override
  public void close() {}

  private final class Rows implements Partition {
    @Override
    public List<RowBytes> next(int rowsMax) {
      int from = position;
      position = Math.min(pageEnd, from + rowsMax);
      return rows.subList(from, position).stream()
          .map(row -> encode(computation.table(), row))
          .toList();
    }

    @Override
    public Iterator<RowBytes> find(RowBytes of, int tableId, Key prefix) {
      TableSpec table =
          computation.colocated().stream()
              .filter(each -> each.id() == tableId)
              .findAny()
              .orElseThrow();
      int length = table.partitionKeyColumns();
      Preconditions.checkArgument(
          of.tuple().startsWith(KeyTuple.encode(prefix.prefix(length))),
          "the rows are not colocated");
      return Iterators.transform(
          Iterators.filter(
              transaction.table(table).scan(RowScan.of(List.of(ScanRange.of(prefix))), Guard.NONE),
              row -> !Chunks.isChunk(table, row.key())),
          row -> encode(table, row));
    }

    private RowBytes encode(TableSpec table, StoreTransaction.Row row) {
      try {
        return new RowBytes(Chunks.tupleOf(table, row.key()), DocumentCodec.encode(row.document()));
      } catch (FormatException e) {
        throw new AssertionError(e);
      }
    }

    @Override
    public void checkCancelled() {}
  }
}
