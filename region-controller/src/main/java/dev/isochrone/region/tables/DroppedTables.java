package dev.isochrone.region.tables;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.Dropped;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.Overlaps;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Keeps dropped tables for their window of history: docs/adr/0086. Pure functions. */
public record DroppedTables(GlobalDirectoryState state) {
  /** The command that drops a table: it keeps the table if that is possible and wanted. */
  public TableCommand drop(TableName name, int id, boolean isPurge, HlcTimestamp now) {
    return isPurge || !FormatFeature.KEPT_DROPS.isOn(state.formatLevel())
        ? new TableCommand.DropTable(name, id)
        : new TableCommand.KeepDropped(name, id, now);
  }

  /** The commands that purge the tables whose window has ended. None can hit a table in use. */
  public List<TableCommand.DropTable> expired(Instant now) {
    return all()
        .filter(
            table ->
                table.dropped().orElseThrow().keptUntil(table.attributes().history()).isBefore(now))
        .map(table -> new TableCommand.DropTable(table.name(), table.id()))
        .toList();
  }

  CommandResult<GlobalDirectoryState> keep(TableCommand.KeepDropped drop) {
    TableChanges changes = new TableChanges(state);
    Optional<TableSpec> found = changes.find(drop.table(), drop.id());
    if (find(drop.table(), drop.id()).isPresent()) {
      return CommandResult.done(state);
    } else if (found.filter(DroppedTables::canBeKept).isEmpty()) {
      return changes.drop(drop.table(), drop.id());
    }
    TableSpec table = found.orElseThrow();
    GlobalDirectoryState room =
        all().count() < Dropped.TABLES_MAX ? state : withoutOldest().orElseThrow();
    return rename(
        room, table, table.with(table.load().with(Optional.empty())).droppedAt(drop.at()));
  }

  private static boolean canBeKept(TableSpec table) {
    return table.attributes().hasHistory() && !table.isHidden() && table.dropped().isEmpty();
  }

  CommandResult<GlobalDirectoryState> undrop(TableName name, int id) {
    Optional<TableSpec> kept = find(name, id);
    TableSpec namesake = state.tables().get(name);
    if (namesake != null && namesake.id() == id) {
      return CommandResult.done(state);
    } else if (kept.isEmpty()) {
      return state.refused(
          RefusalCode.NO_SUCH_TABLE,
          "no dropped table " + name + " with id " + id + " is kept; restore it from a backup");
    }
    return namesake == null
        ? rename(state, kept.get(), kept.get().undropped())
        : state.refused(
            RefusalCode.INVALID_REQUEST,
            "another table is called " + name + " now; drop that first");
  }

  /** A relocation knows its table by name. */
  private CommandResult<GlobalDirectoryState> rename(
      GlobalDirectoryState from, TableSpec table, TableSpec renamed) {
    Optional<Refusal> overlap = Overlaps.Operation.DROP.checkRelocation(state, table);
    return overlap.isPresent()
        ? new CommandResult<>(state, overlap)
        : state.validated(
            from.change(
                next -> {
                  table.load().open().ifPresent(open -> LoadChanges.rollBack(next.tables, open));
                  next.tables.remove(table.name());
                  next.tables.put(renamed.name(), renamed);
                  next.homes = next.homes.renaming(table.name(), renamed.name());
                  next.forgetDroppedTables();
                }));
  }

  /** The kept table that had this name and id. */
  private Optional<TableSpec> find(TableName name, int id) {
    return Optional.ofNullable(state.tables().get(Dropped.keptName(id)))
        .filter(table -> table.dropped().isPresent() && table.undropped().name().equals(name));
  }

  /** The same version without the table that was dropped first; empty if none is kept. */
  Optional<GlobalDirectoryState> withoutOldest() {
    return all()
        .min(Comparator.comparing(table -> table.dropped().orElseThrow().at()))
        .map(oldest -> without(oldest::equals));
  }

  /** The same version without these kept tables. */
  GlobalDirectoryState without(Predicate<TableSpec> isPurged) {
    return state.copy(
        next -> {
          all().filter(isPurged).forEach(table -> next.tables.remove(table.name()));
          next.forgetDroppedTables();
        });
  }

  private Stream<TableSpec> all() {
    return state.tables().values().stream().filter(table -> table.dropped().isPresent());
  }
}
