package dev.isochrone.region.tables;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.Dropped;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.GlobalDraft;
import dev.isochrone.region.directory.IdCounters;
import dev.isochrone.region.directory.Overlaps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Applies a DDL statement (docs/adr/0092). Pure functions.
 *
 * <p>A change of a table with rows raises the home version. A partition that has frozen it refuses
 * what an older directory routed, and a node with the newer one commits no transaction that used
 * the former definition.
 */
record DefinitionChanges(GlobalDirectoryState state, DefinitionCommand command) {
  static final Refusal OUTDATED =
      Refusal.of(RefusalCode.CONDITION_FAILED, "another statement has changed tables meanwhile");

  CommandResult<GlobalDirectoryState> apply() {
    if (state.numbers().tableCreatedBy(command.requestId()).isPresent()) {
      return CommandResult.done(state);
    }
    try {
      require(checkBasis(state, command.basis()));
      GlobalDirectoryState next = create(undrop(change(drop())));
      checkLinks(next);
      return state.validated(finish(next));
    } catch (RefusedException e) {
      return new CommandResult<>(state, Optional.of(e.refusal()));
    } catch (IllegalArgumentException e) {
      return state.refused(RefusalCode.INVALID_REQUEST, String.valueOf(e.getMessage()));
    }
  }

  static Optional<Refusal> checkBasis(GlobalDirectoryState state, long basis) {
    return state.sqlTables().digest() == basis ? Optional.empty() : Optional.of(OUTDATED);
  }

  private GlobalDirectoryState drop() throws RefusedException {
    List<TableSpec> dropped = new ArrayList<>();
    for (int id : command.dropped()) {
      dropped.add(findChangeable(id));
    }
    return new DroppedTables(state).dropTogether(dropped, command.at());
  }

  private GlobalDirectoryState change(GlobalDirectoryState before) throws RefusedException {
    Map<TableName, TableSpec> byOldName = new TreeMap<>();
    for (TableSpec wanted : changedInUse()) {
      TableSpec old = findChangeable(wanted.id());
      checkChange(before, old, wanted);
      byOldName.put(
          old.name(), old.redefined(wanted.name(), wanted.columns(), wanted.attributes()));
    }
    return before.copy(
        next -> {
          byOldName.forEach((name, table) -> replace(next, name, table));
          next.tables.replaceAll((name, table) -> relink(table, byOldName));
        });
  }

  private List<TableSpec> changedInUse() {
    return command.changed().stream().filter(table -> findKept(table).isEmpty()).toList();
  }

  private Optional<TableSpec> findKept(TableSpec wanted) {
    return Optional.ofNullable(state.tables().get(Dropped.keptName(wanted.id())))
        .filter(table -> table.dropped().isPresent() && new DroppedTables(state).keepsAll());
  }

  private GlobalDirectoryState undrop(GlobalDirectoryState before) throws RefusedException {
    GlobalDirectoryState next = before;
    for (TableSpec wanted : command.changed()) {
      Optional<TableSpec> kept = findKept(wanted);
      if (kept.isPresent()) {
        requireFree(next, wanted.name());
        next = new DroppedTables(next).undropAs(kept.get(), wanted);
      }
    }
    return next;
  }

  private static void requireFree(GlobalDirectoryState state, TableName name)
      throws RefusedException {
    if (state.tables().containsKey(name)) {
      throw invalid("table " + name + " exists");
    }
  }

  private static void checkChange(GlobalDirectoryState before, TableSpec old, TableSpec wanted)
      throws RefusedException {
    List<Column> columns = old.columns();
    if (!before.tables().containsKey(old.name())) {
      throw invalid(old.name() + " can't be both changed and dropped");
    } else if (!wanted.name().equals(old.name()) && before.tables().containsKey(wanted.name())) {
      throw invalid("table " + wanted.name() + " exists");
    } else if (!wanted.columns().stream().limit(columns.size()).toList().equals(columns)) {
      throw invalid("only a load can change or remove the declared columns of " + old.name());
    } else if (old.attributes().isTransactional() && !wanted.attributes().isTransactional()) {
      throw invalid(old.name() + " stays transactional");
    }
    require(wanted.checkCreatable());
  }

