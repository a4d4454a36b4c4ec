package dev.isochrone.zone.routing;

import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import java.time.Duration;
import java.util.Optional;

/** Finds the table of a request, and refuses what the table can't serve. */
public final class TableLookup {
  /** About the time in which a node learns of a new table. */
  private static final Duration RETRY_AFTER = Duration.ofMillis(200);

  private TableLookup() {}

  /**
   * Finds the table by its name. If the caller also knows the table's id, this refuses another
   * table of that name, and says whether the caller's or this node's directory is the older one.
   *
   * @param self the region of this node, which serves no table after its removal
   * @param routedBy what the caller's directory says about the table, such as its id and schema
   *     version; 0 stands for unknown
   */
  public static Outcome<TableSpec> find(
      Directory directory, Region self, TableName name, Optional<RequestHeader.RoutedBy> routedBy) {
    return findAny(directory, self, name, routedBy).flatMap(TableLookup::requireOwnRows);
  }

  /**
   * Finds the table of a scan or feed.
   *
   * @param isAsStored whether the caller reads documents as they are stored, as a backup does. A
   *     backup reads all tables, so this also accepts a table with {@code PARTITION BY}, which has
   *     no rows of its own
   */
  public static Outcome<TableSpec> find(
      Directory directory,
      Region self,
      TableName name,
      Optional<RequestHeader.RoutedBy> routedBy,
      boolean isAsStored) {
    return isAsStored
        ? findAny(directory, self, name, routedBy)
        : find(directory, self, name, routedBy);
  }

  /**
   * Refuses a table with {@code PARTITION BY}. Its SQL partitions have its rows, so it would seem
   * to be empty.
   */
  private static Outcome<TableSpec> requireOwnRows(TableSpec table) {
    return SqlTables.isPartitioned(table)
        ? Outcome.refused(
            Refusal.of(
                RefusalCode.NOT_SUPPORTED,
                table.label()
                    + " is partitioned, so its partitions have its rows; name one of them, or use SQL"))
        : Outcome.done(table);
  }

  /** Like {@link #find}, but it also accepts a table with {@code PARTITION BY}. */
  public static Outcome<TableSpec> findAny(
      Directory directory, Region self, TableName name, Optional<RequestHeader.RoutedBy> routedBy) {
    Optional<Refusal> removed = checkNotRemoved(directory, self);
    if (removed.isPresent()) {
      return Outcome.refused(removed.get());
    }
    Optional<TableSpec> table = directory.table(name);
    int expectedId = routedBy.map(RequestHeader.RoutedBy::tableId).orElse(0);
    if (expectedId > directory.lastTableId()) {
      return Outcome.refused(
          Refusal.later(
              RefusalCode.NOT_READY,
              "this node does not know table " + name + " yet",
              RETRY_AFTER));
    }
    if (table.isEmpty()) {
      return Outcome.refused(Refusal.of(RefusalCode.NO_SUCH_TABLE, "there is no table " + name));
    } else if (table.get().isHidden() && table.get().role().orElseThrow() != LoadState.Role.LOAD) {
      // The hidden table of a load takes requests, but the hidden tables of a staged commit don't.
      return Outcome.refused(
          Refusal.of(
              RefusalCode.NOT_SUPPORTED, name + " has the uncommitted rows of a transaction"));
    }
    int expectedSchema = routedBy.map(RequestHeader.RoutedBy::schemaVersion).orElse(0);
    if (expectedSchema > 0 && expectedSchema < table.get().versions().schema()) {
      return Outcome.refused(
          Refusal.of(
              RefusalCode.RULE_CHANGED,
              "table " + name + " has a newer definition; refresh the directory"));
    }
    return expectedId == 0 || expectedId == table.get().id()
        ? Outcome.done(table.get())
        : Outcome.refused(
            Refusal.of(
                RefusalCode.RULE_CHANGED,
                "table " + name + " was dropped and created again; refresh the directory"));
  }

  /** Refuses every request to a region that was removed from the cluster. */
  public static Optional<Refusal> checkNotRemoved(Directory directory, Region self) {
    return directory.regions().containsKey(self)
        ? Optional.empty()
        : Optional.of(
            Refusal.of(
                RefusalCode.RULE_CHANGED,
                "region " + self + " was removed; refresh the directory, and ask another region"));
  }

  /**
   * Refuses a read of a multi-master table that needs a single home region: no region knows the
   * latest writes of all others.
   */
  public static Refusal noSingleHome(TableSpec table, Consistency consistency) {
    return Refusal.of(
        RefusalCode.NO_SINGLE_HOME,
        consistency
            + " requires a single home region, but every region writes the rows of "
            + table.label()
            + "; the strongest consistency for this table is region-strong");
  }
}
