package dev.isochrone.region.tables;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.home.MovedScope;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.LoadState.Open;
import dev.isochrone.model.table.LoadState.Role;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.HomeScopes;
import dev.isochrone.region.directory.Overlaps;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Closes, replaces and opens tables, for loads and staged commits alike. Both close a table to
 * other writers, write their rows into a <b>hidden table</b> that no reader sees, and publish these
 * rows in one change of the directory. Pure functions.
 *
 * <p>A <b>part</b> ({@code Open}) is the share of one table in a load or commit. The closed table
 * and its hidden table store the same part. Its role says what the hidden table is: a replacement,
 * a patch, or a new table. With the role {@code CLOSED}, there is no hidden table.
 *
 * <p>"The same version" means that a method does not raise the directory's version; its caller
 * does.
 */
record ClosedTables(GlobalDirectoryState state) {

  /** Whether the table is closed or hidden by a staged commit. */
  static boolean isStaged(TableSpec table) {
    return table.role().filter(role -> role != Role.LOAD).isPresent();
  }

  static boolean belongsTo(String commit, TableSpec table) {
    return isStaged(table) && table.load().open().orElseThrow().id().equals(commit);
  }

  /** The parts of a staged commit. A table and its hidden table are one part. */
  static List<Open> parts(Map<TableName, TableSpec> tables, String commit) {
    return new SqlTables(tables.values())
        .inLoads().stream()
            .filter(table -> belongsTo(commit, table))
            .map(table -> table.load().open().orElseThrow())
            .distinct()
            .toList();
  }

  /** The names of the one or two tables of a part. */
  static List<TableName> names(Open part) {
    return switch (part.role()) {
      case CLOSED -> List.of(part.table());
      case NEW -> List.of(part.hiddenName());
      case LOAD, REPLACEMENT, PATCH -> List.of(part.table(), part.hiddenName());
    };
  }

  List<TableSpec> tablesOf(List<Open> parts) {
    return parts.stream()
        .flatMap(part -> names(part).stream())
        .map(name -> get(state.tables(), name))
        .toList();
  }

  Optional<Refusal> checkClosable(TableSpec table) {
    if (!table.placement().locality().isHomed()) {
      return Optional.of(
          Refusal.of(
              RefusalCode.NOT_SUPPORTED,
              table.label()
                  + " is multi-master, so no load can close it to writes; drop it and create it again"));
    }
    return table
        .checkChangeable()
        .or(() -> Overlaps.Operation.LOAD.check(state))
        .or(() -> Overlaps.Operation.LOAD.checkRelocation(state, table))
        .or(() -> checkFailovers(table));
  }

  /** The failed-over regions that may store rows of the table. */
  Stream<Region> failedHolders(TableSpec table) {
    return state.homes().versions().failovers().keySet().stream()
        .filter(region -> state.directory().mayHold(table, region));
  }

  /**
   * Refuses to close a table while a region that may store its rows is failed over, unless the load
   * can do without that region. That takes all of the following:
   *
   * <ul>
   *   <li>The format level has {@code NEW_TABLES_INHERIT}.
   *   <li>The old table has history or is internal, like an index. Only a table with history is
   *       kept, and can then record the region's late writes.
   *   <li>The failover's cut has ended.
   *   <li>The failed region is no longer the home of any of the table's rows: heirs serve them all.
   * </ul>
   */
  private Optional<Refusal> checkFailovers(TableSpec table) {
    return failedHolders(table)
        .filter(failed ->
            !FormatFeature.NEW_TABLES_INHERIT.isOn(state.formatLevel())
                || !(table.attributes().hasHistory() || table.attributes().links().isInternal())
                || state.homes().versions().openCut(failed).isPresent()
                || !new HomeScopes(state).homedIn(table, failed).isEmpty())
        .findFirst()
        .flatMap(failed -> Overlaps.Operation.LOAD.check(Overlaps.Activity.FAILOVER, failed));
  }

  /** Whether a failover has found no heir for some of the table's rows. */
  boolean isStranded(TableSpec table) {
    return state.homes().versions().failovers().keySet().stream()
        .anyMatch(failed -> !new HomeScopes(state).homedIn(table, failed).isEmpty());
  }

  /**
   * Whether this is the hidden table of a patch with rows for which a failover has found no heir.
   */
  boolean isLostPatch(TableSpec table) {
    return table.isHidden() && table.role().orElseThrow() == Role.PATCH && isStranded(table);
  }

  /**
   * Refuses a replacement that would break a table's subjects or residency. Subjects find their
   * rows by key, and their encryption keys are in the regions of the table, so key and placement
   * must stay.
   *
   * @param isInherited the moved homes that the replacement takes over
   */
  Optional<Refusal> checkSuccessor(
      TableSpec old, TableSpec next, Predicate<MovedScope> isInherited) {
    if (state.subjects().covers(old)
        && !(next.key().equals(old.key()) && next.placement().equals(old.placement()))) {
      return Optional.of(
          Refusal.of(
              RefusalCode.NOT_SUPPORTED,
              old.label() + " has subjects, so it keeps its key and its placement"));
    }
    return checkRuleSuffices(old, isInherited);
  }

