package dev.isochrone.backup.archive;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.backup.TableHistory;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.wire.backup.Catalog;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * The names and definitions of all tables of a cluster, at each moment of a backup. Immutable.
 *
 * <p>It starts from the newest catalog, and undoes the saved changes from the last to the first.
 * Each change ends one {@code Period} of its table or begins one, or both. For example, a table
 * that was renamed once has two periods.
 */
public final class Timeline {
  /** By the ids of their tables, the newest first. */
  private final ListMultimap<Integer, Period> periods = ArrayListMultimap.create();

  private final ListMultimap<Integer, SavedHistory.Doubt> doubts;

  /** A table was in use with this name, these columns and attributes. The range may be empty. */
  public record Period(TableSpec table, Range<HlcTimestamp> moments) {}

  public Timeline(SavedHistory history, Catalog newest) {
    doubts = Multimaps.index(history.doubts(), SavedHistory.Doubt::tableId);
    // While the loop goes back in time, `tables` has the tables that were in use just after the
    // current change, and `ends` has the time of each table's next change. `begin` records a period
    // from a given time up to that next change, or up to MAX if there is none.
    Map<Integer, TableSpec> tables = new TreeMap<>(newest.directory().sqlTables().inUseById());
    Map<Integer, HlcTimestamp> ends = new HashMap<>();
    BiConsumer<TableSpec, HlcTimestamp> begin =
        (table, at) ->
            periods.put(
                table.id(),
                new Period(
                    table, Range.closedOpen(at, ends.getOrDefault(table.id(), HlcTimestamp.MAX))));
    for (TableHistory.Change change : Lists.reverse(history.changes())) {
      Optional.ofNullable(tables.get(change.tableId()))
          .ifPresent(table -> begin.accept(table, change.at()));
      ends.put(change.tableId(), change.at());
      change.undo(tables);
    }
    tables.values().forEach(table -> begin.accept(table, HlcTimestamp.MIN));
  }

  public Stream<Period> periods() {
    return periods.values().stream();
  }

  /** The newest first. */
  public Stream<Period> periodsOf(int tableId) {
    return periods.get(tableId).stream();
  }

  public Stream<TableSpec> tablesAt(HlcTimestamp moment) {
    return periods().filter(period -> period.moments.contains(moment)).map(Period::table);
  }

  /** When a table was last dropped or replaced; MAX if it is in use, MIN if its past is pruned. */
  public HlcTimestamp endOf(int tableId) {
    return periodsOf(tableId)
        .findFirst()
        .map(period -> period.moments.upperEndpoint())
        .orElse(HlcTimestamp.MIN);
  }

  /**
   * The moments at which a table was in use and in this backup. Nodes take writes until they hear
   * of a drop, so the time from the drop to the table's {@code until} is included.
   */
  public RangeSet<HlcTimestamp> lifeOf(SavedTable table) {
    int id = table.spec().id();
    RangeSet<HlcTimestamp> life = TreeRangeSet.create(periodsOf(id).map(Period::moments).toList());
    if (periods.containsKey(id)) {
      life.add(Range.atLeast(endOf(id)));
    }
    return TreeRangeSet.create(life.subRangeSet(Range.closedOpen(table.since(), table.until())));
  }

  /**
   * The moments for which the backup lacks the rows or the definition of a table: those that no
   * chain (a copy of the rows with their later changes) covers, and those in a <b>doubt</b>, a span
   * in which the table's name, definition or rows are unknown.
   */
  RangeSet<HlcTimestamp> holesOf(SavedTable table) {
    RangeSet<HlcTimestamp> holes = table.hasRows() ? lifeOf(table) : TreeRangeSet.create();
    table.chains().forEach(chain -> holes.remove(chain.moments()));
    doubts
        .get(table.spec().id())
        .forEach(doubt -> holes.add(Range.closedOpen(doubt.from(), doubt.until())));
    return holes;
  }
}
