package dev.isochrone.region.tables;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.LoadState.Open;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.GlobalDraft;
import dev.isochrone.region.directory.HomeScopes;
import dev.isochrone.region.directory.Overlaps;
import dev.isochrone.region.tables.LoadCommand.OldTable;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Applies a step of a load (docs/adr/0078). Pure functions.
 *
 * <pre>
 *   after      old table               hidden table
 *   BEGIN      no writes               takes writes
 *   PREPARE    no writes, no strong reads of either
 *   COMMIT     dropped, and kept       has the old table's name
 *   ROLL_BACK  as before               dropped
 * </pre>
 *
 * <p>BEGIN and PREPARE raise the home version. A partition that has frozen this version refuses
 * what an older directory routed, so it obeys the step.
 */
record LoadChanges(GlobalDirectoryState state, LoadCommand command) {
  static final Refusal ENDED =
      Refusal.of(
          RefusalCode.TRANSACTION_ENDED,
          "the load was rolled back: by its caller, after a minute of silence, by the drop of a table, or by the failover or removal of a region. Begin a new one");

  CommandResult<GlobalDirectoryState> apply() {
    try {
      return CommandResult.done(isCommitted() ? state : next());
    } catch (RefusedException e) {
      return new CommandResult<>(state, Optional.of(e.refusal()));
    }
  }

  private GlobalDirectoryState next() throws RefusedException {
    return switch (command.step()) {
      case BEGIN -> begin();
      case PREPARE -> prepare();
      case COMMIT -> commit();
      case ROLL_BACK -> change(open(), (next, open) -> rollBack(next.tables, open));
    };
  }

  boolean isCommitted() {
    return command.tables().stream().allMatch(table -> isRemembered("commit", table.name()));
  }

  /** The loads of those tables of the command that are still closed by it, in their order. */
  List<Open> open() {
    return command.tables().stream().flatMap(table -> open(table).stream()).toList();
  }

  private Optional<TableSpec> find(OldTable old) {
    return new TableChanges(state).find(old.name(), old.id());
  }

  private Optional<Open> open(OldTable old) {
    return find(old)
        .filter(table -> !table.isHidden())
        .flatMap(table -> table.load().open())
        .filter(open -> open.id().equals(command.load()));
  }

  /** The same if all tables can still commit. */
  Outcome<List<Open>> allOpen() {
    List<Open> all = open();
    return all.size() < command.tables().size()
            || all.stream().anyMatch(open -> mayLackRows(state, open))
        ? Outcome.refused(ENDED)
        : Outcome.done(all);
  }

  /**
   * Whether the hidden table may have lost acknowledged rows with a region. Only failovers and
   * failbacks move its homes, and the epochs show that even after their end.
   */
  static boolean mayLackRows(GlobalDirectoryState state, Open open) {
    return state.departures().all().size() > open.departures()
        || state.homes().of(open.hiddenName()).values().stream()
            .anyMatch(moved -> moved.epoch() > open.homeVersion())
        || failedHolders(state, get(state.tables(), open.table()))
            .anyMatch(region -> state.homes().versions().isForced(region, open.homeVersion()));
  }

  private static Stream<Region> failedHolders(GlobalDirectoryState state, TableSpec table) {
    return state.homes().versions().failovers().keySet().stream()
        .filter(region -> state.directory().mayHold(table, region));
  }

  /**
   * A load can do without a failed-over region once heirs serve all its rows. The old table must
   * have history, because only then is it kept, and records the region's late writes.
   */
  private Optional<Refusal> checkFailovers(TableSpec table) {
    return failedHolders(state, table)
        .filter(
            failed ->
                !FormatFeature.NEW_TABLES_INHERIT.isOn(state.formatLevel())
                    || !(table.attributes().hasHistory() || table.attributes().links().isInternal())
                    || state.homes().versions().openCut(failed).isPresent()
                    || !new HomeScopes(state).homedIn(table, failed).isEmpty())
        .findFirst()
        .flatMap(failed -> Overlaps.Operation.LOAD.check(Overlaps.Activity.FAILOVER, failed));
  }

