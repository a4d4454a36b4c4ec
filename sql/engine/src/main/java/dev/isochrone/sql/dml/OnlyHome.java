package dev.isochrone.sql.dml;

import com.google.common.collect.Iterables;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.bind.PlannedQuery;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.operator.Project;
import dev.isochrone.sql.operator.ScanHomes;
import dev.isochrone.sql.operator.Shortcut;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.operator.Values;
import dev.isochrone.sql.plan.Command;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.Store;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds out whether all that a query or write needs is in one other region, its <b>only home</b>.
 * The gateway can then forward the statement there, and pay one round trip instead of one for each
 * lookup, lock and step of the commit. It reads no row.
 *
 * <p>The caller first asks {@code ofPlan}. For a table with homes by row, the plan can't tell where
 * the rows are. The caller then begins to run the statement, learns their home by a search, and
 * asks {@code followsRowsTo}.
 */
public final class OnlyHome {
  private final Command command;
  private final Execution run;

  /** The command itself, or its parts if it has writes in a {@code WITH} clause. */
  private final List<Command> parts;

  /** The tables that the parts read or write. */
  private final List<TableScan> scans = new ArrayList<>();

  /** For an {@code EXPLAIN}, it looks at the explained statement. */
  public OnlyHome(Command statement, Execution run) {
    this.command = statement instanceof Explain explain ? explain.command() : statement;
    this.run = run;
    this.parts = command instanceof WritesInWith with ? with.parts() : List.of(command);
    for (Command part : parts) {
      scans.addAll(WritesInWith.scansOf(part).all());
      if (part instanceof PlannedWrite write) {
        scans.add(write.target());
      }
    }
  }

  /**
   * Returns the only home if the plan shows it without a row being read. The first table that is
   * not global names the one candidate, so a local statement is rejected after a look at that
   * table.
   */
  public Optional<Region> ofPlan() {
    TableScan first = Iterables.tryFind(scans, scan -> !scan.table().isGlobal()).orNull();
    if (first == null || first.table().isByRow() || !isCandidate()) {
      return Optional.empty();
    }
    try {
      ExpectedHomes homes = new ExpectedHomes(run, /* areRowsHere= */ false);
      Set<Region> regions =
          parts.get(0) instanceof PlannedWrite write
              ? WriteNeeds.regionsOf(write, homes)
              : homes.of(first);
      return regions.stream()
          .findFirst()
          .filter(home -> regions.size() == 1 && fits(home, /* areRowsThere= */ false));
    } catch (SqlException e) {
      return Optional.empty(); // The run reports it, if it evaluates that expression at all.
    }
  }

  /**
   * Whether a region is the only home, provided that it has the rows which the statement names. It
   * is false if the statement inserts tenants, that is, rows of a table with homes by row that has
   * no parent table.
   */
  public boolean followsRowsTo(Region home) {
    try {
      return isCandidate()
          && parts.stream().noneMatch(OnlyHome::insertsTenants)
          && fits(home, /* areRowsThere= */ true);
    } catch (SqlException e) {
      return false;
    }
  }