  /**
   * Refuses a replacement that could take rows out of their residency domain. A <b>moved home</b>
   * is an entry of the directory that gives some rows another home than the table's rule does. A
   * replacement loses the moved homes that it does not inherit, so the rule places these rows
   * again.
   *
   * <p>Only a table that has ever been relocated is checked. It is refused if, for one of the lost
   * entries, the rule may name a region that must not store the rows of their present home.
   */
  private Optional<Refusal> checkRuleSuffices(TableSpec table, Predicate<MovedScope> isInherited) {
    return state.homes().of(table.name()).values().stream()
        .filter(isInherited.negate())
        .filter(
            moved -> table.isRelocated() && new HomeScopes(state).mayBeOutsideRule(table, moved))
        .findFirst()
        .map(moved ->
            Refusal.of(
                RefusalCode.NOT_SUPPORTED,
                "a load would give the rows of %s (%s) the home of its rule again, which is not in their domain; drop the table and create it again"
                    .formatted(table.label(), moved.scope())));
  }

  /** Whether a replacement binds a table to residency domains that had none. */
  static boolean getsResidency(TableSpec old, TableSpec next) {
    return old.placement().domains().isEmpty() && !next.placement().domains().isEmpty();
  }

  /** The old table with the key, columns, placement and attributes of another one. */
  static TableSpec successor(TableSpec old, TableSpec next) {
    return new TableSpec(
        old.id(),
        old.name(),
        next.key(),
        next.partitionKeyColumns(),
        next.columns(),
        next.placement(),
        old.versions(),
        next.attributes(),
        old.load(),
        old.dropped());
  }

  /**
   * The hidden table of a part. It has a new id, but keeps the first id of its definition: the id
   * that stays the same when a table is replaced. A new table replaces none, so it keeps only a
   * first id that SQL has reserved for it. Without one, the field is 0, which stands for the
   * table's own id.
   */
  static TableSpec hide(TableSpec definition, Open part) {
    int firstId = part.role() == Role.NEW ? definition.load().firstId() : definition.firstId();
    return definition.as(
        part.hiddenId(),
        part.hiddenName(),
        new LoadState(firstId, HlcTimestamp.MIN, Optional.of(part)));
  }

  /**
   * The same version with these hidden tables, which have the next ids. It closes their tables. A
   * hidden table also gets the heirs that departing regions have for its closed table, and a
   * replacement or patch inherits that table's moved homes.
   */
  GlobalDirectoryState add(List<TableSpec> hidden) throws RefusedException {
    List<MovedScope> moves = hidden.stream().flatMap(table -> movesOf(table).stream()).toList();
    return new NewTables(state)
        .add(hidden)
        .copy(next -> {
          next.homes = moves.isEmpty() ? next.homes : next.homes.with(moves);
          for (TableSpec table : hidden) {
            Open part = table.load().open().orElseThrow();
            if (part.role() != Role.NEW) {
              mark(next.tables, part);
              next.departures =
                  next.departures.withHeirsOf(get(next.tables, part.table()).id(), table.id());
            }
          }
        });
  }

  private List<MovedScope> movesOf(TableSpec hidden) {
    Open part = hidden.load().open().orElseThrow();
    return (part.role() == Role.REPLACEMENT || part.role() == Role.PATCH)
        ? new InheritedMoves(state, get(state.tables(), part.table()), hidden).all()
        : List.of();
  }

  /**
   * The same version, in which the hidden tables have taken the names of the tables that they
   * replace. The replaced tables are kept like dropped ones, if the format level and their history
   * allow it. The moved homes are listed by table name, so those of each hidden table are renamed
   * with it.
   */
  GlobalDirectoryState replace(List<Open> parts, HlcTimestamp at) {
    List<TableSpec> old = parts.stream().map(part -> get(state.tables(), part.table())).toList();
    DroppedTables drops = new DroppedTables(state);
    return (drops.keepsAll() ? drops.keepAll(old, at) : state)
        .copy(next -> {
          old.forEach(table -> next.tables.remove(table.name()));
          next.forgetDroppedTables();
          next.homes =
              next.homes.renaming(
                  parts.stream().collect(Collectors.toMap(Open::hiddenName, Open::table)));
          parts.forEach(part ->
              show(next.tables, part, part.table(), at, drops.keepsAll() && losesMoves(part)));
        });
  }

  /** Whether the hidden table has fewer moved homes than the table that it replaces. */
  private boolean losesMoves(Open part) {
    return state.homes().of(part.hiddenName()).size() < state.homes().of(part.table()).size();
  }

  /**
   * Makes the hidden table of a part visible under a name.
   *
   * @param at the time from which on the table has all its rows
   * @param hasLostMoves whether it lacks moved homes of the table that it replaces
   */
  static void show(
      Map<TableName, TableSpec> tables,
      Open part,
      TableName name,
      HlcTimestamp at,
      boolean hasLostMoves) {
    TableSpec hidden = Objects.requireNonNull(tables.remove(part.hiddenName()));
    tables.put(
        name,
        hidden.as(
            hidden.id(),
            name,
            new LoadState(hidden.load().firstId(), at, Optional.empty(), List.of(), hasLostMoves)));
  }

  /** Gives the tables of a part its new state. */
  static void mark(Map<TableName, TableSpec> tables, Open part) {
    names(part).forEach(name -> setOpen(tables, name, Optional.of(part)));
  }

  /** Drops the hidden table of a part, and opens the closed one. */
  static void release(Map<TableName, TableSpec> tables, Open part) {
    for (TableName name : names(part)) {
      if (get(tables, name).isHidden()) {
        tables.remove(name);
      } else {
        setOpen(tables, name, Optional.empty());
      }
    }
  }

  private static void setOpen(
      Map<TableName, TableSpec> tables, TableName name, Optional<Open> open) {
    TableSpec table = get(tables, name);
    tables.put(name, table.with(table.load().with(open)));
  }

  /** An old table and its hidden table exist as long as their load is open. */
  static TableSpec get(Map<TableName, TableSpec> tables, TableName name) {
    return Objects.requireNonNull(tables.get(name));
  }
}
