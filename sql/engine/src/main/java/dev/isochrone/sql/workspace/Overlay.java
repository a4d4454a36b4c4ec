package dev.isochrone.sql.workspace;

import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import com.google.common.collect.Streams;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.spill.PrivateRows;
import dev.isochrone.sql.spill.Scratch;
import dev.isochrone.sql.store.EncodedWrite;
import dev.isochrone.sql.store.RowScan;
import dev.isochrone.sql.store.RowScan.Order;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.store.StoreTransaction.Write;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A transaction's uncommitted writes to one table, laid over the table's stored rows. A read takes
 * a written row from here, and any other from the store.
 *
 * <p>The session numbers all its writes, and a <b>mark</b> is such a number; see {@link Scratch}. A
 * read passes a mark, and does not see the writes after it.
 *
 * @param isWhole whether no stored row counts, because the table is new, truncated or rewritten
 * @param unsent present if the rows were uploaded ahead of the commit: the writes since then
 */
public record Overlay(PrivateRows rows, boolean isWhole, Optional<PrivateRows> unsent) {

  public Overlay(PrivateRows rows, boolean isWhole) {
    this(rows, isWhole, Optional.empty());
  }

  public void write(List<Write> writes) {
    rows.write(writes);
    unsent.ifPresent(later -> later.write(writes));
  }

  /** Reads rows. It calls {@code stored} for the keys that the overlay has not written. */
  public List<Optional<Document>> get(
      List<Key> keys, long mark, Function<List<Key>, List<Optional<Document>>> stored) {
    List<Optional<Document>> found = new ArrayList<>(keys.size());
    List<Integer> unwritten = new ArrayList<>();
    for (Key key : keys) {
      Optional<Write> own = rows.find(key, mark);
      if (own.isEmpty() && !isWhole) {
        unwritten.add(found.size());
      }
      found.add(own.flatMap(Write::document));
    }
    if (!unwritten.isEmpty()) {
      Streams.forEachPair(
          unwritten.stream(),
          stored.apply(unwritten.stream().map(keys::get).toList()).stream(),
          found::set);
    }
    return found;
  }

  public Iterator<Row> scan(RowScan scan, long mark, Supplier<Iterator<Row>> stored) {
    ScanDirection direction = scan.order().map(Order::direction).orElse(ScanDirection.ASCENDING);
    List<Iterator<Row>> sources = new ArrayList<>();
    if (!isWhole) {
      sources.add(
          rows.isEmpty()
              ? stored.get()
              : Iterators.filter(stored.get(), row -> rows.find(row.key(), mark).isEmpty()));
    }
    for (ScanRange range : scan.ranges()) {
      sources.add(
          Iterators.transform(
              Iterators.filter(rows.scan(range, direction, mark), Overlay::isPut),
              put -> new Row(put.key(), put.document().orElseThrow())));
    }
    return scan.order().isPresent()
        ? Iterators.mergeSorted(sources, scan.order().get().comparator())
        : Iterators.concat(sources.iterator());
  }

  /**
   * The writes that a commit must upload.
   *
   * @param earlier the writes that the store's transaction got before the table had this overlay.
   *     They count unless the overlay replaces them
   */
  Iterable<EncodedWrite> writes(
      TableSpec table, Supplier<List<Write>> earlier, Runnable checkCancelled) {
    if (unsent.isPresent()) {
      return unsent.get()::encoded;
    }
    Iterable<EncodedWrite> own = rows.hasSpilled() ? bySlot(table, checkCancelled) : rows::encoded;
    if (isWhole) {
      return Iterables.filter(own, EncodedWrite::isPut);
    }
    Iterable<Write> kept =
        Iterables.filter(earlier.get(), write -> rows.find(write.key(), Scratch.NEWEST).isEmpty());
    return Iterables.concat(Iterables.transform(kept, EncodedWrite::of), own);
  }

  /**
   * Orders the writes by slot, as the partitions store them, so that these can append the rows
   * without a merge. A table with an {@code owner}, such as an index, has few partition keys, so it
   * is grouped without a sorted copy.
   */
  private Iterable<EncodedWrite> bySlot(TableSpec table, Runnable checkCancelled) {
    int columns = table.partitionKeyColumns();
    return table.attributes().links().owner().isEmpty()
        ? rows.sortBySlot(columns, checkCancelled)
        : rows.groupBySlot(columns).orElse(rows::encoded);
  }

  private static boolean isPut(Write write) {
    return write.document().isPresent();
  }
}