  private static void replace(GlobalDraft next, TableName oldName, TableSpec table) {
    next.tables.remove(oldName);
    if (next.tables.put(table.name(), table) != null) {
      throw new IllegalArgumentException("two tables would be called " + table.name());
    }
    next.homes = next.homes.renaming(oldName, table.name());
  }

  /** Kept tables name their owner as it was at their drop. */
  private static TableSpec relink(TableSpec table, Map<TableName, TableSpec> byOldName) {
    Links links = table.attributes().links();
    Links next =
        links.renaming(name -> byOldName.containsKey(name) ? byOldName.get(name).name() : name);
    return next.equals(links) || table.dropped().isPresent()
        ? table
        : table.with(table.attributes().with(next));
  }

  private GlobalDirectoryState create(GlobalDirectoryState before) throws RefusedException {
    GlobalDirectoryState next = before;
    for (TableSpec table : command.created()) {
      requireFree(next, table.name());
      // Only the statement is remembered, or its tables would displace other requests.
      GlobalDirectoryState created =
          new TableChanges(next)
              .create(command.requestId(), table.with(LoadState.NONE))
              .outcome()
              .orThrow();
      next =
          created.copy(
              draft ->
                  draft.numbers =
                      new IdCounters(
                          state.numbers().origin(),
                          created.numbers().table(),
                          state.numbers().created()));
    }
    return next;
  }

  /** Refuses links that lead nowhere, and new ones to rows that vanish without a transaction. */
  private void checkLinks(GlobalDirectoryState next) throws RefusedException {
    for (TableSpec table : next.sqlTables().inUse().toList()) {
      Links links = table.attributes().links();
      boolean isTouched = !table.equals(state.tables().get(table.name()));
      for (TableName name :
          Stream.concat(links.owner().stream(), links.parents().stream()).toList()) {
        TableSpec other = next.tables().get(name);
        if (other == null && (isTouched || state.tables().containsKey(name))) {
          throw invalid(table.name() + " needs the table " + name);
        } else if (other != null && isTouched && links.follows(name)) {
          require(checkLinkable(next, other));
        }
      }
      if (isTouched) {
        require(checkLinkable(next, table));
      }
    }
  }

  /** Refuses a table that has links, although its rows expire or belong to subjects. */
  static Optional<Refusal> checkLinkable(GlobalDirectoryState state, TableSpec table) {
    if (!table.attributes().ttl().isNone()) {
      return state.sqlTables().checkUnlinked(table, "a ttl");
    }
    return state.subjects().covers(table)
        ? state.sqlTables().checkUnlinked(table, "a subject")
        : Optional.empty();
  }

  private GlobalDirectoryState finish(GlobalDirectoryState changed) {
    boolean isFenced =
        changedInUse().stream()
            .anyMatch(table -> table.attributes().links().kind() != Links.Kind.NO_ROWS);
    return changed.copy(
        next -> {
          next.version = state.version() + 1;
          next.numbers = next.numbers.remembering(command.requestId(), next.numbers.table() - 1);
          next.homes = isFenced ? next.homes.withNextVersion() : next.homes;
        });
  }

  private TableSpec findChangeable(int id) throws RefusedException {
    TableSpec table =
        state
            .sqlTables()
            .inUse()
            .filter(each -> each.id() == id)
            .findAny()
            .orElseThrow(() -> invalid("no table has the id " + id));
    require(
        table.checkChangeable().or(() -> Overlaps.Operation.DROP.checkRelocation(state, table)));
    return table;
  }

  private static void require(Optional<Refusal> refusal) throws RefusedException {
    if (refusal.isPresent()) {
      throw refusal.get().asException();
    }
  }

  private static RefusedException invalid(String message) {
    return Refusal.of(RefusalCode.INVALID_REQUEST, message).asException();
  }
}
