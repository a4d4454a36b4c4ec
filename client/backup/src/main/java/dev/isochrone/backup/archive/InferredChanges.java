package dev.isochrone.backup.archive;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.backup.TableHistory;
import dev.isochrone.model.table.Dropped;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.wire.backup.Catalog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reconstructs how tables were created, altered and dropped between two <b>catalogs</b>, the copies
 * of the directory that a backup saves from time to time. A restore to a moment between them needs
 * to know that. Normally the directory records these changes. It has no record if it was below
 * format level 4, or has forgotten them. Pure; used once.
 *
 * <p>The class compares the tables at both ends of this gap. The catalogs give the times of drops
 * and loads. A new table is assumed to exist from the earliest possible time. If SQL has altered a
 * table, the time of that is unknown. The result then has a <b>doubt</b> for the table, which
 * excludes the gap from the table's restorable moments.
 */
final class InferredChanges {
  private final Directory previous;
  private final Catalog next;
  private final HlcTimestamp from;
  private final HlcTimestamp until;

  /**
   * The tables in use at the start of the gap, by id. {@code after} has those at its end, and
   * {@code dropped} those that were dropped within the gap and are kept.
   */
  private final Map<Integer, TableSpec> before;

  private final Map<Integer, TableSpec> after;
  private final Map<Integer, TableSpec> dropped = new HashMap<>();

  /** When each name became free, because its table was dropped or replaced within the gap. */
  private final Map<TableName, HlcTimestamp> freedNames = new HashMap<>();

  private final List<TableHistory.Change> changes = new ArrayList<>();
  private final List<SavedHistory.Doubt> doubts = new ArrayList<>();

  /**
   * Finds the gap. It begins after {@code unchangedUpTo}, when the previous catalog was last read,
   * and ends at the first recorded change, or else at the next catalog.
   */
  InferredChanges(
      Catalog previous,
      HlcTimestamp unchangedUpTo,
      Catalog next,
      List<TableHistory.Change> recorded) {
    this.previous = previous.directory();
    this.next = next;
    this.until = recorded.isEmpty() ? next.at().max(unchangedUpTo) : recorded.get(0).at();
    this.from = unchangedUpTo.next().min(until);
    this.before = new TreeMap<>(previous.directory().sqlTables().inUseById());
    this.after = new TreeMap<>(next.directory().sqlTables().inUseById());
    next.directory().tables().values().forEach(this::addIfDropped);
    // Undoes the recorded changes, which gives the tables at the end of the gap.
    for (TableHistory.Change change : Lists.reverse(recorded)) {
      change.undo(after);
      dropped.remove(change.tableId());
      change.before().ifPresent(this::addIfDropped);
    }
  }

  /**
   * Notes a table that was dropped within the gap: it is dropped, and the previous catalog does not
   * show this same drop.
   */
  private void addIfDropped(TableSpec table) {
    if (table.dropped().isPresent()
        && !previous.table(table.name()).flatMap(TableSpec::dropped).equals(table.dropped())) {
      dropped.put(table.id(), table);
    }
  }

  /**
   * Handles the tables in the order in which they went out of use, so that a name is known to be
   * free before its next table is handled.
   */
  SavedHistory toHistory() {
    Maps.toMap(Sets.union(TableHistory.changedIds(before, after), dropped.keySet()), this::endOf)
        .entrySet()
        .stream()
        .sorted(Map.Entry.comparingByValue())
        .forEachOrdered(end -> infer(end.getKey(), end.getValue()));
    changes.sort(Comparator.comparing(TableHistory.Change::at));
    return new SavedHistory(changes, doubts);
  }

