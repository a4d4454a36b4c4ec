package dev.isochrone.zone.store.history;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Table;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.table.Cut;
import dev.isochrone.placement.Departure;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides when the failover or removal of a region ends the history of a table. It then raises the
 * table's floor, the earliest time that can be read. There are two causes:
 *
 * <ul>
 *   <li>After a failover, the replica may have a <b>lost version</b>: a write of the failed region
 *       that the heir has replaced. If the failover's cut has taken it back, readers recognize the
 *       version, and history can stay. Otherwise the floor rises. While the cut is still open, an
 *       operator may yet decide to keep all writes, so the version is <b>undecided</b>.
 *   <li>The removal of a region can bring this region rows that it did not have, without their
 *       past.
 * </ul>
 *
 * <p>It keeps nothing on disk. The lock of its {@link HistoryLog} guards it.
 */
final class RegionLosses {
  /** Refuses reads of a table before a time. */
  @FunctionalInterface
  interface Floors {
    void raise(int tableId, HlcTimestamp to);
  }

  /** A lost version, with the floor that hides it if no cut does. */
  private record Late(ConflictRecord conflict, HlcTimestamp floor) {}

  private final HistoryConfig.Windows windows;
  private final Floors floors;

  /** The last undecided version, by the id of its table and by the home version of its cut. */
  private final Table<Integer, Integer, Late> undecided = HashBasedTable.create();

  /** For each region that departs: the tables of which this region had all rows before. */
  private final SetMultimap<Origin, Integer> wholeTables = HashMultimap.create();

  RegionLosses(HistoryConfig.Windows windows, Floors floors) {
    this.windows = windows;
    this.floors = floors;
  }

  /**
   * Handles a lost version that this replica may have. It raises the floor, unless a cut takes the
   * version back and all nodes run a release that hides such versions. While that cut is open, it
   * keeps the version as undecided. {@link HistoryLog#onLateVersion} calls it.
   *
   * @param at the floor that would hide the version
   */
  void onLateVersion(ConflictRecord late, HlcTimestamp at) {
    int tableId = late.key().tableId();
    Optional<Cut> cut = findCut(late).filter(any -> windows.hidesLateVersions());
    if (cut.isEmpty()) {
      floors.raise(tableId, at);
    } else if (cut.get().isOpen()) {
      Late last = undecided.get(tableId, cut.get().since());
      if (last == null || at.isAfter(last.floor)) {
        undecided.put(tableId, cut.get().since(), new Late(late, at));
      }
    }
  }

  /**
   * Forgets the undecided versions whose cut has ended. If no cut takes such a version back any
   * more, because an operator has kept all writes, it raises the floor.
   */
  void decideLateVersions(int tableId) {
    if (!undecided.containsRow(tableId)) {
      return;
    }
    for (Iterator<Late> all = undecided.row(tableId).values().iterator(); all.hasNext(); ) {
      Late late = all.next();
      Optional<Cut> cut = findCut(late.conflict);
      if (cut.isEmpty()) {
        floors.raise(tableId, late.floor);
      }
      if (cut.filter(Cut::isOpen).isEmpty()) {
        all.remove();
      }
    }
  }

  /** The floor that would hide all lost versions whose cut is open. */
  HlcTimestamp undecidedUpTo(int tableId) {
    return undecided.row(tableId).values().stream()
        .map(Late::floor)
        .reduce(HlcTimestamp.MIN, HlcTimestamp::max);
  }

  /** Forgets the undecided versions, because the history that had them was replaced. */
  void forgetLateVersions() {
    undecided.clear();
  }

  private Optional<Cut> findCut(ConflictRecord late) {
    return windows.findCut(
        late.key().tableId(), late.loser().version(), late.loser().time(), late.winner());
  }

  /**
   * Notes that a region's departure has reached its next stage. When the region is removed, this
   * raises the floor of each table of which this region did not have all rows before: the removal
   * can bring rows whose earlier versions have reached only other regions.
   *
   * <p>{@code hasAllRowsBefore} reads the node's present directory. At the last stage, that
   * directory may already lack the removed region, and then can't always tell what this region had
   * before. So a yes from an earlier stage is remembered, and spares the table.
   *
   * @param at when the partition has reached this stage
   */
  void onNextStage(Departure departure, List<Integer> tableIds, Origin self, HlcTimestamp at) {
    Set<Integer> whole = wholeTables.get(departure.origin());
    for (int id : tableIds) {
      if (windows.hasAllRowsBefore(departure, id, self)) {
        whole.add(id);
      } else if (!departure.isPending() && !whole.contains(id)) {
        floors.raise(id, at);
      }
    }
  }
}
