package dev.isochrone.region.tables;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.Ancestry;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.FollowUsers;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.DirectoryLimits;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.IdCounters;
import dev.isochrone.region.directory.Overlaps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Applies commands that change tables and residency domains. Pure functions that return the next
 * state. Commands can arrive twice, so one whose effect is already there is done without a change.
 *
 * <p>A table <b>has a definition</b> if SQL has defined it. Most changes of such a table must come
 * as DDL, and are refused here. A dropped table may be <b>kept</b> for an undrop, until it is
 * <b>purged</b>. A <b>hidden</b> table holds rows that a load or staged commit has not published
 * yet.
 */
record TableChanges(GlobalDirectoryState state) {
  CommandResult<GlobalDirectoryState> apply(TableCommand command) {
    return switch (command) {
      case TableCommand.CreateTable create -> create(create.requestId(), create.definition());
      case TableCommand.AddColumn add ->
          alter(add.table(), add.id(), table -> addColumn(table, add.column()));
      case TableCommand.SetPlacement set ->
          alter(set.table(), set.id(), table -> setPlacement(table, set.placement()));
      case TableCommand.SetAttributes set -> setAttributes(set);
      case TableCommand.DropTable drop -> drop(drop.table(), drop.id());
      case TableCommand.KeepDropped drop -> new DroppedTables(state).keep(drop);
      case TableCommand.UndropTable undrop ->
          new DroppedTables(state).undrop(undrop.table(), undrop.id());
      case TableCommand.CreateDomain create -> createDomain(create.domain());
      default -> dropDomain(((TableCommand.DropDomain) command).domain());
    };
  }

  /**
   * Creates a table. The directory remembers recent requests, so a repeated one creates nothing. An
   * existing table of that name counts as success if it has the same definition.
   */
  CommandResult<GlobalDirectoryState> create(String request, TableSpec definition) {
    if (state.numbers().tableCreatedBy(request).isPresent()) {
      return CommandResult.done(state); // Even if the table was changed or dropped since.
    }
    TableSpec table = state.tables().get(definition.name());
    if (table != null) {
      return isSameDefinition(table, definition)
          ? CommandResult.done(state)
          : state.refused(
              RefusalCode.INVALID_REQUEST,
              "table " + definition.name() + " already exists with another definition");
    }
    int id = state.numbers().table();
    try {
      return CommandResult.done(
          new NewTables(state)
              .add(List.of(NewTables.first(id, definition)))
              .change(next -> next.numbers = next.numbers.remembering(request, id)));
    } catch (RefusedException e) {
      return new CommandResult<>(state, Optional.of(e.refusal()));
    }
  }

  private CommandResult<GlobalDirectoryState> alter(
      TableName name, int id, Function<TableSpec, CommandResult<GlobalDirectoryState>> change) {
    Optional<TableSpec> table = find(name, id);
    if (table.isEmpty()) {
      return noSuchTable(name, id);
    }
    Optional<Refusal> loading = table.get().checkChangeable();
    return loading.isPresent() ? new CommandResult<>(state, loading) : change.apply(table.get());
  }

  private CommandResult<GlobalDirectoryState> addColumn(TableSpec table, Column column) {
    if (table.columns().contains(column)) {
      return CommandResult.done(state);
    } else if (table.attributes().hasDefinition()) {
      return new CommandResult<>(state, SqlTables.checkNoDefinition(table, "ALTER TABLE"));
    } else if (table.columns().isEmpty()) {
      return state.refused(
          RefusalCode.INVALID_REQUEST,
          table.label() + " has no declared columns, and existing rows may not match a new one");
    } else if (NewTables.countNames(state.tables().values()) == DirectoryLimits.of(state).names()) {
      return tooMany(
          DirectoryLimits.of(state).names() + " columns and mapped values in all tables");
    }
    List<Column> columns = new ArrayList<>(table.columns());
    columns.add(column);
    try {
      return withTable(table.redefined(table.name(), columns, table.attributes()), state.numbers());

    } catch (IllegalArgumentException e) {
      return state.refused(RefusalCode.INVALID_REQUEST, String.valueOf(e.getMessage()));
    }
  }

