package dev.isochrone.sql.optimize;

import com.google.common.collect.Streams;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.sql.operator.Cursors;
import dev.isochrone.sql.operator.IndexPath;
import dev.isochrone.sql.operator.OrderedRead;
import dev.isochrone.sql.operator.SortKey;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.IndexScalars;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.KeyValues;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * Chooses an index that returns the rows of a scan in the order of {@code ORDER BY}, or at least in
 * that of its first keys. For {@code WHERE a = 1 ORDER BY b DESC}, an index on {@code (a, b)} is
 * read backward.
 */
final class IndexOrder {
  /**
   * Orders the candidates from worst to best. A bound on the keys counts most, because a paginated
   * query then skips its earlier pages.
   */
  private static final Comparator<OrderedRead> WORTH =
      Comparator.<OrderedRead, Boolean>comparing(each -> each.path().boundedSides() > 0)
          .thenComparingLong(each -> IndexChoice.selectiveEqualities(each.path()))
          .thenComparing(each -> each.path().index().isPartial())
          .thenComparingInt(each -> each.path().equalities().size())
          .thenComparingInt(each -> each.order().size())
          .thenComparing(each -> !each.movesNulls());

  private IndexOrder() {}

  /**
   * Returns the best ordered read of a scan; empty if no index gives a useful order. It considers
   * each <b>path</b>, an index with the equalities and bounds that the query's conditions give its
   * keys, in both directions. It skips a unique index with an equality for every key, since each of
   * its ranges has at most one row.
   */
  static Optional<OrderedRead> best(TableScan scan, IndexPaths paths, List<SortKey> wanted) {
    return scan.table().indexes().stream()
        .filter(index -> !index.isPerCopy() && !index.isInverted())
        .flatMap(index -> paths.of(index).stream())
        .filter(path -> staysInHomes(scan, path))
        .filter(path -> !(path.isWhole() && path.index().isUnique()))
        .flatMap(path ->
            Stream.of(ScanDirection.values())
                .flatMap(direction -> match(scan, path, direction, wanted).stream()))
        .reduce(BinaryOperator.maxBy(WORTH));
  }

  /**
   * Whether a path asks no further homes. That matters only for a <i>confined</i> scan, whose
   * conditions limit it to some homes. An index without the home column could lead such a query to
   * regions that it would not ask otherwise.
   */
  private static boolean staysInHomes(TableScan scan, IndexPath other) {
    return !scan.isConfined()
        || scan.namesHomes(other)
        || scan.allPaths().anyMatch(path -> path.index().equals(other.index()));
  }

  /**
   * Matches the wanted order against a path that is read in one direction, key by key. Empty if the
   * path gives no useful order.
   *
   * <p>A key is <b>settled</b> if it has an equality, or has been matched. A key with an equality
   * has one value in each range, so it fits anywhere in the wanted order. The first key without an
   * equality may have its nulls at the wrong end, because they can be read as a range of their own.
   */
  private static Optional<OrderedRead> match(
      TableScan scan, IndexPath path, ScanDirection direction, List<SortKey> wanted) {
    boolean isBackward = direction == ScanDirection.DESCENDING;
    List<Scalar> settled = new ArrayList<>(path.keys().subList(0, path.equalities().size()));
    List<SortKey> stored = storedOrder(scan, path.index());
    List<Index.KeyPart> parts = Cursors.concat(path.index().keys(), scan.table().primary().keys());
    boolean movesNulls = false;
    int count = 0;
    for (SortKey key : wanted) {
      if (settled.stream().noneMatch(each -> Comparison.isKey(key.value(), each))) {
        SortKey next =
            stored.stream()
                .filter(each -> !settled.contains(each.value()))
                .findFirst()
                .orElse(null);
        if (next == null
            || !Comparison.isKey(key.value(), next.value())
            || !KeyValues.keepsOrder(next.value().type())
            || !key.value().type().sortsLike(parts.get(stored.indexOf(next)).type())
            || key.isDescending() != (next.isDescending() ^ isBackward)) {
          break;
        }
        boolean isFirst = stored.indexOf(next) == path.equalities().size();
        boolean doNullsFit =
            key.areNullsFirst() == (next.areNullsFirst() ^ isBackward)
                || path.index().isKey()
                || IndexPaths.isNeverNull(scan, next.value())
                || (isFirst && path.excludesNulls());
        if (!doNullsFit && (!isFirst || path.equalities().size() == path.keys().size())) {
          break;
        }
        movesNulls |= !doNullsFit;
        settled.add(next.value());
      }
      count++;
    }
    TableScan through = scan.by(Optional.of(path));
    return (count == wanted.size() || settled.size() > path.equalities().size())
        ? Optional.of(new OrderedRead(through, direction, wanted.subList(0, count), movesNulls))
        : Optional.empty();
  }

  /**
   * The order of an index's entries. Entries with equal values are sorted by the primary key,
   * except in a deferrable index.
   */
  private static List<SortKey> storedOrder(TableScan scan, Index index) {
    List<SortKey> own =
        Streams.zip(
                IndexScalars.keys(index, scan.outputs()).stream(),
                index.keys().stream(),
                (value, part) -> new SortKey(value, part.isDescending(), part.areNullsFirst()))
            .toList();
    return (index.isKey() || index.isDeferrable())
        ? own
        : Cursors.concat(own, storedOrder(scan, scan.table().primary()));
  }
}
