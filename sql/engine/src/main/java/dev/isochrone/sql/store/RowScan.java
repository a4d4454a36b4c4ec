package dev.isochrone.sql.store;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.sql.store.StoreTransaction.Row;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A request to the store for rows of a table. The store returns at least the rows that it asks for,
 * each once.
 *
 * @param ranges disjoint. Without an order, a range is cheap only within a partition key
 * @param order if it is empty, the rows have no useful order
 * @param filter selects rows by an index of a multi-master table. Such an index has no table of
 *     entries to scan, because each replica derives it from its own rows
 * @param isToEnd whether the caller takes all rows. The store then reads ahead, in all homes at
 *     once
 */
public record RowScan(
    List<ScanRange> ranges, Optional<Order> order, Optional<IndexFilter> filter, boolean isToEnd) {
  public static final RowScan ALL = of(List.of(ScanRange.ALL));

  /**
   * An order by key. With the format feature {@code ORDERED_READS}, a scan costs only as much as
   * the rows that its caller takes.
   *
   * @param skipped the number of leading key components that the order ignores, such as an index's
   *     bucket. The prefix of each range must contain these components
   * @param rowsExpected how many rows the caller probably takes; it may take more
   */
  public record Order(int skipped, ScanDirection direction, int rowsExpected) {
    public Comparator<Row> comparator() {
      return Comparator.comparing(row -> position(row.key().parts()), direction.<Bytes>order());
    }

    private Bytes position(List<KeyPart> key) {
      return KeyTuple.encode(new Key(key.subList(skipped, key.size())));
    }
  }

  public static RowScan of(List<ScanRange> ranges) {
    return new RowScan(ranges, Optional.empty(), Optional.empty(), /* isToEnd= */ false);
  }

  public static RowScan of(List<ScanRange> ranges, Order order) {
    return new RowScan(ranges, Optional.of(order), Optional.empty(), /* isToEnd= */ false);
  }

  public static RowScan of(IndexFilter filter) {
    return new RowScan(ALL.ranges(), Optional.empty(), Optional.of(filter), /* isToEnd= */ false);
  }

  public RowScan toEnd() {
    return new RowScan(ranges, order, filter, /* isToEnd= */ true);
  }
}
