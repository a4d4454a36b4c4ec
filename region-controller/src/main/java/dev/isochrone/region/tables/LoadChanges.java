package dev.isochrone.region.tables;

import dev.isochrone.model.refusal.Checks;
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
import dev.isochrone.region.tables.LoadCommand.OldTable;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Applies a step of a load: a staged commit that only replaces tables. The load closes each old
 * table, and creates a <b>hidden table</b> that the client fills. A call can name any of the load's
 * tables, so each table stores the load's whole state ({@code Open}). Pure functions.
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
 *
 * <p>The directory remembers each table's begin and commit among its recent requests. So a repeated
 * commit succeeds, and a late begin does not start a load that has ended again.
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
      case ROLL_BACK -> change(open(), (next, open) -> ClosedTables.release(next.tables, open));
    };
  }

  boolean isCommitted() {
    return command.tables().stream().allMatch(table -> isRemembered("commit", table.name()));
  }

  /**
   * The load's state in each table of the command that it still keeps closed, in the command's
   * order.
   */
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
        .filter(open -> open.role() == LoadState.Role.LOAD && open.id().equals(command.load()));
  }

  /**
   * Like {@code open()}, but refused unless all tables are still closed, and none may lack rows.
   */
  Outcome<List<Open>> allOpen() {
    List<Open> all = open();
    return all.size() < command.tables().size()
            || all.stream().anyMatch(open -> mayLackRows(state, open))
        ? Outcome.refused(ENDED)
        : Outcome.done(all);
  }

  /**
   * Whether the hidden table may have lost acknowledged rows with a region. There are three signs
   * of that:
   *
   * <ul>
   *   <li>More regions have begun to depart than had when the load began.
   *   <li>The hidden table has a moved home whose epoch is after the load's last step. Only
   *       failovers and failbacks move the homes of a hidden table, so this also shows a failover
   *       that has ended.
   *   <li>A region that may hold the table has an open failover, at the home version of the load's
   *       last step or later.
   * </ul>
   */
  static boolean mayLackRows(GlobalDirectoryState state, Open open) {
    return state.departures().all().size() > open.departures()
        || state.homes().of(open.hiddenName()).values().stream()
            .anyMatch(moved -> moved.epoch() > open.homeVersion())
        || new ClosedTables(state)
            .failedHolders(ClosedTables.get(state.tables(), open.table()))
            .anyMatch(region -> state.homes().versions().isForced(region, open.homeVersion()));
  }

  private GlobalDirectoryState begin() throws RefusedException {
    GlobalDirectoryState next = state;
    for (OldTable old : command.tables()) {
      if (open(old).isEmpty()) {
        next = begin(next, findLoadable(old));
      }
    }
    // A repeated BEGIN finds all tables closed already, and changes nothing. Otherwise the home
    // version rises once, for all tables together.
    return next.version() == state.version() ? state : withNextHomeVersion(next);
  }

  /**
   * Returns a table that the load may close. The caller has found that the load does not keep it
   * closed now. So if its begin is remembered, the load has ended, and this is a late repetition.
   */
  private TableSpec findLoadable(OldTable old) throws RefusedException {
    TableSpec table = find(old).orElse(null);
    if (isRemembered("begin", old.name())) {
      throw ENDED.asException();
    } else if (table == null) {
      throw Refusal.of(
              RefusalCode.NO_SUCH_TABLE, "there is no table " + old.name() + " with id " + old.id())
          .asException();
    }
    ClosedTables closed = new ClosedTables(state);
    // The predicate says that the hidden table inherits none of the old table's moved homes.
    Checks.require(
        closed
            .checkClosable(table)
            .or(() -> checkDefinition(table))
            .or(() -> closed.checkSuccessor(table, successor(table), moved -> false)));
    return table;
  }

  /**
   * Checks that a load fits the table's definition. A load without {@code successors} comes from a
   * client, and may not replace a table that SQL defines. A load by SQL brings the new definitions.
   * Its {@code basis}, a digest of the definitions that it has planned with, must still be current.
   */
  private Optional<Refusal> checkDefinition(TableSpec old) {
    return command.successors().isEmpty()
        ? SqlTables.checkNoDefinition(old, "TRUNCATE and COPY")
        : DefinitionChanges.checkBasis(state, command.successors().get().basis())
            .or(() -> DefinitionChanges.checkTtlAndSubjects(state, successor(old)));
  }

  /**
   * The definition for the hidden table: the one that SQL has sent, or else that of the old table.
   */
  private TableSpec successor(TableSpec old) {
    return command.successors().stream()
        .flatMap(all -> all.tables().stream())
        .filter(table -> table.name().equals(old.name()))
        .findAny()
        .map(next -> ClosedTables.successor(old, next))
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
    return new ClosedTables(before)
        .add(List.of(ClosedTables.hide(successor(old), open)))
        .change(next -> remember(next, "begin", open));
  }

  private GlobalDirectoryState prepare() throws RefusedException {
    List<Open> all = allOpen().orThrow();
    return all.stream().allMatch(Open::isPrepared)
        ? state
        : withNextHomeVersion(
            change(
                all,
                (next, open) ->
                    ClosedTables.mark(next.tables, open.preparedAt(nextHomeVersion()))));
  }

  private GlobalDirectoryState commit() throws RefusedException {
    List<Open> all = allPrepared().orThrow();
    return new ClosedTables(state)
        .replace(all, command.loadedAt())
        .change(next -> all.forEach(open -> remember(next, "commit", open)));
  }

  Outcome<List<Open>> allPrepared() {
    return allOpen()
        .flatMap(all ->
            all.stream().allMatch(Open::isPrepared)
                ? Outcome.done(all)
                : Outcome.refused(
                    Refusal.of(RefusalCode.INVALID_REQUEST, "prepare the load before its commit")));
  }

  private GlobalDirectoryState change(List<Open> all, BiConsumer<GlobalDraft, Open> change) {
    return all.isEmpty()
        ? state
        : state.change(next -> {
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

  /**
   * Whether the directory remembers this step of this load for a table. The steps share the record
   * of recent requests that have created a table.
   */
  private boolean isRemembered(String step, TableName table) {
    return state.numbers().tableCreatedBy(request(step, table)).isPresent();
  }

  private String request(String step, TableName table) {
    return step + " " + table + " " + command.load();
  }

  private void remember(GlobalDraft next, String step, Open open) {
    next.numbers = next.numbers.remembering(request(step, open.table()), open.hiddenId());
  }
}
