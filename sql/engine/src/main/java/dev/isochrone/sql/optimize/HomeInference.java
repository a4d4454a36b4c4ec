package dev.isochrone.sql.optimize;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import dev.isochrone.sql.operator.CommonTable;
import dev.isochrone.sql.operator.Filter;
import dev.isochrone.sql.operator.IndexPath;
import dev.isochrone.sql.operator.Lock;
import dev.isochrone.sql.operator.ScanHomes;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Reference;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the homes of a statement's scans from its {@link Equalities}, before any join is ordered.
 * These are the values that columns must equal: from {@code o.tenant = 7 AND l.tenant = o.tenant}
 * it follows that {@code l.tenant} is 7. Every way to read a table then stays in these homes, so no
 * estimate decides whether the statement needs another region.
 *
 * <pre>
 *   a scan whose                                          reads the homes
 *   home column is constant                               with those names
 *   home_of column is constant                            of those parents
 *   unique columns are constant                           of those rows
 *   rows are parents, children or the same as another's   of the other scan
 * </pre>
 *
 * <p>The {@code home_of} column refers to the parent row, whose home the row shares. The result is
 * not a list of regions, but a {@code ScanHomes}, which says how a run finds them. It is stored in
 * the scan itself, as its {@code implied()} homes.
 */
final class HomeInference {
  /**
   * Says that the value of a scan's column names a row in the same home: the scanned row itself, or
   * its parent. If two columns must be equal, and both name rows of the same unique index, their
   * scans have the same homes.
   *
   * <p>That fails if the named row may be absent for both columns. Two children of a missing parent
   * have equal references, but can be in different homes. If one of the two needs the row to exist,
   * both are in its home.
   *
   * @param index the OID of the unique index that has the value
   * @param mayBeAbsent whether the named row may be missing, because the foreign key to it is
   *     deferrable. Its children can then have several homes
   */
  private record Tie(TableScan scan, int index, boolean mayBeAbsent) {
    boolean sharesHomeWith(Tie other) {
      return index == other.index && !(mayBeAbsent && other.mayBeAbsent);
    }
  }

  private final Context context;
  private final Restrictions restrictions;
  private final Equalities equalities = new Equalities();
  private final SetMultimap<ValueSlot, Tie> ties = LinkedHashMultimap.create();
  private final Set<CommonTable> seen = new HashSet<>();

  /** The scans of tables whose rows have homes by a column. */
  private final Set<TableScan> scans = new LinkedHashSet<>();

  HomeInference(Context context, Restrictions restrictions) {
    this.restrictions = restrictions;
    this.context = context;
  }

  Restrictions restrictions() {
    return restrictions;
  }

  /**
   * Finds the homes for the scans of an unplanned query. Its subqueries were added before, and
   * their scans may get homes now, too.
   */
  void add(Node query) {
    visit(query);
    if (scans.isEmpty()) {
      return;
    }
    equalities.addQuery(query);
    spread();
    // Single values go first, so that a scan prefers them to a list of values.
    seed(value -> !value.isAny());
    seed(any -> true);
    if (query instanceof Lock lock
        && lock.isTarget()) { // RETURNING sees other values in these slots.
      lock.scan().outputs().forEach(equalities::forget);
      lock.scan().outputs().forEach(ties::removeAll);
    }
  }

  /**
   * Collects the equalities, and the scans that need homes. A scan needs none if its own conditions
   * already limit its home column ({@code homeValues}), if its table is global, or if the table has
   * no home column. The conditions of a scan's row security policies ({@code restrictions}) count
   * as equalities too.
   */
  private void visit(Node node) {
    context.checkCancelled();
    node.inputs().forEach(this::visit);
    if (node instanceof CommonTable.Use use && seen.add(use.table())) {
      visit(use.table().plan());
    } else if (node instanceof TableScan scan
        && scan.homeValues().isEmpty()
        && !scan.table().isGlobal()
        && scan.table().homeColumn().isPresent()) {
      scans.add(scan);
      addTies(scan);
      equalities.add(Filter.of(scan, restrictions.of(scan)));
    }
    if (!scans.isEmpty()) {
      equalities.add(node);
    }
  }

