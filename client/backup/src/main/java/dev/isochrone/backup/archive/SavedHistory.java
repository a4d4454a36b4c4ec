package dev.isochrone.backup.archive;

import com.google.common.collect.Iterables;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.model.backup.TableHistory;
import dev.isochrone.wire.backup.Catalog;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * When the cluster's tables were created, altered and dropped during a backup. A backup saves the
 * tables' definitions only from time to time, as a <b>catalog</b>, but can be restored to the
 * moments in between. Pure.
 *
 * <p>Each change has the table as it was before. So undoing the changes, starting from the newest
 * catalog, gives the tables at any moment back to the backup's <b>floor</b>, the earliest moment
 * that it can restore.
 *
 * @param changes ascending by time
 */
public record SavedHistory(List<TableHistory.Change> changes, List<Doubt> doubts) {
  static final SavedHistory NONE = new SavedHistory(List.of(), List.of());

  /**
   * A span in which the name, definition or rows of a table are unknown, so that the table can't be
   * restored to it. The span excludes {@code until}.
   */
  public record Doubt(int tableId, HlcTimestamp from, HlcTimestamp until) {}

  public SavedHistory {
    changes = List.copyOf(changes);
    doubts = List.copyOf(doubts);
  }

  /**
   * Adds the changes between two catalogs: those that the directory has recorded, and before them
   * those that it has not recorded or has forgotten, which are inferred by comparing the catalogs.
   *
   * @param unchangedUpTo when the previous catalog was last read
   */
  SavedHistory plus(Catalog previous, HlcTimestamp unchangedUpTo, Catalog next) {
    List<TableHistory.Change> recorded = next.history().after(previous.version()).changes();
    SavedHistory inferred =
        new InferredChanges(previous, unchangedUpTo, next, recorded).toHistory();
    // The times come from different clocks, so each is raised to that of the change before it. They
    // are also capped, or a controller whose clock is far ahead would delay all later changes.
    HlcTimestamp latest =
        HlcTimestamp.endOf(next.at().millis() + HybridClock.OFFSET_MAX.toMillis());
    List<TableHistory.Change> all = new ArrayList<>(changes);
    for (TableHistory.Change change : Iterables.concat(inferred.changes, recorded)) {
      HlcTimestamp earliest = all.isEmpty() ? HlcTimestamp.MIN : all.get(all.size() - 1).at();
      all.add(
          new TableHistory.Change(
              change.version(),
              change.at().min(latest).max(earliest),
              change.tableId(),
              change.before()));
    }
    return new SavedHistory(all, Stream.concat(doubts.stream(), inferred.doubts.stream()).toList());
  }

  SavedHistory prunedTo(HlcTimestamp floor) {
    return new SavedHistory(
        changes.stream().filter(change -> change.at().isAfter(floor)).toList(),
        doubts.stream().filter(doubt -> doubt.until.isAfter(floor)).toList());
  }
}
