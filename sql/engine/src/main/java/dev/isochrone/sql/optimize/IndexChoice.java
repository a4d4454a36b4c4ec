package dev.isochrone.sql.optimize;

import dev.isochrone.sql.operator.Cursors;
import dev.isochrone.sql.operator.IndexPath;
import dev.isochrone.sql.operator.ScanHomes;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Form;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Subquery;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Chooses how a scan reads its table, by rules and without estimates.
 *
 * <p>A <b>path</b> is an index with what the conditions say about its columns. A path that is sure
 * to beat a scan, such as one for {@code id = 7}, becomes the scan's own path. Paths that may or
 * may not, such as one for {@code price > $1}, become <b>trials</b>, which each run tests on their
 * first rows.
 *
 * <p>A path is <b>whole</b> if its equalities give a value for each column of the index. It is
 * <b>spread</b> if they lack a part of the partition key, so that its rows lie in all partitions.
 * It is <b>fixed</b> if its values stay the same throughout one execution, unlike those that come
 * from the outer row of a join. {@code Index.isKey} means the table's own stored key, and {@code
 * prefixMin} is the number of leading columns whose values a lookup needs.
 */
final class IndexChoice {
  /**
   * How few rows an access probably reads, from worst to best: all rows, those of any filter, a
   * range of an index, those of an equality without an index, those with equal leading columns of
   * an index, the row of a unique value, and the row of a primary key.
   */
  enum Reach {
    ALL,
    FILTERED,
    RANGE,
    EQUAL,
    INDEX_PREFIX,
    UNIQUE,
    KEY
  }

  /** Each {@code OR} costs a search for each of its alternatives. */
  private static final int UNIONS_MAX = 4;

  /** Each trial may read its first rows in vain. */
  private static final int TRIALS_MAX = 3;

  /** Orders paths from worst to best. */
  private static final Comparator<IndexPath> WORTH =
      Comparator.comparing(IndexChoice::reach)
          .thenComparingLong(IndexChoice::selectiveEqualities)
          .thenComparingInt(IndexPath::boundedSides)
          .thenComparing(path -> path.index().isPartial())
          .thenComparingInt(path -> path.equalities().size())
          .thenComparing(path -> !path.isSpread());

  /**
   * The OIDs of the tables to which values from other rows must not be sent, because of residency.
   */
  private final Set<Integer> distantTables;

  private final Context context;

  IndexChoice(Set<Integer> distantTables, Context context) {
    this.context = context;
    this.distantTables = distantTables;
  }

  /** The scan with the best index, and without the homes that the conditions rule out. */
  TableScan apply(TableScan scan, List<Scalar> conditions) {
    Table table = scan.table();
    Optional<ScanHomes> homes = homeValues(scan, conditions).map(ScanHomes.Named::new);
    // With a locality, each index can be read in any homes. Without one, only an index with the
    // home column keeps a query in the homes that it names.
    boolean hasHomeInKey = homes.isPresent() && table.locality().isEmpty();
    List<IndexPath> useful = useful(scan, conditions);
    Optional<IndexPath> best = useful.stream().findFirst();
    // A unique lookup, or a lookup by the values of an outer row, gets no trials.
    if (best.filter(path -> reach(path).compareTo(Reach.UNIQUE) >= 0 || !path.isFixed())
        .isPresent()) {
      return new TableScan(scan.table(), scan.outputs(), best, List.of(), homes, scan.implied());
    }
    Optional<IndexPath> sure = best.flatMap(path -> sure(path, useful, hasHomeInKey));
    Map<Object, List<IndexPath>> singles = new LinkedHashMap<>();
    // An inverted index always gets a trial, because its search may be narrower than any equality.
    // Other paths get one only if they rank above the sure path.
    useful.stream()
        .filter(path -> path.index().isInverted() && path.isFixed())
        .forEach(path -> singles.put(narrowedBy(path), List.of(path)));
    useful.stream()
        .takeWhile(path -> !sure.equals(Optional.of(path)))
        .filter(IndexPath::isFixed)
        .forEach(path -> singles.putIfAbsent(narrowedBy(path), List.of(path)));
    List<List<IndexPath>> trials =
        Stream.concat(union(scan, conditions, best).stream(), singles.values().stream())
            .filter(
                union -> !hasHomeInKey || union.stream().allMatch(path -> suitsHomes(path, useful)))
            .limit(TRIALS_MAX)
            .toList();
    return new TableScan(scan.table(), scan.outputs(), sure, trials, homes, scan.implied());
  }

  /**
   * The values that the conditions allow for the home column, if they are known before any row is
   * read.
   */
  private static Optional<IndexPath.Equality> homeValues(TableScan scan, List<Scalar> conditions) {
    return scan.table().homeColumn().stream()
        .mapToObj(scan.outputs()::get)
        .flatMap(column ->
            conditions.stream()
                .flatMap(condition -> Comparison.impliedBy(condition, scan.outputs()))
                .filter(found -> found.isOf(column)))
        .filter(found -> found.symbol().equals("=") && isFreeOfRows(found.other()))
        .map(found -> new IndexPath.Equality(found.other(), found.isAny()))
        .findFirst();
  }