  /**
   * Changes whether the rows follow their users, and refuses any other change of the placement. The
   * table may have rows as soon as it is known, and the directory can't prove that it has none: a
   * distant node may just have accepted a write.
   */
  private CommandResult<GlobalDirectoryState> setPlacement(
      TableSpec table, TableSpec.Placement placement) {
    if (table.placement().equals(placement)) {
      return CommandResult.done(state);
    }
    return table.placement().with(FollowUsers.OFF).equals(placement.with(FollowUsers.OFF))
        ? withTable(table.with(placement), state.numbers())
        : state.refused(
            RefusalCode.NOT_SUPPORTED,
            table.label()
                + " may hold rows; change its homes and copies with 'isochrone table relocate', or create a new table");
  }

  /**
   * Replaces a table's attributes. In a dropped table that is kept, only the ancestry can change,
   * the record of where its rows come from. {@code kept} is such a table, if the command changes
   * nothing else. Any other command takes the usual checks.
   */
  private CommandResult<GlobalDirectoryState> setAttributes(TableCommand.SetAttributes set) {
    Ancestry wanted = set.attributes().ancestry();
    Optional<TableSpec> kept =
        find(set.table(), set.id())
            .filter(table -> table.dropped().isPresent())
            .filter(table -> table.attributes().with(wanted).equals(set.attributes()));
    if (kept.isEmpty()) {
      return alter(set.table(), set.id(), table -> setAttributes(table, set.attributes()));
    }
    return kept.get().attributes().equals(set.attributes())
        ? CommandResult.done(state)
        : withTable(kept.get().with(set.attributes()), state.numbers());
  }

  private CommandResult<GlobalDirectoryState> setAttributes(
      TableSpec table, TableAttributes attributes) {
    if (table.attributes().equals(attributes)) {
      return CommandResult.done(state);
    } else if (table.attributes().isTransactional() && !attributes.isTransactional()) {
      return state.refused(
          RefusalCode.NOT_SUPPORTED,
          table.label() + " stays transactional, because transactions may be open on it");
    }
    try {
      TableSpec next =
          attributes.hasDefinition()
              ? table.redefined(table.name(), table.columns(), attributes)
              : table.with(attributes);
      Optional<Refusal> refusal =
          checkSameDefinition(table, attributes)
              .or(() -> DefinitionChanges.checkTtlAndSubjects(state, next));
      return refusal.isPresent()
          ? new CommandResult<>(state, refusal)
          : withTable(next, state.numbers());
    } catch (IllegalArgumentException e) {
      return state.refused(RefusalCode.INVALID_REQUEST, String.valueOf(e.getMessage()));
    }
  }

  /**
   * Refuses to change the SQL definition, the links or the survival of a table that has a
   * definition, because only DDL fences such a change. A table without a definition may get one: a
   * restore sets definitions once the tables have their rows.
   */
  private static Optional<Refusal> checkSameDefinition(TableSpec table, TableAttributes next) {
    TableAttributes old = table.attributes();
    return old.definition().equals(next.definition())
            && old.links().equals(next.links())
            && old.survivesRegion() == next.survivesRegion()
        ? Optional.empty()
        : SqlTables.checkNoDefinition(table, "ALTER TABLE");
  }

  /**
   * Drops a table for good. There are four cases:
   *
   * <ul>
   *   <li>A table in a staged commit is refused, unless it is a patch whose rows were lost without
   *       an heir: dropping that lets its commit end.
   *   <li>A table that SQL defines, unless it is hidden, is refused while it is in use, and is
   *       purged if SQL has dropped it.
   *   <li>Any other table is removed, with what is kept of its earlier states. If it takes part in
   *       a load, the load's hidden table goes too, and its closed table opens again.
   *   <li>If the table is gone but its id has existed, the drop counts as a repetition.
   * </ul>
   */
  CommandResult<GlobalDirectoryState> drop(TableName name, int id) {
    Optional<TableSpec> table = find(name, id);
    if (table.filter(ClosedTables::isStaged).isPresent()) {
      return CommitChanges.drop(state, table.get());
    } else if (table.isPresent()
        && table.get().attributes().hasDefinition()
        && !table.get().isHidden()) {
      return table.get().dropped().isPresent()
          ? CommandResult.done(new DroppedTables(state).purge(table.get()))
          : new CommandResult<>(state, refuseDropOutsideSql(table.get()));
    } else if (table.isPresent()) {
      return new TableChanges(
              new DroppedTables(state)
                  .withoutPastOf(table.stream().filter(each -> !each.isHidden()).toList()))
          .withTables(
              tables -> {
                table.get().load().open().ifPresent(open -> ClosedTables.release(tables, open));
                tables.remove(name);
              },
              state.numbers());
    }
    boolean existed = id >= 1 && id < state.numbers().table();
    return existed ? CommandResult.done(state) : noSuchTable(name, id);
  }