  /**
   * Adds the change that created or altered a table, and the change that ended its use, if any.
   *
   * <p>A table is in doubt if SQL has altered it, or if it is new and took its name from a table
   * that gave the name up at an unknown time. The doubt lasts from the gap's start until the
   * table's use or the gap ends. The first change is dated as follows:
   *
   * <ul>
   *   <li>A table that existed before changes at the gap's start. In doubt, it keeps its old
   *       definition until the doubt ends.
   *   <li>A new table appears at the earliest possible time. In doubt, it appears at the gap's
   *       start.
   * </ul>
   *
   * @param end when the table went out of use; MAX if it is still in use
   */
  private void infer(int id, HlcTimestamp end) {
    Optional<TableSpec> first = Optional.ofNullable(before.get(id));
    // The table's last known definition: at the gap's end, or else at its drop, or else at the
    // gap's start.
    TableSpec last =
        Optional.ofNullable(after.getOrDefault(id, dropped.get(id)))
            .or(() -> first)
            .orElseThrow()
            .undropped();
    boolean isInDoubt = wasRedefined(last) || (first.isEmpty() && isTaken(last.name()));
    if (isInDoubt) {
      doubts.add(new SavedHistory.Doubt(id, from, end.min(until)));
    }
    if (first.isPresent()) {
      add(isInDoubt ? end : from, id, first);
    } else {
      add(isInDoubt ? from : startOf(last).min(end), id, first);
    }
    if (!after.containsKey(id)) {
      add(end, id, Optional.of(last));
      freedNames.put(last.name(), end);
    }
  }

  /** Adds a change. {@code replaced} is the table before the change; empty for a creation. */
  private void add(HlcTimestamp at, int id, Optional<TableSpec> replaced) {
    changes.add(new TableHistory.Change(next.version(), at.min(until), id, replaced));
  }

  /**
   * Whether SQL has altered a table since the previous catalog, which its schema version shows.
   *
   * <p>A load gives a table a new id, but keeps the schema version. So a table with a new id is
   * compared with its predecessors. After an undrop, the load may have replaced any of them, so the
   * lowest version counts. A table without predecessors began with version 1.
   */
  private boolean wasRedefined(TableSpec table) {
    int known =
        previous
            .table(table.id())
            .or(() ->
                previous.tables().values().stream()
                    .filter(old -> old.firstId() == table.firstId())
                    .min(Comparator.comparingInt(old -> old.versions().schema())))
            .map(old -> old.versions().schema())
            .orElse(1);
    return table.attributes().hasDefinition() && table.versions().schema() != known;
  }

  /**
   * Whether a table of the previous catalog had this name, and gave it up at an unknown time, by a
   * rename or an undrop.
   */
  private boolean isTaken(TableName name) {
    return previous.table(name).isPresent() && !freedNames.containsKey(name);
  }

  /**
   * The earliest time at which a new table can have existed: its name was free, and it was loaded.
   * For an index or sequence, {@code visibleName} is the name of its owner, which must have been
   * free too.
   */
  private HlcTimestamp startOf(TableSpec table) {
    return freedNames
        .getOrDefault(table.name(), from)
        .max(freedNames.getOrDefault(table.visibleName(), from))
        .max(table.load().loadedAt());
  }

  /** When a table was dropped or replaced by a load, or else the gap's end; MAX if it is in use. */
  private HlcTimestamp endOf(int id) {
    if (after.containsKey(id)) {
      return HlcTimestamp.MAX;
    }
    return Optional.ofNullable(dropped.get(id))
        .flatMap(TableSpec::dropped)
        .map(Dropped::at)
        .or(() -> Optional.ofNullable(before.get(id)).flatMap(this::replacedAt))
        .orElse(until)
        .max(from)
        .min(until);
  }

  /**
   * When a load replaced this table. All successors of a table share its first id. The table that
   * has this first id in the next catalog is a successor only if it was loaded later than the old
   * one.
   */
  private Optional<HlcTimestamp> replacedAt(TableSpec old) {
    return next.directory()
        .tableByFirstId(old.firstId())
        .map(successor -> successor.load().loadedAt())
        .filter(time -> time.isAfter(old.load().loadedAt()));
  }
}