  private void addTies(TableScan scan) {
    uniqueIndexes(scan)
        .filter(index -> index.columns().size() == 1)
        .forEach(index ->
            ties.put(
                scan.outputs().get(index.columns().get(0)),
                new Tie(scan, index.oid(), /* mayBeAbsent= */ false)));
    parentOf(scan)
        .ifPresent(key ->
            ties.put(
                scan.outputs().get(key.childColumns().get(0)),
                new Tie(scan, key.parentIndex().oid(), key.key().deferral().isDeferrable())));
  }

  /**
   * The indexes in which a value names at most one row at any moment, and so one home. They are
   * unique, not deferrable, and plain: without an expression or a predicate. Empty unless the table
   * has homes by row.
   */
  private static Stream<Index> uniqueIndexes(TableScan scan) {
    return scan.table().indexes().stream()
        .filter(index ->
            scan.table().isByRow() && index.isUnique() && index.isPlain() && !index.isDeferrable());
  }

  private Optional<Reference> parentOf(TableScan scan) {
    return scan.table().isByRow()
        ? Reference.ofHomes(context.schema(), scan.table())
        : Optional.empty();
  }

  /**
   * Gives homes to the scans whose columns equal constants. It spreads each result before it takes
   * the next scan, so that tied scans share their homes, and a run searches for these once.
   */
  private void seed(Predicate<IndexPath.Equality> isWanted) {
    for (TableScan scan : scans) {
      if (scan.knownHomes().isEmpty()) {
        byConstants(scan, isWanted)
            .ifPresent(homes -> {
              scan.implied().set(homes);
              spread();
            });
      }
    }
  }

  /**
   * The homes that follow from constants: for the home column, or else for the {@code home_of}
   * column, or else for all columns of a unique index.
   */
  private Optional<ScanHomes> byConstants(TableScan scan, Predicate<IndexPath.Equality> isWanted) {
    IntFunction<Optional<IndexPath.Equality>> values =
        at -> equalities.constant(scan.outputs().get(at)).filter(isWanted);
    return values
        .apply(scan.table().homeColumn().orElseThrow())
        .<ScanHomes>map(ScanHomes.Named::new)
        .or(() ->
            parentOf(scan)
                .flatMap(key -> path(scan, key.parentIndex(), key.childColumns(), values))
                .map(path -> new ScanHomes.OfRows(path, /* mayBeAbsent= */ true)))
        .or(() ->
            uniqueIndexes(scan)
                .flatMap(index -> path(scan, index, index.columns(), values).stream())
                .findFirst()
                .map(path -> new ScanHomes.OfRows(path, /* mayBeAbsent= */ false)));
  }

  /** The path through an index by the values of a scan's columns, if all have one. */
  private static Optional<IndexPath> path(
      TableScan scan,
      Index index,
      List<Integer> columns,
      IntFunction<Optional<IndexPath.Equality>> values) {
    return Optional.of(
            new IndexPath(
                index,
                columns.stream().<Scalar>map(scan.outputs()::get).toList(),
                columns.stream().flatMap(at -> values.apply(at).stream()).toList(),
                List.of(),
                List.of(),
                /* isCovered= */ false))
        .filter(IndexPath::isWhole);
  }

  /** Passes known homes on to the scans that are tied to them, until nothing changes. */
  private void spread() {
    for (boolean hasChanged = true; hasChanged; ) {
      context.checkCancelled();
      hasChanged = false;
      for (Map.Entry<ValueSlot, Tie> each : ties.entries()) {
        Tie tie = each.getValue();
        if (tie.scan().knownHomes().isEmpty()) {
          Optional<TableScan> known =
              equalities
                  .of(each.getKey())
                  .flatMap(slot -> ties.get(slot).stream())
                  .filter(tie::sharesHomeWith)
                  .map(Tie::scan)
                  .filter(TableScan::hasKnownRowHomes)
                  .findFirst();
          known.map(TableScan::implied).ifPresent(tie.scan().implied()::follow);
          hasChanged |= known.isPresent();
        }
      }
    }
  }
}