  /**
   * The path that needs no trial, if there is one. It prefers a prefix of the primary key with as
   * many selective equalities as the best path: that is cheaper than the same prefix of an index,
   * and local copies can read it. Otherwise it is the best path, unless that is a mere range, or
   * only names a home: its one equality is then that of the home column, so it reads all rows of
   * that home.
   *
   * @param hasHomes whether the conditions name the homes, in a table without a locality
   */
  private static Optional<IndexPath> sure(
      IndexPath best, List<IndexPath> useful, boolean hasHomes) {
    long equalities = selectiveEqualities(best);
    boolean isWholeHome = hasHomes && best.index().prefixMin() > 0 && equalities == 1;
    return useful.stream()
        .filter(path -> path.index().isKey() && !path.isSpread() && path.isFixed())
        .filter(path -> selectiveEqualities(path) == equalities)
        .findFirst()
        .or(() -> Optional.of(best).filter(path -> reach(path) != Reach.RANGE && !isWholeHome));
  }

  /**
   * A key that is equal for paths which find the same rows, so that only one of them gets a trial.
   */
  private static Object narrowedBy(IndexPath path) {
    return path.index().isInverted()
        ? path.index()
        : List.of(
            path.keys().subList(0, path.equalities().size() + (path.excludesNulls() ? 1 : 0)),
            path.isSpread(),
            path.index().shape().predicate());
  }

  /**
   * Whether a query that names its homes may try a path. An index that needs leading values ({@code
   * prefixMin}) has the home column, and always may. An index without the home column could lead
   * the query out of these homes. That is allowed only for a range, and only if the query would
   * otherwise scan its homes, because all useful paths are mere ranges.
   */
  private static boolean suitsHomes(IndexPath path, List<IndexPath> useful) {
    return path.index().prefixMin() > 0
        || (path.boundedSides() > 0
            && useful.stream().allMatch(each -> reach(each) == Reach.RANGE));
  }

  Optional<IndexPath> choose(TableScan scan, List<Scalar> conditions) {
    return useful(scan, conditions).stream().findFirst();
  }

  /** The paths that narrow a scan, best first. */
  private List<IndexPath> useful(TableScan scan, List<Scalar> conditions) {
    IndexPaths paths = paths(scan, conditions);
    List<IndexPath> useful = new ArrayList<>();
    for (Index index : scan.table().indexes()) {
      Optional<IndexPath> path = paths.of(index).filter(IndexChoice::narrows);
      if (index.isKey() && path.filter(IndexPath::isWhole).isPresent()) {
        return List.of(path.orElseThrow());
      }
      path.ifPresent(useful::add);
    }
    useful.sort(WORTH.reversed());
    return useful;
  }

  IndexPaths paths(TableScan scan, List<Scalar> conditions) {
    return new IndexPaths(scan, conditions, value -> maySend(scan.table(), value), context);
  }

  /**
   * Whether a path leaves out any rows. A spread path, which lacks a part of its partition key,
   * counts only if it is the same for all outer rows, and has a selective equality or a bound. Any
   * other path counts if it has an equality or a bound, or if its index is partial or inverted.
   */
  private static boolean narrows(IndexPath path) {
    return path.isSpread()
        ? (path.isFixed() && (selectiveEqualities(path) > 0 || path.boundedSides() > 0))
        : (!path.equalities().isEmpty()
            || path.excludesNulls()
            || path.index().isPartial()
            || path.index().isInverted());
  }

  /** A path for each alternative of an {@code OR}, if they all beat the best single path. */
  private Optional<List<IndexPath>> union(
      TableScan scan, List<Scalar> conditions, Optional<IndexPath> single) {
    List<Scalar> others = conditions.stream().filter(each -> !Form.OR.isOf(each)).toList();
    for (Scalar or : conditions.stream().filter(Form.OR::isOf).limit(UNIONS_MAX).toList()) {
      List<List<Scalar>> alternatives = IndexPaths.alternatives(or);
      List<IndexPath> paths =
          alternatives.stream()
              .flatMap(each -> choose(scan, Cursors.concat(each, others)).stream())
              .filter(
                  path -> path.isFixed() && single.stream().allMatch(rival -> beats(path, rival)))
              .toList();
      if (paths.size() == alternatives.size()) {
        return Optional.of(paths);
      }
    }
    return Optional.empty();
  }

  /**
   * Whether the path for one alternative of an {@code OR} is better than the single path. It also
   * wins a tie if the single path is a range that spans all alternatives, and so the gaps between
   * them too.
   */
  private static boolean beats(IndexPath path, IndexPath rival) {
    boolean hasGaps =
        rival.boundedSides() == 2
            && !rival.index().isInverted()
            && rival.from().stream().allMatch(bound -> bound.alternatives().size() > 1);
    return WORTH.compare(path, rival) >= (hasGaps ? 0 : 1);
  }

  /**
   * The equalities that probably exclude most rows, unlike those of nulls, booleans and homes. Only
   * a spread path, in a table with a home column and no locality, has an equality left out for the
   * home: its first one.
   */
  static long selectiveEqualities(IndexPath path) {
    return path.equalities().stream()
        .skip(
            (path.isSpread()
                    && path.index().table().homeColumn().isPresent()
                    && path.index().table().locality().isEmpty())
                ? 1
                : 0)
        .filter(each -> !each.isNullTest() && !each.value().type().is(Types.BOOL))
        .count();
  }

  static Reach reach(IndexPath path) {
    if (path.isWhole() && path.index().isUnique()) {
      return path.index().isKey() ? Reach.KEY : Reach.UNIQUE;
    }
    boolean hasPrefix = path.index().isKey() ? !path.isSpread() : selectiveEqualities(path) > 0;
    return hasPrefix ? Reach.INDEX_PREFIX : Reach.RANGE;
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
}
