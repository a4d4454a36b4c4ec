package dev.isochrone.sql.optimize;

import dev.isochrone.sql.operator.IndexPath;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Subquery;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;

/** Finds the index that narrows a scan most. */
final class IndexChoice {
  /** How few rows an access probably reads, from worst to best. */
  enum Reach {
    ALL,
    FILTERED,
    RANGE,
    EQUAL,
    INDEX_PREFIX,
    UNIQUE,
    KEY
  }

  private final Set<Integer> distantTables;

  IndexChoice(Set<Integer> distantTables) {
    this.distantTables = distantTables;
  }

  /** The scan with the best index, and without the homes that the conditions rule out. */
  TableScan apply(TableScan scan, List<Scalar> conditions) {
    Optional<IndexPath.Equality> homes =
        scan.table().homeColumn().stream()
            .mapToObj(scan.outputs()::get)
            .flatMap(
                column ->
                    conditions.stream()
                        .flatMap(condition -> Comparison.impliedBy(condition, scan.outputs()))
                        .filter(found -> found.isOf(column)))
            .filter(found -> found.symbol().equals("=") && isFreeOfRows(found.other()))
            .map(found -> new IndexPath.Equality(found.other(), found.isAny()))
            .findFirst();
    return scan.through(choose(scan, conditions), homes);
  }

  Optional<IndexPath> choose(TableScan scan, List<Scalar> conditions) {
    List<Comparison> usable = new ArrayList<>();
    for (Scalar condition : conditions) {
      Comparison.impliedBy(condition, scan.outputs())
          .filter(found -> maySend(scan.table(), found.other()))
          .forEach(usable::add);
    }
    Comparator<IndexPath> worth =
        Comparator.<IndexPath, Reach>comparing(path -> reach(scan.table(), path))
            .thenComparing(path -> path.equalities().size());
    return scan.table().indexes().stream()
        .filter(Index::isPlain)
        .flatMap(index -> path(scan, index, usable).stream())
        .reduce(BinaryOperator.maxBy(worth));
  }

  static Reach reach(Table table, IndexPath path) {
    if (path.isWhole() && path.index().isUnique()) {
      return path.index().equals(table.primary()) ? Reach.KEY : Reach.UNIQUE;
    }
    return path.equalities().isEmpty() ? Reach.RANGE : Reach.INDEX_PREFIX;
  }

  /** Whether values from rows must not be sent to a table's homes. */
  boolean isDistant(Table table) {
    return distantTables.contains(table.oid());
  }

  private boolean maySend(Table table, Scalar value) {
    return !isDistant(table) || isFreeOfRows(value);
  }

  static boolean isFreeOfRows(Scalar value) {
    return Scalars.parts(value)
        .noneMatch(part -> part instanceof ValueSlot || part instanceof Subquery);
  }

  private static Optional<IndexPath> path(
      TableScan scan, Index index, List<Comparison> comparisons) {
    List<IndexPath.Equality> equalities = new ArrayList<>();
    List<Comparison> bounds = List.of();
    for (int position : index.columns()) {
      List<Comparison> ofColumn =
          comparisons.stream().filter(each -> each.isOf(scan.outputs().get(position))).toList();
      Optional<Comparison> equal =
          ofColumn.stream()
              .filter(each -> each.symbol().equals("="))
              .min(Comparator.comparing(Comparison::isAny));
      if (equal.isEmpty()) {
        bounds = ofColumn;
        break;
      }
      equalities.add(new IndexPath.Equality(equal.get().other(), equal.get().isAny()));
    }
    boolean isUseful =
        equalities.size() >= index.prefixMin() && !(equalities.isEmpty() && bounds.isEmpty());
    return isUseful
        ? Optional.of(new IndexPath(index, equalities, bound(bounds, ">"), bound(bounds, "<")))
        : Optional.empty();
  }

  private static Optional<Scalar> bound(List<Comparison> bounds, String direction) {
    return bounds.stream()
        .filter(each -> each.symbol().startsWith(direction))
        .map(Comparison::other)
        .findFirst();
  }
}
