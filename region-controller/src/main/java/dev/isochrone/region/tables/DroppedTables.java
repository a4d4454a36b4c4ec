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
import dev.isochrone.region.directory.GlobalDraft;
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
    } else if (found
        .filter(table -> canBeKept(table) && !table.attributes().hasDefinition())
        .isEmpty()) {
      return changes.drop(drop.table(), drop.id());
    }
    TableSpec table = found.orElseThrow();
    GlobalDirectoryState room =
        all().count() < Dropped.TABLES_MAX ? state : withoutOldest().orElseThrow();
    return rename(
        room, table, table.with(table.load().with(Optional.empty())).droppedAt(drop.at()));
  }

  /**
   * The same version without tables that SQL drops. A table is kept with its indexes and sequences,
   * unless it has taken part in a foreign key, whose other side goes on changing.
   */
  GlobalDirectoryState dropTogether(List<TableSpec> dropped, HlcTimestamp now) {
    GlobalDirectoryState next = state;
    for (TableSpec table : dropped) {
      List<TableSpec> group =
          dropped.stream()
              .filter(
                  each -> each.equals(table) || each.attributes().links().isOwnedBy(table.name()))
              .toList();
      if (canBeKept(table)
          && !table.attributes().links().isInternal()
          && !hasForeignKey(table)
          && group.size() <= Dropped.TABLES_MAX) {
        next = new DroppedTables(next).keepTogether(group, now);
      }
    }
    return next.copy(
        draft -> {
          dropped.forEach(table -> draft.tables.remove(table.name()));
          draft.forgetDroppedTables();
        });
  }

  private boolean hasForeignKey(TableSpec table) {
    return !table.attributes().links().parents().isEmpty()
        || state
            .sqlTables()
            .inUse()
            .anyMatch(other -> other.attributes().links().parents().contains(table.name()));
  }

  /** A time of its own tells the group from that of a namesake. */
  private GlobalDirectoryState keepTogether(List<TableSpec> group, HlcTimestamp now) {
    if (all().count() + group.size() > Dropped.TABLES_MAX) {
      return new DroppedTables(withoutOldest().orElseThrow()).keepTogether(group, now);
    }
    HlcTimestamp at =
        all()
            .map(kept -> new HlcTimestamp(kept.dropped().orElseThrow().at().packed() + 1))
            .reduce(now, HlcTimestamp::max);
    return state.copy(next -> group.forEach(table -> rename(next, table, table.droppedAt(at))));
  }

  /** A kept table with the indexes and sequences of its drop, given any of them. */
  private List<TableSpec> group(TableSpec kept) {
    HlcTimestamp at = kept.dropped().orElseThrow().at();
    TableName owner = kept.undropped().visibleName();
    return all()
        .filter(
            other ->
                other.dropped().orElseThrow().at().equals(at)
                    && other.undropped().visibleName().equals(owner))
        .toList();
  }

  /** The next version, without a kept table and the others of its drop. */
  GlobalDirectoryState purge(TableSpec kept) {
    return without(kept::equals).change(next -> {});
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
    GlobalDirectoryState next = state;
    for (TableSpec table : group(kept.get())) {
      TableName former = table.undropped().name();
      CommandResult<GlobalDirectoryState> result =
          state.tables().containsKey(former)
              ? state.refused(
                  RefusalCode.INVALID_REQUEST,
                  "another table is called " + former + " now; drop that first")
              : rename(next, table, table.undropped());
      if (result.refusal().isPresent()) {
        return result;
      }
      next = result.state();
    }
    return CommandResult.done(next);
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
                  rename(next, table, renamed);
                  next.forgetDroppedTables();
                }));
  }

  private static void rename(GlobalDraft next, TableSpec table, TableSpec renamed) {
    next.tables.remove(table.name());
    next.tables.put(renamed.name(), renamed);
    next.homes = next.homes.renaming(table.name(), renamed.name());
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

  /** The same version without these kept tables and the others of their drops. */
  GlobalDirectoryState without(Predicate<TableSpec> isPurged) {
    return state.copy(
        next -> {
          all()
              .filter(isPurged)
              .flatMap(table -> group(table).stream())
              .forEach(table -> next.tables.remove(table.name()));
          next.forgetDroppedTables();
        });
  }

  private Stream<TableSpec> all() {
    return state.tables().values().stream().filter(table -> table.dropped().isPresent());
  }
}