  private GlobalDirectoryState begin() throws RefusedException {
    GlobalDirectoryState next = state;
    for (OldTable old : command.tables()) {
      if (open(old).isEmpty()) {
        next = begin(next, findLoadable(old));
      }
    }
    return next.version() == state.version() ? state : withNextHomeVersion(next);
  }

  private TableSpec findLoadable(OldTable old) throws RefusedException {
    TableSpec table = find(old).orElse(null);
    if (isRemembered("begin", old.name())) {
      throw ENDED.asException();
    } else if (table == null) {
      throw Refusal.of(
              RefusalCode.NO_SUCH_TABLE, "there is no table " + old.name() + " with id " + old.id())
          .asException();
    } else if (!table.placement().locality().isHomed()) {
      throw Refusal.of(
              RefusalCode.NOT_SUPPORTED,
              table.name()
                  + " is multi-master, so no load can close it to writes; drop it and create it again")
          .asException();
    }
    Optional<Refusal> refusal =
        table
            .checkChangeable()
            .or(() -> checkSuccessor(table))
            .or(() -> Overlaps.Operation.LOAD.check(state))
            .or(() -> Overlaps.Operation.LOAD.checkRelocation(state, table))
            .or(() -> checkRuleSuffices(table))
            .or(() -> checkFailovers(table));
    if (refusal.isPresent()) {
      throw refusal.get().asException();
    }
    return table;
  }

  /**
   * A load ends all moves. That must not take rows back over a border, or leave them without a
   * home.
   */
  private Optional<Refusal> checkRuleSuffices(TableSpec table) {
    return state.homes().of(table.name()).values().stream()
        .filter(
            moved -> table.isRelocated() && new HomeScopes(state).mayBeOutsideRule(table, moved))
        .findFirst()
        .map(
            moved ->
                Refusal.of(
                    RefusalCode.NOT_SUPPORTED,
                    "a load would give the rows of %s (%s) the home of its rule again, which is not in their domain; drop the table and create it again"
                        .formatted(table.name(), moved.scope())));
  }

  /** Subjects find their rows by key, and their keys are in the regions of the table. */
  private Optional<Refusal> checkSuccessor(TableSpec old) {
    if (command.successors().isEmpty()) {
      return SqlTables.checkNoDefinition(old, "TRUNCATE and COPY");
    }
    TableSpec next = successor(old);
    if (state.subjects().covers(old)
        && !(next.key().equals(old.key()) && next.placement().equals(old.placement()))) {
      return Optional.of(
          Refusal.of(
              RefusalCode.NOT_SUPPORTED,
              old.name() + " has subjects, so it keeps its key and its placement"));
    }
    return DefinitionChanges.checkBasis(state, command.successors().get().basis())
        .or(() -> DefinitionChanges.checkLinkable(state, next));
  }

  private TableSpec successor(TableSpec old) {
    return command.successors().stream()
        .flatMap(all -> all.tables().stream())
        .filter(table -> table.name().equals(old.name()))
        .findAny()
        .map(
            next ->
                new TableSpec(
                    old.id(),
                    old.name(),
                    next.key(),
                    next.partitionKeyColumns(),
                    next.columns(),
                    next.placement(),
                    old.versions(),
                    next.attributes(),
                    old.load(),
                    old.dropped()))
        .orElse(old);
  }

