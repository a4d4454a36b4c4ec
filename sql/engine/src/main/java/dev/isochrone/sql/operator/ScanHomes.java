package dev.isochrone.sql.operator;

import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.read.HomeSearch;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.transaction.SqlTransaction;
import java.util.List;
import java.util.Optional;

/**
 * The homes that a scan must ask, because they have all rows which the statement needs of it. The
 * planner only knows how to find them: by their names, as in {@code WHERE region = $1}, or by the
 * rows of a tenant, as in {@code WHERE tenant_id = 7}. They stay the same throughout a run, which
 * is one execution of the plan.
 *
 * <p>A row's <b>relatives</b> are its parents and children by {@code home_of}, which are stored in
 * the same home. But a tenant can move between two reads. So the home of a row tells where its
 * relatives are only if both are read at one moment, that is, if the statement's snapshot {@code
 * covers} the table. Otherwise the scan asks all homes.
 */
public sealed interface ScanHomes {
  /** The homes in a table with a locality. */
  List<String> names(Table table, Execution run);

  default List<ScanRange> ranges(Table table, Execution run) {
    return TableReader.homeRanges(table, names(table, run));
  }

  /**
   * The homes with these values of the {@link Table#homeColumn}.
   *
   * @param isOfRelatives whether the values are those of the rows' parents or children
   */
  record Named(IndexPath.Equality values, boolean isOfRelatives) implements ScanHomes {
    public Named(IndexPath.Equality values) {
      this(values, /* isOfRelatives= */ false);
    }

    @Override
    public List<String> names(Table table, Execution run) {
      // The store refuses a home in another residency domain.
      List<String> all =
          table.isByRow()
              ? table.locality().orElseThrow().homes()
              : TableScan.reader(run).homesOf(table).all();
      List<String> named = all.stream().filter(values.values(run)::contains).toList();
      if (!isOfRelatives) {
        return named;
      }
      SqlTransaction transaction = run.context().transaction();
      // Relatives share their homes only if they are read at one moment. A transaction whose reads
      // are not strong, and which has no moment yet, counts too: it chooses its moment by these
      // homes.
      boolean isTied =
          transaction.snapshot().covers(table.spec())
              || (!transaction.isStrong() && transaction.snapshot().moment().isEmpty());
      return isTied ? TableScan.reader(run).homesOf(table).ofRelatives(named) : table.homes();
    }

    @Override
    public List<ScanRange> ranges(Table table, Execution run) {
      return table.locality().isPresent()
          ? ScanHomes.super.ranges(table, run)
          : TableReader.valueRanges(table, values.values(run));
    }
  }

  /**
   * The homes of the rows with some unique values, such as a tenant. A run reads these rows once.
   *
   * @param mayBeAbsent whether the statement also needs the children of an absent row, which can be
   *     anywhere
   */
  record OfRows(IndexPath path, boolean mayBeAbsent) implements ScanHomes {
    @Override
    public List<String> names(Table table, Execution run) {
      if (!run.context().transaction().snapshot().covers(table.spec())) {
        return table.homes();
      }
      List<String> homes =
          run.once(this, () -> search(run).ofRows(path.evaluate(run), mayBeAbsent));
      return homes.containsAll(path.index().table().homes())
          ? table.homes()
          : table.homes().stream().filter(homes::contains).toList();
    }

    /**
     * Whether the table's home that is nearest to this node has all these rows. It asks no other
     * home.
     */
    boolean isNear(Execution run) {
      return run.once(path, () -> isIn(List.of(search(run).near()), run));
    }

    boolean isIn(List<String> homes, Execution run) {
      return search(run).isIn(homes, path.evaluate(run));
    }

    private HomeSearch search(Execution run) {
      return TableScan.reader(run).homesOf(path.index().table());
    }
  }

  /**
   * Holds the homes that the whole statement implies for a scan. All copies of the scan in a plan
   * share one instance. It is mutable because a subquery is planned before the query around it,
   * which may find the homes only then. It changes only during planning.
   */
  final class Implied {
    private Optional<ScanHomes> homes = Optional.empty();
    private boolean isShared;

    /** Takes the homes of another scan, whose rows are in the same homes as this scan's rows. */
    public void follow(Implied other) {
      homes =
          other.homes.map(known ->
              known instanceof Named named
                  ? new Named(named.values(), /* isOfRelatives= */ true)
                  : known);
      other.isShared = true;
    }

    /** Whether other scans rely on its rows being in the homes that they have in the snapshot. */
    boolean isShared() {
      return isShared;
    }

    public void set(ScanHomes found) {
      homes = Optional.of(found);
    }

    Optional<ScanHomes> get() {
      return homes;
    }
  }
}
