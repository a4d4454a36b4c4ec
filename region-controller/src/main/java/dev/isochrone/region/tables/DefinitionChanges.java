package dev.isochrone.region.tables;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Delta;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.Dropped;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.access.SubjectCommand;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.GlobalDraft;
import dev.isochrone.region.directory.Overlaps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Applies a DDL statement to the global directory. It drops, changes, undrops and creates tables,
 * in this order. Pure functions.
 *
 * <p>The gateway plans a statement on a set of tables, and sends their digest as the <b>basis</b>.
 * If another statement has changed the tables meanwhile, the command is refused as outdated.
 *
 * <p>A change of a table with rows raises the home version. A partition that has frozen that
 * version refuses writes that an older directory has routed. A node with the newer directory
 * commits no transaction that used the former definition.
 *
 * <p>A table's <b>links</b> are the names of its owner, as an index has one, and of the parents to
 * which its foreign keys refer. They have nothing to do with the links between regions.
 */
final class DefinitionChanges {
  static final Refusal OUTDATED =
      Refusal.of(RefusalCode.CONDITION_FAILED, "another statement has changed tables meanwhile");

  private final GlobalDirectoryState state;
  private final DefinitionCommand command;
  private final Map<Integer, TableSpec> inUse;

  /**
   * Whether the format level lets one command sum up all statements of a transaction. Such a
   * command may give a name that it frees to another table.
   */
  private final boolean isTransaction;

  DefinitionChanges(GlobalDirectoryState state, DefinitionCommand command) {
    this.state = state;
    this.command = command;
    this.inUse = state.sqlTables().inUseById();
    this.isTransaction = FormatFeature.STAGED_COMMITS.isOn(state.formatLevel());
  }

  CommandResult<GlobalDirectoryState> apply() {
    // A repeated command changes nothing. Its request id is remembered below, like that of a
    // request that has created a table.
    if (state.numbers().tableCreatedBy(command.requestId()).isPresent()) {
      return CommandResult.done(state);
    }
    try {
      // The basis may also include the home version, if the statement relies on that.
      if (command.basis() != state.sqlTables().digestAt(state.homes().versions().current())) {
        Checks.require(checkBasis(state, command.basis()));
      }
      return CommandResult.done(
          define()
              .change(next ->
                  next.numbers =
                      next.numbers.remembering(command.requestId(), next.numbers.table() - 1)));
    } catch (RefusedException e) {
      return new CommandResult<>(state, Optional.of(e.refusal()));
    }
  }