  private GlobalDirectoryState begin(GlobalDirectoryState before, TableSpec old)
      throws RefusedException {
    int id = before.numbers().table();
    int departures = state.departures().all().size();
    Open open =
        new Open(
            command.load(), old.name(), id, nextHomeVersion(), departures, /* isPrepared= */ false);
    if (before.tables().containsKey(open.hiddenName())) {
      throw Refusal.of(
              RefusalCode.INVALID_REQUEST,
              "the load needs the name "
                  + open.hiddenName()
                  + "; drop that table, or create any other one first")
          .asException();
    }
    LoadState load = new LoadState(old.firstId(), HlcTimestamp.MIN, Optional.of(open));
    TableSpec hidden = successor(old).as(id, open.hiddenName(), load);
    return new TableChanges(before)
        .create(request("begin", old.name()), hidden)
        .outcome()
        .orThrow()
        .copy(
            next -> {
              next.tables.put(hidden.name(), hidden);
              setOpen(next.tables, old.name(), Optional.of(open));
              next.departures = next.departures.withHeirsOf(old.id(), id);
            });
  }

  private GlobalDirectoryState prepare() throws RefusedException {
    List<Open> all = allOpen().orThrow();
    return all.stream().allMatch(Open::isPrepared)
        ? state
        : withNextHomeVersion(
            change(
                all,
                (next, open) -> {
                  Optional<Open> prepared = Optional.of(open.preparedAt(nextHomeVersion()));
                  setOpen(next.tables, open.table(), prepared);
                  setOpen(next.tables, open.hiddenName(), prepared);
                }));
  }

  private GlobalDirectoryState commit() throws RefusedException {
    List<Open> all = allPrepared().orThrow();
    List<TableSpec> old = all.stream().map(open -> get(state.tables(), open.table())).toList();
    DroppedTables drops = new DroppedTables(state);
    return (drops.keepsAll() ? drops.keepAll(old, command.loadedAt()) : state)
        .change(
            next -> {
              all.forEach(open -> replace(next, open));
              next.forgetDroppedTables();
            });
  }

  Outcome<List<Open>> allPrepared() {
    return allOpen()
        .flatMap(
            all ->
                all.stream().allMatch(Open::isPrepared)
                    ? Outcome.done(all)
                    : Outcome.refused(
                        Refusal.of(
                            RefusalCode.INVALID_REQUEST, "prepare the load before its commit")));
  }

  private void replace(GlobalDraft next, Open open) {
    TableSpec old = get(state.tables(), open.table());
    TableSpec hidden = get(next.tables, open.hiddenName());
    // The moved homes go with the old table, because their tokens depend on its id.
    next.tables.remove(old.name());
    next.homes = next.homes.retaining(next.tables.keySet()).renaming(hidden.name(), old.name());
    next.tables.remove(hidden.name());
    LoadState loaded = new LoadState(old.firstId(), command.loadedAt(), Optional.empty());
    next.tables.put(old.name(), hidden.as(hidden.id(), old.name(), loaded));
    next.numbers = next.numbers.remembering(request("commit", old.name()), hidden.id());
  }

  static void rollBack(SortedMap<TableName, TableSpec> tables, Open open) {
    tables.remove(open.hiddenName());
    setOpen(tables, open.table(), Optional.empty());
  }

  private GlobalDirectoryState change(List<Open> all, BiConsumer<GlobalDraft, Open> change) {
    return all.isEmpty()
        ? state
        : state.change(
            next -> {
              all.forEach(open -> change.accept(next, open));
              next.forgetDroppedTables();
            });
  }

  private int nextHomeVersion() {
    return state.homes().versions().next().current();
  }

  private static GlobalDirectoryState withNextHomeVersion(GlobalDirectoryState changed) {
    return changed.copy(next -> next.homes = next.homes.withNextVersion());
  }

  private boolean isRemembered(String step, TableName table) {
    return state.numbers().tableCreatedBy(request(step, table)).isPresent();
  }

  private String request(String step, TableName table) {
    return step + " " + table + " " + command.load();
  }

  private static void setOpen(
      SortedMap<TableName, TableSpec> tables, TableName name, Optional<Open> open) {
    TableSpec table = get(tables, name);
    tables.put(name, table.with(table.load().with(open)));
  }

  /** An old table and its hidden table exist as long as their load is open. */
  static TableSpec get(SortedMap<TableName, TableSpec> tables, TableName name) {
    return Objects.requireNonNull(tables.get(name));
  }
}