  /** Returns the regions to which the statement would be forwarded if its rows were there. */
  public SortedSet<Region> homesOfRows() {
    ExpectedHomes homes = new ExpectedHomes(run, /* areRowsHere= */ false);
    return scans.stream()
        .map(TableScan::table)
        .filter(Table::isByRow)
        .flatMap(table -> homes.all(table).stream())
        .filter(this::followsRowsTo)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Returns each call of {@code nextval} that fills a column in an insert of {@code VALUES}, once
   * for each row. The gateway draws these ids before it forwards the statement.
   */
  public List<Scalar.Call> idCalls() {
    if (!(command instanceof PlannedWrite write && write.change() instanceof Insert insert)) {
      return List.of();
    }
    Node given = insert.source() instanceof Project project ? project.input() : insert.source();
    List<Scalar> ofEachRow =
        insert.source() instanceof Project project ? project.scalars() : List.of();
    IdentityHashMap<Scalar, Scalar> resolved = new IdentityHashMap<>();
    return (given instanceof Values values ? values.rows() : List.<List<Scalar>>of())
        .stream()
            .flatMap(row -> Stream.concat(row.stream(), ofEachRow.stream()))
            .map(value ->
                resolved.computeIfAbsent(value, same -> DefaultValue.resolve(value, run.context())))
            .map(value -> value instanceof Scalar.Conversion cast ? cast.operand() : value)
            .filter(ExpectedHomes::isNextval)
            .map(Scalar.Call.class::cast)
            .toList();
  }

  private static boolean mustSurvive(Command part) {
    return part instanceof PlannedWrite write
        && write.target().table().spec().attributes().survivesRegion();
  }

  /**
   * Whether the statement can be forwarded at all. It is not if it is a single get, which takes one
   * round trip anyway, or writes a table with {@code survive = 'region'}. Its tables must be
   * transactional and not partitioned, and the homes that it names must be known without a row.
   */
  private boolean isCandidate() {
    return !command.isOneRead()
        && parts.stream().noneMatch(OnlyHome::mustSurvive)
        && scans.stream().noneMatch(scan -> scan.table().isPartitioned())
        && Iterables.all(
            scans,
            scan ->
                scan.table().spec().attributes().isTransactional()
                    && (!(scan.knownHomes().orElse(null) instanceof ScanHomes.Named named)
                        || ExpectedHomes.isKnown(named.values().value())));
  }

  private static boolean insertsTenants(Command part) {
    return part instanceof PlannedWrite write
        && write.change() instanceof Insert insert
        && insert.table().isByRow()
        && insert.table().parentPosition().isEmpty();
  }

  /**
   * Whether the statement would need no other region if it ran in {@code home}, and gains by
   * running there. A write always gains, and a query gains if it is a slow lookup. Besides, {@code
   * home} must be another region than the gateway's, the transaction's reads must be strong, and
   * each table must allow the statement to travel there.
   *
   * <p>The home of a sequence ({@code SEQUENCE_BLOCK}) does not count if the gateway draws the ids
   * and sends them along. It does that only if the plan shows the home, and so not with {@code
   * areRowsThere}.
   *
   * @param areRowsThere whether to assume that {@code home} has the rows which the statement names
   *     in tables with homes by row
   */
  private boolean fits(Region home, boolean areRowsThere) {
    Store store = run.context().store();
    if (home.equals(store.region())
        || !run.context().transaction().isStrong()
        || !scans.stream().allMatch(scan -> mayTravel(scan.table().spec(), home))) {
      return false;
    }
    List<RegionNeeds.Need> needs = RegionNeeds.at(home, command, run, areRowsThere).all();
    boolean bringsIds = !areRowsThere && !idCalls().isEmpty();
    return (command.isWrite() || isSlowLookup(needs))
        && needs.stream()
            .allMatch(need ->
                Set.of(home).containsAll(need.regions())
                    || (bringsIds && need.per() == RegionNeeds.Per.SEQUENCE_BLOCK));
  }

  /**
   * Whether a statement on this table may be sent to a region. Its text can contain values of rows,
   * and so must stay in the residency domain of these rows.
   *
   * <p>The gateway's region must store all rows of the table that SQL sees here ({@code hasCopy}).
   * If the table's residency differs by home, the receiving region must also be one of the homes
   * that a strong read from here would ask.
   */
  private boolean mayTravel(TableSpec table, Region home) {
    Store store = run.context().store();
    return store.hasCopy(table)
        && (!table.placement().isResidentByHome()
            || store.homes(table, Optional.empty()).contains(home));
  }

  /**
   * Whether a query looks rows up, and needs several round trips for that. It looks rows up if one
   * of its scans reads only homes that follow from the statement's values, or can find its rows by
   * an index ({@code ways}). Reading the first rows of an index order, as a {@link Shortcut} does
   * for {@code ORDER BY ... LIMIT}, counts as a lookup too. A query that only scans whole tables is
   * not forwarded, because those parts of its plan run at the partitions anyway.
   */
  private boolean isSlowLookup(List<RegionNeeds.Need> needs) {
    return needs.stream().mapToInt(RegionNeeds.Need::roundTrips).sum() > 1
        && (scans.stream().anyMatch(scan -> scan.hasKnownRowHomes() || !scan.ways(run).isEmpty())
            || ((PlannedQuery) command).node().allNodes().anyMatch(Shortcut.class::isInstance));
  }
}
