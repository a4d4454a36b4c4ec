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
 * Decides to which regions the links of one region send a row. The recipients are the regions that
 * hold copies, and those that will need copies. The latter are the other holders of a relocation,
 * and the <b>learners</b> of a pending <b>departure</b>: while a region leaves the cluster, they
 * get the rows of which they will hold copies in its place ({@link CopyPlan}). Thread-safe.
 *
 * <p>A link first asks {@code of} about a whole table, which needs no key. Only if the answer is
 * {@code SOME_ROWS} does it ask {@code isRecipient} about each row. The answer {@code
 * UNKNOWN_TABLE} makes the link wait, so this class also gives it for known tables whose changes
 * may be neither sent nor left out.
 *
 * @param sender the region whose links ask
 */
public record Recipients(Supplier<Directory> directory, Region sender) implements Residency {
  @Override
  public Decision of(int tableId, Region region) {
    Directory current = directory.get();
    Decision decision = Residency.of(() -> current).of(tableId, region);
    // `decision` so far follows only from the table's residency: it is MAY_HOLD if the region may
    // store some of the table's rows, or gets or loses them in a relocation. The rest of this
    // method narrows it.
    if (decision.permission() == Permission.MAY_HOLD && isDecidedByRow(current, tableId, region)) {
      return new Decision(Permission.SOME_ROWS, decision.domain());
    }
    Optional<TableSpec> byHome =
        current.table(tableId).filter(table -> table.placement().isResidentByHome());
    if (byHome.isPresent() && !current.mayHold(byHome.get(), sender, region)) {
      // With residency by home, the sender has only rows of its own domain, and the receiver is
      // outside that domain. But a removed sender has no domain any more, so its link waits
      // instead.
      decision =
          new Decision(
              isRemoved(current, sender) ? Permission.UNKNOWN_TABLE : Permission.MUST_NOT_HOLD,
              Optional.empty());
    }
    Optional<TableSpec> limited =
        current.table(tableId).filter(table -> !table.placement().copies().isAll());
    if (isRemoved(current, region)
        && (limited.isPresent() || decision.permission() == Permission.MUST_NOT_HOLD)) {
      // The nodes of a removed region may still serve reads. If the link left out rows that these
      // nodes serve, and still announced a closed timestamp, the nodes would take their old copies
      // for current. So the link waits at each table of which it might leave out rows: one with a
      // limited number of copies, or one that the region must not hold.
      return new Decision(Permission.UNKNOWN_TABLE, decision.domain());
    } else if (decision.permission() != Permission.MAY_HOLD || limited.isEmpty()) {
      return decision;
    } else if (!current.departures().isEmpty()
        || current.overrides().byTable().containsKey(tableId)) {
      return new Decision(Permission.SOME_ROWS, decision.domain()); // It sends rows of other homes.
    }
    // The table has a limited number of copies, and the sender has only changes of its own rows.
    return current.holds(limited.get(), sender, region)
        ? decision
        : new Decision(Permission.MUST_NOT_HOLD, decision.domain());
  }

  /**
   * Whether a relocation makes it necessary to decide row by row. After a relocation, a sender can
   * have changes of rows that it does not hold, so the sender's region says nothing about their
   * holders.
   *
   * <p>This holds for each table whose relocation has ever begun, with two exceptions. If the table
   * is stored whole, which means that each holder has all rows, and the region may hold it, the
   * region gets every row anyway. And if the sender or the region is removed, the rules of {@code
   * of} for removed regions apply.
   */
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
    // The region was removed after the link had asked about the table.
    if (isRemoved(current, region)) {
      return true; // Since the decision about the table.
    }
    // The region gets the row if a relocation sends it there. Otherwise, in a table with copies in
    // all regions, it gets the row unless residency forbids that (isForeign).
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
   * Decides for a row of a table with a limited number of copies: the region must be a recipient of
   * the row's home, or of its next home. A row has a next home if its rule spreads the rows of a
   * departing home over the homes that stay.
   *
   * <p>The sender must also be a present or former home of the row, unless such a home has a
   * departure. That exception serves the <b>hand-over</b>, in which a partition sends its rows once
   * more for the learners: if a home is lost, every region sends the copies that it has. The
   * exception must not outlast the departure. A new leader repeats the hand-over, and that can end
   * after the removal. Suppose that the row's home has deleted a row by then, and the receiver has
   * forgotten the tombstone. The sender's old copy would bring the row back.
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

  /**
   * Whether the region is a recipient of the home that the row will have after the pending
   * departures, under a rule by hash or by location.
   */
  private static boolean isNextRecipient(
      Directory directory, TableSpec table, StoredKey key, Region region) {
    TableSpec next = Succession.staying(directory, table);
    return Succession.home(directory, next, key)
        .filter(home -> CopyPlan.recipients(directory, next, home).contains(region))
        .isPresent();
  }

  /**
   * Whether the sender has to send its rows of this home once more, because learners lack them. The
   * home sends its rows, and so do their former homes, because the home may still lack their last
   * writes. If the home or a former home is lost, every region sends what it has.
   */
  public static boolean handsOver(
      Directory directory, TableSpec table, Region home, Region sender) {
    Set<Region> writers = new TreeSet<>(Set.of(home));
    writers.addAll(directory.overrides().formerHomes(table).getOrDefault(home, Map.of()).keySet());
    // A departure is sealed once the other regions have no links to that region any more, so that
    // it can't send its rows itself.
    boolean isLost =
        directory.departures().stream().anyMatch(d -> d.isSealed() && writers.contains(d.region()));
    if (table.placement().copies().isAll() || !(writers.contains(sender) || isLost)) {
      return false;
    }
    // The rows go to the recipients of their home. If that home departs and the rule spreads its
    // rows, they also go to the recipients of each home that stays. A recipient that is no holder
    // yet is a learner.
    Set<Region> regions = CopyPlan.recipients(directory, table, home);
    if (directory.departure(home).isPresent() && Succession.spreads(directory, table)) {
      for (Region next : directory.homes(Succession.staying(directory, table))) {
        regions.addAll(CopyPlan.recipients(directory, table, next));
      }
    }
    return regions.stream().anyMatch(region -> !directory.holds(table, home, region));
  }
}