  /** The same version with the command's tables, whatever its basis. */
  GlobalDirectoryState define() throws RefusedException {
    Checks.require(state.commits().checkDefinable());
    try {
      GlobalDirectoryState next = create(undrop(change(drop())));
      checkLinks(next);
      return state.validated(fence(next)).outcome().orThrow();
    } catch (IllegalArgumentException e) {
      throw invalid(String.valueOf(e.getMessage()));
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

  /**
   * Gives tables their new names and definitions. Tables name their owner and parents in their
   * links, so a rename also updates the links of other tables, and the moved homes. All changed
   * tables are removed before any is put back, so with {@code isTransaction} two tables can swap
   * their names. {@code names} maps the old name of each renamed table to its new one.
   */
  private GlobalDirectoryState change(GlobalDirectoryState before) throws RefusedException {
    Map<TableName, TableSpec> byOldName = new TreeMap<>();
    for (TableSpec wanted : changedInUse()) {
      TableSpec old = findChangeable(wanted.id());
      checkChange(before, old, wanted);
      byOldName.put(
          old.name(), old.redefined(wanted.name(), wanted.columns(), wanted.attributes()));
    }
    Map<TableName, TableName> names = new TreeMap<>();
    byOldName.forEach((name, table) -> names.put(name, table.name()));
    names.entrySet().removeIf(name -> name.getKey().equals(name.getValue()));
    return before.copy(next -> {
      byOldName.keySet().forEach(next.tables::remove);
      if (!names.isEmpty()) {
        SqlTables others = new SqlTables(next.tables.values());
        Stream.concat(
                others.inLoads().stream(),
                names.keySet().stream().flatMap(name -> others.linkedTo(name).stream()))
            .forEach(table -> next.tables.put(table.name(), relink(table, names)));
        next.homes = next.homes.renaming(names);
      }
      Map<TableName, TableName> vacated = withoutReused(names);
      byOldName.values().forEach(table -> put(next, relink(table, vacated)));
    });
  }

  /**
   * The renames to apply to the links of the command's own tables. It leaves out an old name that
   * the same command gives to another table, because in those links the name already means that
   * table.
   */
  private Map<TableName, TableName> withoutReused(Map<TableName, TableName> names) {
    Map<TableName, TableName> vacated = new TreeMap<>(names);
    if (isTransaction) {
      command.created().forEach(table -> vacated.remove(table.name()));
      command.changed().forEach(table -> vacated.remove(table.name()));
    }
    return vacated;
  }

  private List<TableSpec> changedInUse() {
    return command.changed().stream().filter(table -> findKept(table).isEmpty()).toList();
  }

  /**
   * Finds the dropped table with this id, if the directory still keeps it. A command undrops a
   * table by listing it among its changed tables.
   */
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

  private void checkChange(GlobalDirectoryState before, TableSpec old, TableSpec wanted)
      throws RefusedException {
    List<Column> columns = old.columns();
    if (!before.tables().containsKey(old.name())) {
      throw invalid(old.label() + " can't be both changed and dropped");
      // With `isTransaction`, this command may free the name by another rename. If it does not,
      // `put`
      // refuses the duplicate.
    } else if (!isTransaction
        && !wanted.name().equals(old.name())
        && before.tables().containsKey(wanted.name())) {
      throw invalid("table " + wanted.name() + " exists");
    } else if (!wanted.columns().stream().limit(columns.size()).toList().equals(columns)) {
      throw invalid("only a load can change or remove the declared columns of " + old.label());
    } else if (old.attributes().isTransactional() && !wanted.attributes().isTransactional()) {
      throw invalid(old.label() + " stays transactional");
    }
    Checks.require(wanted.checkCreatable());
  }

  private static void put(GlobalDraft next, TableSpec table) {
    if (next.tables.put(table.name(), table) != null) {
      throw new IllegalArgumentException("table " + table.name() + " exists");
    }
  }

  /**
   * The table with links that follow these renames. A dropped table stays as it is: it names its
   * owner as that was called at the drop.
   */
  private static TableSpec relink(TableSpec table, Map<TableName, TableName> names) {
    Links links = table.attributes().links();
    Links next = links.renaming(name -> names.getOrDefault(name, name));
    return next.equals(links) || table.dropped().isPresent()
        ? table
        : table.with(table.attributes().with(next));
  }

  private GlobalDirectoryState create(GlobalDirectoryState before) throws RefusedException {
    List<TableSpec> tables = new ArrayList<>();
    for (TableSpec table : command.created()) {
      // SQL may have reserved an id by which it already knows the new table, its "first id". 0
      // means none. The table's real id is the next number of the directory.
      int firstId = isTransaction ? table.load().firstId() : 0;
      tables.add(
          NewTables.first(
              before.numbers().table() + tables.size(),
              table.with(new LoadState(firstId, HlcTimestamp.MIN, Optional.empty()))));
    }
    return new NewTables(before).add(tables);
  }

  /**
   * Refuses a link to an owner or parent that does not exist. For changed tables and those that
   * they depend on, it also refuses a ttl or subject that is not allowed there, because these
   * remove rows without a transaction.
   *
   * <p>It looks at the tables that the command has created or changed ("touched"), and at those
   * that link to a table which it has changed or dropped. A link of an untouched table is refused
   * only if this command has taken its target away, and not if the target was missing before.
   */
  private void checkLinks(GlobalDirectoryState next) throws RefusedException {
    Delta<TableSpec> delta = Delta.between(inUse.values(), next.sqlTables().inUseById().values());
    List<TableSpec> concerned = new ArrayList<>(delta.added());
    delta.removed().forEach(table -> concerned.addAll(next.sqlTables().linkedTo(table.name())));
    for (TableSpec table : concerned) {
      Links links = table.attributes().links();
      boolean isTouched = !table.equals(state.tables().get(table.name()));
      for (TableName name : links.targets()) {
        TableSpec other = next.tables().get(name);
        if (other == null && (isTouched || state.tables().containsKey(name))) {
          throw invalid(table.label() + " needs the table " + name);
        } else if (other != null && isTouched && links.follows(name)) {
          Checks.require(checkTtlAndSubjects(next, other));
        }
      }
      if (isTouched) {
        Checks.require(checkTtlAndSubjects(next, table));
      }
    }
  }

  /** Refuses a table's ttl or subjects if its rows must not end that way, as in an index. */
  static Optional<Refusal> checkTtlAndSubjects(GlobalDirectoryState state, TableSpec table) {
    if (!table.attributes().ttl().isNone()) {
      return state
          .sqlTables()
          .checkRowsCanEnd(
              table, "a ttl", FormatFeature.EXPIRY_WITH_CONSTRAINTS.isOn(state.formatLevel()));
    }
    return state.subjects().covers(table)
        ? SubjectCommand.checkTable(state, table)
        : Optional.empty();
  }

  /**
   * Raises the home version if the command changes an existing table that can have rows. Creations,
   * drops and undrops alone don't raise it here.
   */
  private GlobalDirectoryState fence(GlobalDirectoryState changed) {
    boolean isFenced =
        changedInUse().stream()
            .anyMatch(table -> table.attributes().links().kind() != Links.Kind.NO_ROWS);
    return isFenced ? changed.copy(next -> next.homes = next.homes.withNextVersion()) : changed;
  }

  private TableSpec findChangeable(int id) throws RefusedException {
    TableSpec table = inUse.get(id);
    if (table == null) {
      throw invalid("no table has the id " + id);
    }
    Checks.require(
        table.checkChangeable().or(() -> Overlaps.Operation.DROP.checkRelocation(state, table)));
    return table;
  }

  static RefusedException invalid(String message) {
    return Refusal.of(RefusalCode.INVALID_REQUEST, message).asException();
  }
}
