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
 * The changes between two catalogs that the directory has not recorded, because it was below format
 * level 4 or has forgotten them. The catalogs give the times of drops and loads. A new table is
 * assumed to exist from the earliest possible time. If SQL has changed a table, its definition in
 * between is in doubt. Pure; used once.
 */
final class InferredChanges {
  private final Directory previous;
  private final Catalog next;
  private final HlcTimestamp from;
  private final HlcTimestamp until;

  /** The tables in use at both ends, and those that were dropped in between and are kept. */
  private final Map<Integer, TableSpec> before;

  private final Map<Integer, TableSpec> after;
  private final Map<Integer, TableSpec> dropped = new HashMap<>();

  private final Map<TableName, HlcTimestamp> freedNames = new HashMap<>();
  private final List<TableHistory.Change> changes = new ArrayList<>();
  private final List<SavedHistory.Doubt> doubts = new ArrayList<>();

  /** Covers the time up to the first recorded change. */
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
    for (TableHistory.Change change : Lists.reverse(recorded)) {
      change.undo(after);
      dropped.remove(change.tableId());
      change.before().ifPresent(this::addIfDropped);
    }
  }

  private void addIfDropped(TableSpec table) {
    if (table.dropped().isPresent()
        && !previous.table(table.name()).flatMap(TableSpec::dropped).equals(table.dropped())) {
      dropped.put(table.id(), table);
    }
  }

  SavedHistory toHistory() {
    Maps.toMap(Sets.union(TableHistory.changedIds(before, after), dropped.keySet()), this::endOf)
        .entrySet()
        .stream()
        .sorted(Map.Entry.comparingByValue())
        .forEachOrdered(end -> infer(end.getKey(), end.getValue()));
    changes.sort(Comparator.comparing(TableHistory.Change::at));
    return new SavedHistory(changes, doubts);
  }

  private void infer(int id, HlcTimestamp end) {
    Optional<TableSpec> first = Optional.ofNullable(before.get(id));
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

  private void add(HlcTimestamp at, int id, Optional<TableSpec> replaced) {
    changes.add(new TableHistory.Change(next.version(), at.min(until), id, replaced));
  }

  /** A load keeps the schema version. After an undrop, it may have replaced any earlier table. */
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

  /** Whether a table had this name, and was renamed or undropped at an unknown time. */
  private boolean isTaken(TableName name) {
    return previous.table(name).isPresent() && !freedNames.containsKey(name);
  }

  private HlcTimestamp startOf(TableSpec table) {
    return freedNames
        .getOrDefault(table.name(), from)
        .max(freedNames.getOrDefault(table.visibleName(), from))
        .max(table.load().loadedAt());
  }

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

  private Optional<HlcTimestamp> replacedAt(TableSpec old) {
    return next.directory()
        .tableByFirstId(old.firstId())
        .map(successor -> successor.load().loadedAt())
        .filter(time -> time.isAfter(old.load().loadedAt()));
  }
}
