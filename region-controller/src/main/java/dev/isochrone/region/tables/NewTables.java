package dev.isochrone.region.tables;

import static dev.isochrone.region.tables.DefinitionChanges.invalid;

import dev.isochrone.model.Summary;
import dev.isochrone.model.home.MovedScope;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.directory.DirectoryLimits;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.Overlaps;
import dev.isochrone.region.directory.RelocationRecord;
import dev.isochrone.wire.relocation.RelocationOrder;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Adds tables to the directory. The directory has room for a limited number of tables. Dropped
 * tables are <b>kept</b> in it for an undrop, and count too, so this class purges kept tables if
 * the new ones need the room. Pure functions.
 */
record NewTables(GlobalDirectoryState state) {
  private static final Summary<TableSpec, Long> NAMES = Summary.sum(NewTables::countNames);

  /** A table with this definition, in its first version. */
  static TableSpec first(int id, TableSpec definition) {
    return new TableSpec(
        id,
        definition.name(),
        definition.key(),
        definition.partitionKeyColumns(),
        definition.columns(),
        definition.placement(),
        TableSpec.Versions.FIRST,
        definition.attributes(),
        definition.load(),
        Optional.empty());
  }

  /**
   * Returns the state with these tables, which must have the next table ids. It does not raise the
   * directory's version. Each table also takes over the moved homes of a related table, and gets
   * heirs for regions that are failed over or removed.
   */
  GlobalDirectoryState add(List<TableSpec> tables) throws RefusedException {
    if (tables.isEmpty()) {
      return state;
    }
    Checks.require(Overlaps.Operation.CREATE.check(state));
    Map<TableName, TableSpec> byName = new TreeMap<>();
    for (TableSpec table : tables) {
      Checks.require(checkDomainsStay(table));
      if (state.tables().containsKey(table.name()) || byName.put(table.name(), table) != null) {
        throw invalid("table " + table.name() + " exists");
        // The first id of a new table names an earlier id: one that SQL has reserved for the table
        // or, in a restored copy, that of the table whose subjects also cover the copy
        // ("subjects_of"
        // in the request). numbers().table() is the next free id, so the first id must be below it.
      } else if (table.load().firstId() >= state.numbers().table()) {
        throw invalid("subjects_of: no table has had this id");
      }
    }
    GlobalDirectoryState added =
        withRoomFor(tables)
            .copy(next -> {
              next.tables.putAll(byName);
              next.numbers = next.numbers.skippingTables(tables.size());
              next.forgetDroppedTables();
            });
    added = state.validated(added).outcome().orThrow();
    for (TableSpec table : tables) {
      List<MovedScope> moves = InheritedMoves.ofNew(added, table);
      if (!moves.isEmpty()) {
        added = added.copy(next -> next.homes = next.homes.with(moves));
      }
      added = new NewTableHeirs(added, table).assign();
    }
    return added;
  }

  /**
   * Refuses a table in a domain whose regions a relocation is changing. The domain's next members
   * would not get the new table's rows.
   */
  private Optional<Refusal> checkDomainsStay(TableSpec table) {
    return state
        .relocation()
        .filter(RelocationRecord::isCopying)
        .map(RelocationRecord::order)
        .filter(order ->
            order instanceof RelocationOrder.OfDomain change
                && table.placement().domains().contains(change.domain().name()))
        .map(order ->
            Refusal.of(
                RefusalCode.REGION_BUSY,
                "a relocation is changing "
                    + order
                    + "; try again when 'isochrone relocation status' shows the end"));
  }

  /**
   * Purges kept tables, each together with its indexes and sequences, until the new tables fit.
   * Refuses if they don't fit when none is left.
   */
  private GlobalDirectoryState withRoomFor(List<TableSpec> tables) throws RefusedException {
    int names = countNames(tables);
    GlobalDirectoryState room = state;
    while (true) {
      Optional<Refusal> full = new NewTables(room).checkRoom(tables.size(), names);
      if (full.isEmpty()) {
        return room;
      }
      room = new DroppedTables(room).withoutOneGroup().orElseThrow(full.get()::asException);
    }
  }

  /** Refuses more tables, or more columns and mapped values, than the directory may have. */
  private Optional<Refusal> checkRoom(int tables, int names) {
    DirectoryLimits limits = DirectoryLimits.of(state);
    if (state.tables().size() + tables > limits.tables()) {
      return tooMany(limits.tables() + " tables");
    }
    return countNames(state.tables().values()) + names > limits.names()
        ? tooMany(limits.names() + " columns and mapped values in all tables")
        : Optional.empty();
  }

  private static Optional<Refusal> tooMany(String bound) {
    return Optional.of(Refusal.of(RefusalCode.TOO_LARGE, "a cluster has at most " + bound));
  }

  static int countNames(Collection<TableSpec> tables) {
    return NAMES.of(tables).intValue();
  }

  /**
   * What a table counts against the limit on <b>names</b>: its columns, and the values, ranges or
   * regions that its home rule lists.
   */
  private static int countNames(TableSpec table) {
    HomeRule rule = table.placement().rule();
    int mapped =
        rule instanceof HomeRule.ByValue byValue
            ? byValue.regions().size()
            : rule instanceof HomeRule.ByRange byRange
                ? byRange.spans().size()
                : rule.homes().size();
    return table.key().size() + table.columns().size() + mapped;
  }
}
