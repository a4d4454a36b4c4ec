package dev.isochrone.sql.dml;

import dev.isochrone.model.Region;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.operator.IndexPath;
import dev.isochrone.sql.operator.ScanHomes;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Subquery;
import dev.isochrone.sql.plan.UserCall;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Sequence;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.write.Sequences;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Predicts the regions of the rows that a statement names, without reading any row. {@code EXPLAIN}
 * and the choice of the region that runs a statement use these predictions.
 *
 * <p>With homes by row, only a read shows where a row is. So a prediction assumes either that the
 * rows are in the <b>near</b> home, the one that belongs to the region {@code here}, or that they
 * can be in any home.
 *
 * @param here the region in which the statement would run. It differs from {@code
 *     store().region()}, the gateway's region, if the statement would be forwarded
 * @param areRowsHere whether to assume that a search for a row's home ends in the near one
 */
record ExpectedHomes(Execution run, Region here, boolean areRowsHere) {
  ExpectedHomes(Execution run, boolean areRowsHere) {
    this(run, run.context().store().region(), areRowsHere);
  }

  Store store() {
    return run.context().store();
  }

  /** Whether a value can be computed without a row, and without an effect. */
  static boolean isKnown(Scalar value) {
    return !value.isVolatile()
        && Scalars.parts(value).noneMatch(UserCall.class::isInstance)
        && Scalars.parts(value)
            .noneMatch(part -> part instanceof Subquery || part instanceof ValueSlot);
  }

  /** The regions of all homes of a table. */
  Set<Region> all(Table table) {
    return table.locality().isPresent()
        ? named(table, table.homes())
        : store().homes(table.spec(), Optional.empty());
  }

  /** The regions that serve some values of the home column. */
  Set<Region> named(Table table, List<?> values) {
    return TableReader.valueRanges(table, List.<Object>copyOf(values)).stream()
        .flatMap(range -> store().homes(table.spec(), range.prefix()).stream())
        .collect(Collectors.toSet());
  }

  Set<Region> near(Table table) {
    return named(table, List.of(table.nearHome(here)));
  }

  /** Returns the regions that a search for a row by a unique value asks. */
  Set<Region> searched(Table table) {
    return (table.isGlobal() || (table.isByRow() && areRowsHere)) ? near(table) : all(table);
  }

  /**
   * The regions of the rows that a scan reads. The first case that applies decides:
   *
   * <ol>
   *   <li>The transaction reads the local copy: the gateway's region.
   *   <li>The table is global: the near home.
   *   <li>The table has homes by row, and the statement does not name them. If the scan still asks
   *       only some homes, for example because it searches for a unique value or a parent, the
   *       result is that of {@code searched}. Otherwise it is all homes.
   *   <li>One of the index paths that the scan tries first does not keep to the homes that the
   *       conditions allow ({@code namesHomes}): all homes.
   *   <li>Otherwise the homes follow from the statement's values. They are all homes if nothing
   *       narrows the scan.
   * </ol>
   *
   * <p>A scan {@code isConfined} if its rows have homes by their values, and it reads only some of
   * these homes. A path {@code isSpread} if its equalities lack a part of the partition key.
   */
  Set<Region> of(TableScan scan) {
    Table table = scan.table();
    if (run.context().transaction().readsCopy(table.spec())) {
      return Set.of(store().region());
    } else if (table.isGlobal()) {
      return near(table);
    }
    List<IndexPath> paths = firstWay(scan);
    boolean staysInHomes = paths.stream().allMatch(scan::namesHomes);
    if (table.isByRow() && !(scan.knownHomes().orElse(null) instanceof ScanHomes.Named)) {
      return (scan.isConfined() || (staysInHomes && !paths.isEmpty()))
          ? searched(table)
          : all(table);
    } else if (!staysInHomes) {
      return all(table);
    }
    // In a table without a locality, a path with the whole partition key gives the exact homes, if
    // its values can be computed now. Otherwise the scan's conditions on the home column decide.
    Set<Region> homes =
        scan.path()
            .filter(path ->
                table.locality().isEmpty()
                    && !path.isSpread()
                    && scan.scalars().stream().allMatch(ExpectedHomes::isKnown))
            .map(path -> TableReader.homes(store(), path.evaluate(run)))
            .filter(found -> !found.isEmpty())
            .orElseGet(() -> scan.homes(run));
    return homes.isEmpty() ? all(table) : homes;
  }

  /**
   * Returns the index paths that a scan tries first, to find a few rows. Empty if it reads whole
   * homes.
   */
  List<IndexPath> firstWay(TableScan scan) {
    return scan.ways(run).stream().findFirst().orElse(List.of());
  }

  /**
   * Returns the regions that have an index's entries for the rows in the regions {@code rows}.
   * These are the same regions if the entries are stored with their rows, and otherwise all homes
   * of the index's hidden table.
   */
  Set<Region> ofEntries(Index index, Set<Region> rows) {
    if (!index.hasEntries() || index.table().locality().isPresent()) {
      return rows;
    }
    TableSpec entries = index.entries().spec();
    // `prefixMin` is 0 if the hidden table's home rule uses none of the index's columns.
    // `sharesHomes` says that each entry has the home of its row, which ends when rows move.
    return (index.prefixMin() > 0 && store().sharesHomes(entries, index.spec()))
        ? rows
        : store().homes(entries, Optional.empty());
  }

  /**
   * The regions that a call of {@code nextval} asks for a block of sequence values. Empty for other
   * scalars.
   */
  Set<Region> ofSequence(Scalar value) {
    if (!(isNextval(value) && value.operands().get(0).evaluate(run) instanceof Long oid)) {
      return Set.of();
    } else if (here.equals(store().region())) {
      return Sequences.regions(run.context(), oid);
    }
    // A forwarded statement draws only from regional sequences. Other ids come from its gateway.
    boolean isRegional =
        run.context().schema().relation(oid.intValue()).orElse(null) instanceof Sequence sequence
            && sequence.definition().stripes() > 1;
    return Set.of(isRegional ? here : store().region());
  }

  static boolean isNextval(Scalar value) {
    return value instanceof Scalar.Call call
        && call.routine().name().equals("nextval")
        && isKnown(call.operands().get(0));
  }

  /**
   * Returns how many partitions of other regions can have so many keys. Locks and plain scans ask
   * partitions in turn, so each costs a round trip.
   */
  int farPartitions(Set<Region> regions, int keys) {
    return Math.min(
        keys,
        regions.stream()
            .filter(region -> !region.equals(store().region()))
            .mapToInt(store()::partitionCount)
            .sum());
  }

  /**
   * The sets of regions that a write asks in turn: each home of a global table, or else the rows'
   * regions.
   */
  List<Set<Region>> replicas(Table table, Set<Region> rows) {
    return table.isGlobal()
        ? table.homes().stream().map(home -> named(table, List.of(home))).toList()
        : List.of(rows);
  }
}
