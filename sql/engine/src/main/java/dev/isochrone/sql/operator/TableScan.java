package dev.isochrone.sql.operator;

import dev.isochrone.model.Region;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.read.Lookup;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Reads a table: all of it, or by an index. It may return more rows than its conditions allow, so a
 * filter follows.
 *
 * @param outputs one for each column, and one for the row's key
 * @param homeValues what the conditions say about the {@link Table#homeColumn}
 */
public record TableScan(
    Table table,
    List<ValueSlot> outputs,
    Optional<IndexPath> path,
    Optional<IndexPath.Equality> homeValues)
    implements Node {
  /** Without push-down, each value of the home column costs a scan of its home. */
  private static final int HOME_VALUES_MAX = 16;

  public TableScan(Table table, List<ValueSlot> outputs) {
    this(table, outputs, Optional.empty(), Optional.empty());
  }

  @Override
  public Cursor open(Execution run) {
    return path.isPresent()
        ? open(path.get().evaluate(run), run)
        : Cursors.over(reader(run).scan(table, homeRanges(run), Guard.NONE), outputs, run);
  }

  Cursor open(Lookup lookup, Execution run) {
    return lookup.prefixes().isEmpty()
        ? () -> false
        : Cursors.over(reader(run).find(table, lookup, Guard.NONE), outputs, run);
  }

  private static TableReader reader(Execution run) {
    return new TableReader(run.context().transaction(), run.context());
  }

  /** Whether it reads all rows of some homes. */
  public boolean isWhole() {
    return path.isEmpty();
  }

  /** Ranges that contain its rows. Its path, if it has one, must be that of the table's key. */
  public List<ScanRange> ranges(Execution run) {
    return path.map(index -> TableReader.ranges(index.evaluate(run)))
        .orElseGet(() -> homeRanges(run));
  }

  /** Ranges that name the homes of its rows, whatever its path. */
  public List<ScanRange> homeRanges(Execution run) {
    return homeValues
        .map(equality -> equality.values(run))
        .filter(values -> values.size() <= HOME_VALUES_MAX)
        .map(values -> TableReader.homeRanges(table, values))
        .orElse(List.of(ScanRange.ALL));
  }

  public SortedSet<Region> homes(Execution run) {
    SortedSet<Region> homes = new TreeSet<>();
    homeRanges(run)
        .forEach(range -> homes.addAll(run.context().store().homes(table.spec(), range.prefix())));
    return homes;
  }

  /** Whether it gets rows by their whole keys. */
  public boolean isGet() {
    return path.filter(index -> index.isWhole() && index.index().equals(table.primary()))
        .isPresent();
  }

  /** Whether it gets one row by its key. */
  public boolean isOneRow() {
    return isGet() && path.orElseThrow().equalities().stream().noneMatch(IndexPath.Equality::isAny);
  }

  public TableScan through(Optional<IndexPath> other, Optional<IndexPath.Equality> otherHomes) {
    return new TableScan(table, outputs, other, otherHomes);
  }

  @Override
  public List<Scalar> scalars() {
    return path.map(IndexPath::scalars).orElse(List.of());
  }

  @Override
  public String describe(ScalarText text) {
    return describe(isGet() ? "Get " : path.isPresent() ? "Look up " : "Scan ", text);
  }

  public String describe(String verb, ScalarText text) {
    return verb + table.name() + path.map(index -> " by " + index.describe(table, text)).orElse("");
  }
}