  private static Optional<Refusal> refuseDropOutsideSql(TableSpec table) {
    return SqlTables.checkNoDefinition(
        table,
        table.attributes().hasHistory()
            ? "DROP in SQL. To free its space at once, then run 'isochrone table drop %s --purge --id %s'"
                .formatted(table.name(), table.id())
            : "DROP in SQL");
  }

  private CommandResult<GlobalDirectoryState> withTable(TableSpec table, IdCounters idCounters) {
    return withTables(tables -> tables.put(table.name(), table), idCounters);
  }

  /**
   * The table with this name, if it has or has had this id. A load gives a table a new id, and a
   * caller may still have the former one.
   */
  Optional<TableSpec> find(TableName name, int id) {
    return Optional.ofNullable(state.tables().get(name))
        .filter(table -> table.hasHadId(id) && !belongsToAnother(id, table));
  }

  /**
   * Whether an id is that of an unrelated table. A table remembers only its first and its present
   * id, and {@code hasHadId} accepts all ids between the two. That can include the id of a former
   * table of the same name, if the first id was reserved before that table got its id.
   *
   * <p>For example, a table has the first id 5 and the present id 9, and a dropped table of that
   * name is kept with the id 7. A late command for table 7 must not change table 9. The two are
   * told apart by their first ids.
   */
  private boolean belongsToAnother(int id, TableSpec table) {
    TableSpec other = state.sqlTables().byId().get(id);
    return FormatFeature.STAGED_COMMITS.isOn(state.formatLevel())
        && other != null
        && other.firstId() != table.firstId();
  }

  private CommandResult<GlobalDirectoryState> noSuchTable(TableName name, int id) {
    return state.refused(RefusalCode.NO_SUCH_TABLE, "there is no table " + name + " with id " + id);
  }

  private CommandResult<GlobalDirectoryState> tooMany(String bound) {
    return state.refused(RefusalCode.TOO_LARGE, "a cluster has at most " + bound);
  }

  private static boolean isSameDefinition(TableSpec table, TableSpec definition) {
    return Objects.equals(table.key(), definition.key())
        && table.partitionKeyColumns() == definition.partitionKeyColumns()
        && table.columns().equals(definition.columns())
        && table.placement().equals(definition.placement())
        && table.attributes().equals(definition.attributes());
  }

  private CommandResult<GlobalDirectoryState> withTables(
      Consumer<Map<TableName, TableSpec>> change, IdCounters idCounters) {
    return state.validated(
        state.change(next -> {
          change.accept(next.tables);
          next.numbers = idCounters;
          next.forgetDroppedTables();
        }));
  }

  private CommandResult<GlobalDirectoryState> createDomain(ResidencyDomain domain) {
    ResidencyDomain residencyDomain = state.domains().get(domain.name());
    if (residencyDomain != null) {
      return residencyDomain.equals(domain)
          ? CommandResult.done(state)
          : state.refused(
              RefusalCode.INVALID_REQUEST,
              "domain "
                  + domain.name()
                  + " already exists with the regions "
                  + residencyDomain.regions());
    }
    Optional<Refusal> overlap = Overlaps.Operation.CREATE.check(state);
    if (overlap.isPresent()) {
      return new CommandResult<>(state, overlap);
    } else if (state.domains().size() == GlobalDirectoryState.DOMAINS_MAX) {
      return tooMany(GlobalDirectoryState.DOMAINS_MAX + " residency domains");
    }
    return state.validated(state.change(next -> next.domains.put(domain.name(), domain)));
  }

  /**
   * Drops a domain, and purges the dropped tables that are kept in it. It is refused, and purges
   * nothing, if any other table is bound to the domain.
   */
  private CommandResult<GlobalDirectoryState> dropDomain(DomainName name) {
    Predicate<TableSpec> isBound = table -> table.placement().domains().contains(name);
    GlobalDirectoryState purged = new DroppedTables(state).without(isBound);
    Optional<TableSpec> bound = purged.tables().values().stream().filter(isBound).findFirst();
    if (bound.isPresent()) {
      return state.refused(
          RefusalCode.INVALID_REQUEST,
          "table "
              + bound.get().label()
              + " is bound to domain "
              + name
              + "; drop the table first");
    }
    return state.domains().containsKey(name)
        ? state.validated(purged.change(next -> next.domains.remove(name)))
        : CommandResult.done(state);
  }
}
