package dev.isochrone.placement;

import dev.isochrone.model.Region;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.table.TableSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Decides which regions get the rows that a region sends: those that hold copies, and the learners,
 * which need copies after a pending change of regions. Thread-safe.
 */
public record Recipients(Supplier<Directory> directory, Region sender) implements Residency {
  @Override
  public Decision of(int tableId, Region region) {
    Directory current = directory.get();
    Decision decision = Residency.of(() -> current).of(tableId, region);
    if (decision.permission() == Permission.MAY_HOLD && isDecidedByRow(current, tableId, region)) {
      return new Decision(Permission.SOME_ROWS, decision.domain());
    }
    Optional<TableSpec> byHome =
        current.table(tableId).filter(table -> table.placement().isResidentByHome());
    if (byHome.isPresent() && !current.mayHold(byHome.get(), sender, region)) {
      // A region has only rows of its own domain. A removed one has no domain any more.
      decision =
          new Decision(
              isRemoved(current, sender) ? Permission.UNKNOWN_TABLE : Permission.MUST_NOT_HOLD,
              Optional.empty());
    }
    Optional<TableSpec> limited =
        current.table(tableId).filter(table -> !table.placement().copies().isAll());
    if (isRemoved(current, region)
        && (limited.isPresent() || decision.permission() == Permission.MUST_NOT_HOLD)) {
      // Its nodes may still serve reads, so its last link must not close time without their rows.
      return new Decision(Permission.UNKNOWN_TABLE, decision.domain());
    } else if (decision.permission() != Permission.MAY_HOLD || limited.isEmpty()) {
      return decision;
    } else if (!current.departures().isEmpty()
        || current.overrides().byTable().containsKey(tableId)) {
      return new Decision(Permission.SOME_ROWS, decision.domain()); // It sends rows of other homes.
    }
    return current.holds(limited.get(), sender, region)
        ? decision
        : new Decision(Permission.MUST_NOT_HOLD, decision.domain());
  }

  /** After a relocation, a sender can have changes of rows that it does not hold. */
  private boolean isDecidedByRow(Directory directory, int tableId, Region region) {
    return directory
        .table(tableId)
        .filter(TableSpec::isRelocated)
        .filter(table -> !table.placement().isStoredWhole() || !directory.mayHold(table, region))
        .filter(table -> !isRemoved(directory, sender) && !isRemoved(directory, region))
        .isPresent();
  }

  @Override
  public boolean isRecipient(StoredKey key, Region region) {
    Directory current = directory.get();
    if (isRemoved(current, region)) {
      return true; // Since the decision about the table.
    }
    return current
        .table(key.tableId())
        .filter(table ->
            current.relocatesTo(table, key, region)
                || (table.placement().copies().isAll()
                    ? !current.isForeign(table, key, region)
                    : isRecipient(current, table, key, region)))
        .isPresent();
  }

  private static boolean isRemoved(Directory directory, Region region) {
    return directory.departure(region).filter(departure -> !departure.isPending()).isPresent();
  }

  /**
   * Rows that were never its own go out only while one of their homes departs. A pass that a new
   * leader repeats can end after the removal, and its rows could arrive after their deletions were
   * forgotten.
   */
  private boolean isRecipient(Directory directory, TableSpec table, StoredKey key, Region region) {
    List<Region> departing = directory.departures().stream().map(Departure::region).toList();
    return Succession.locate(directory, table, key)
        .filter(home -> home.wasIn(sender) || departing.stream().anyMatch(home::wasIn))
        .map(Home::region)
        .filter(home ->
            CopyPlan.recipients(directory, table, home).contains(region)
                || (Succession.spreads(directory, table)
                    && isNextRecipient(directory, table, key, region)))
        .isPresent();
  }

  /** Whether the region gets the row from the home to which its rule spreads it. */
  private static boolean isNextRecipient(
      Directory directory, TableSpec table, StoredKey key, Region region) {
    TableSpec next = Succession.staying(directory, table);
    return Succession.home(directory, next, key)
        .filter(home -> CopyPlan.recipients(directory, next, home).contains(region))
        .isPresent();
  }

  /**
   * Whether a region has to send its rows of this home once more, because learners lack them. A
   * home sends its own rows, and former homes send theirs, which it may still lack. If one of them
   * is lost, every region sends what it has.
   */
  public static boolean handsOver(
      Directory directory, TableSpec table, Region home, Region sender) {
    Set<Region> writers = new TreeSet<>(Set.of(home));
    writers.addAll(directory.overrides().formerHomes(table).getOrDefault(home, Map.of()).keySet());
    boolean isLost =
        directory.departures().stream().anyMatch(d -> d.isSealed() && writers.contains(d.region()));
    if (table.placement().copies().isAll() || !(writers.contains(sender) || isLost)) {
      return false;
    }
    Set<Region> regions = CopyPlan.recipients(directory, table, home);
    if (directory.departure(home).isPresent() && Succession.spreads(directory, table)) {
      for (Region next : directory.homes(Succession.staying(directory, table))) {
        regions.addAll(CopyPlan.recipients(directory, table, next));
      }
    }
    return regions.stream().anyMatch(region -> !directory.holds(table, home, region));
  }
}
