package dev.isochrone.sql.fragment;

import dev.isochrone.sql.operator.IndexPath;
import dev.isochrone.sql.operator.Join;
import dev.isochrone.sql.operator.KeyLookup;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.type.Types;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * Tells whether a join's lookup finds its rows in the partition of the scanned row, so that it can
 * run there. For example, if {@code orders} and {@code lines} both have the partition key {@code
 * customer_id}, a join on that column stays in one partition.
 *
 * <p>A <b>chain</b> is a scan with the plan nodes above it. Plan nodes pass values in <b>value
 * slots</b>, which have nothing to do with the slots of partitions. This record follows which value
 * slots of a chain hold the scanned row's partition key.
 *
 * @param table the table that the chain scans
 * @param positions for each value slot that holds a value of the partition key, its position in
 *     that key
 */
public record Colocation(Table table, Map<ValueSlot, Integer> positions) {
  public static Colocation of(Node chain) {
    if (chain instanceof TableScan scan) {
      return new Colocation(scan.table(), Map.of()).with(scan);
    }
    Colocation below = of(chain.inputs().get(0));
    return chain instanceof Join join
            && join.right() instanceof KeyLookup lookup
            && below.covers(lookup)
        ? below.with(lookup.scan())
        : below;
  }

  private Colocation with(TableScan scan) {
    Map<ValueSlot, Integer> more = new HashMap<>(positions);
    List<Integer> key = scan.table().primary().columns();
    for (int i = 0; i < Math.min(key.size(), table.spec().partitionKeyColumns()); i++) {
      more.put(scan.outputs().get(key.get(i)), i);
    }
    return new Colocation(table, more);
  }

  /**
   * Whether a lookup is by the partition key of the scanned row, with no cast between padded and
   * unpadded text. The rows that it finds may still have other homes.
   */
  private boolean covers(KeyLookup lookup) {
    int length = table.spec().partitionKeyColumns();
    List<Scalar> prefix = prefix(lookup);
    return lookup.path().index().isKey()
        && table.locality().isEmpty()
        && lookup.scan().table().locality().isEmpty()
        && lookup.scan().table().spec().partitionKeyColumns() == length
        && prefix.size() >= length
        && IntStream.range(0, length)
            .allMatch(i ->
                Objects.equals(positions.get(Scalars.withoutRelabels(prefix.get(i))), i)
                    && isPadded(Scalars.withoutRelabels(prefix.get(i))) == isPadded(prefix.get(i)));
  }

  private static boolean isPadded(Scalar value) {
    return value.type().is(Types.BPCHAR);
  }

  /** Whether each row that a lookup finds is in the partition of the scanned row. */
  public boolean holdsFor(KeyLookup lookup, Store store) {
    return covers(lookup) && store.areColocated(table.spec(), lookup.scan().table().spec());
  }

  /** The values of the first columns of the key. */
  static List<Scalar> prefix(KeyLookup lookup) {
    return lookup.path().equalities().stream()
        .takeWhile(each -> !each.isAny())
        .map(IndexPath.Equality::value)
        .toList();
  }
}
