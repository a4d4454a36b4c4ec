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
 * The changes that lead back from the newest catalog of a backup to its floor. Pure.
 *
 * @param changes ascending by time
 */
public record SavedHistory(List<TableHistory.Change> changes, List<Doubt> doubts) {
  static final SavedHistory NONE = new SavedHistory(List.of(), List.of());

  /**
   * The name, definition or rows of a table are unknown in a span, which excludes {@code until}.
   */
  public record Doubt(int tableId, HlcTimestamp from, HlcTimestamp until) {}

  public SavedHistory {
    changes = List.copyOf(changes);
    doubts = List.copyOf(doubts);
  }

  /**
   * Adds what has happened between two catalogs.
   *
   * @param unchangedUpTo when the previous catalog was last read
   */
  SavedHistory plus(Catalog previous, HlcTimestamp unchangedUpTo, Catalog next) {
    List<TableHistory.Change> recorded = next.history().after(previous.version()).changes();
    SavedHistory inferred =
        new InferredChanges(previous, unchangedUpTo, next, recorded).toHistory();
    // A controller whose clock is far ahead must not delay all later changes.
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
