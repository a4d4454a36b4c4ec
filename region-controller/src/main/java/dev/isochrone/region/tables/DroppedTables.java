package dev.isochrone.region.tables;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.Dropped;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.GlobalDraft;
import dev.isochrone.region.directory.Overlaps;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps dropped and replaced tables under reserved names for their window of history, so that they
 * can be undropped, and backups can read their last changes. Such a table is called <b>kept</b>,
 * and to <b>purge</b> it removes it for good. Pure functions.
 *
 * <p>All tables of one statement or load have the same time of their drop, which is after all
 * earlier drops. A <b>group</b> is a table with the indexes and sequences of its drop. It is purged
 * as a whole.
 *
 * <p>A load replaces a table by a successor with a new id, but the same <b>first id</b>. A method
 * that returns "the same version" changes the directory's content without raising its version,
 * because it does only a part of a command.
 */
public record DroppedTables(GlobalDirectoryState state) {
  /**
   * The most tables that are kept. Further drops purge earlier ones, so that scratch tables can't
   * fill the directory.
   */
  static final int KEPT_MAX = 1_000;

  /** The limit for the definitions of all kept tables: a third of the directory. */
  private static final int KEPT_BYTES_MAX = 4 << 20;

  /** A name that is kept more often than this is that of a scratch table. */
  private static final int NAMESAKES_MAX = 10;

  /** The command that drops a table: it keeps the table if that is possible and wanted. */
  public TableCommand drop(TableName name, int id, boolean isPurge, HlcTimestamp now) {
    return isPurge || !FormatFeature.KEPT_DROPS.isOn(state.formatLevel())
        ? new TableCommand.DropTable(name, id)
        : new TableCommand.KeepDropped(name, id, now);
  }

  /**
   * The same version without what is kept of earlier states of these tables: the tables that their
   * loads have replaced, and the indexes and sequences that were dropped without them.
   */
  public GlobalDirectoryState withoutPastOf(List<TableSpec> tables) {
    List<TableSpec> inUse = tables.stream().filter(table -> table.dropped().isEmpty()).toList();
    return keepsAll()
        ? without(kept -> inUse.stream().anyMatch(table -> isPastOf(kept, table)))
        : state;
  }

  /**
   * Like {@code withoutPastOf}. It also purges the dropped views and children of these tables that
   * are bound to no domain, because they have values of these tables.
   */
  GlobalDirectoryState withoutCopiesOf(List<TableSpec> tables) {
    return new DroppedTables(withoutPastOf(tables))
        .without(kept ->
            kept.placement().domains().isEmpty()
                && tables.stream()
                    .anyMatch(table -> kept.attributes().links().parents().contains(table.name())));
  }

  /**
   * Whether a kept table is a predecessor of a table, or one of its indexes or sequences that was
   * dropped without it. In the second case, the kept table's group has only internal tables, that
   * is, none with rows of users.
   */
  private boolean isPastOf(TableSpec kept, TableSpec table) {
    return isReplacedBy(kept, table)
        || (kept.attributes().links().isOwnedBy(table.name())
            && group(kept).stream().allMatch(each -> each.attributes().links().isInternal()));
  }

  /**
   * Whether a kept table is a predecessor of a table: it has the same first id and a lower id, and
   * a load has made the table. The last part excludes a restored table, which may have the same
   * first id too, but has no time of a load.
   */
  private static boolean isReplacedBy(TableSpec kept, TableSpec table) {
    return kept.firstId() == table.firstId()
        && kept.id() < table.id()
        && !table.load().loadedAt().equals(HlcTimestamp.MIN);
  }

  /**
   * Drops a table for a caller outside SQL, and keeps it. A table that can't be kept this way goes
   * to the plain drop, which removes or refuses it. That is a table that is missing, hidden,
   * without history, defined by SQL, or in a staged commit.
   */
  CommandResult<GlobalDirectoryState> keep(TableCommand.KeepDropped drop) {
    TableChanges changes = new TableChanges(state);
    Optional<TableSpec> found = changes.find(drop.table(), drop.id());
    // If a kept table has this name and id, the drop is a repetition, and changes nothing. The
    // exception is a predecessor of the table in use, which only a format level with `keepsAll`
    // keeps. A caller may still have the id that the table had before a load, and then means the
    // table in use.
    if (find(drop.table(), drop.id())
        .filter(kept -> !keepsAll() || found.filter(table -> isReplacedBy(kept, table)).isEmpty())
        .isPresent()) {
      return CommandResult.done(state);
    } else if (found
        .filter(table ->
            canBeKept(table)
                && !table.attributes().hasDefinition()
                && !ClosedTables.isStaged(table))
        .isEmpty()) {
      return changes.drop(drop.table(), drop.id());
    }
    TableSpec table = found.orElseThrow();
    return rename(withRoomFor(1), table, closed(table, drop.at()));
  }

  /** The same version without the tables that a statement drops. */
  GlobalDirectoryState dropTogether(List<TableSpec> dropped, HlcTimestamp now) {
    return (keepsAll() ? keepAll(dropped, now) : keepWithoutForeignKeys(dropped, now))
        .copy(draft -> {
          dropped.forEach(table -> draft.tables.remove(table.name()));
          draft.forgetDroppedTables();
        });
  }

  /** Whether the format level keeps all tables with history that a statement or load removes. */
  boolean keepsAll() {
    return FormatFeature.ALL_DROPS_KEPT.isOn(state.formatLevel());
  }

  /** The same version, in which those of the tables that have history are kept. */
  GlobalDirectoryState keepAll(List<TableSpec> tables, HlcTimestamp now) {
    List<TableSpec> kept = tables.stream().filter(DroppedTables::canBeKept).toList();
    return kept.isEmpty() ? state : keepTogether(kept, now);
  }

  /** Format level 3 keeps only groups that have no part in a foreign key. */
  private GlobalDirectoryState keepWithoutForeignKeys(List<TableSpec> dropped, HlcTimestamp now) {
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
    return next;
  }

  private boolean hasForeignKey(TableSpec table) {
    return !table.attributes().links().parents().isEmpty()
        || state
            .sqlTables()
            .inUse()
            .anyMatch(other -> other.attributes().links().parents().contains(table.name()));
  }

  /**
   * Keeps tables under one time of their drop. That time is after those of all kept tables, even if
   * the clock has gone back, because {@code group} tells drops apart by their times.
   */
  private GlobalDirectoryState keepTogether(List<TableSpec> tables, HlcTimestamp now) {
    GlobalDirectoryState room = withRoomFor(tables.size());
    HlcTimestamp at =
        new DroppedTables(room)
            .all()
            .map(kept -> new HlcTimestamp(timeOf(kept).packed() + 1))
            .reduce(now, HlcTimestamp::max);
    return room.copy(next -> tables.forEach(table -> rename(next, table, closed(table, at))));
  }

  /** The table as it is kept: dropped at this time, and no longer in a load or staged commit. */
  private static TableSpec closed(TableSpec table, HlcTimestamp at) {
    return table.with(table.load().with(Optional.empty())).droppedAt(at);
  }

  /**
   * The same version with room to keep this many more tables, which purges earlier groups. The
   * tables of one drop are all kept, even if they are more than the limit.
   */
  private GlobalDirectoryState withRoomFor(int count) {
    int othersMax = Math.max(0, (keepsAll() ? KEPT_MAX : Dropped.TABLES_MAX) - count);
    DroppedTables rest = this;
    while (rest.all().count() > othersMax || (keepsAll() && rest.countBytes() > KEPT_BYTES_MAX)) {
      rest = new DroppedTables(rest.withoutOneGroup().orElseThrow());
    }
    return rest.state;
  }

  private long countBytes() {
    return all().mapToLong(table -> table.attributes().definition().length()).sum();
  }

  /** A kept table with the indexes and sequences of its drop, given any of them. */
  private List<TableSpec> group(TableSpec kept) {
    HlcTimestamp at = timeOf(kept);
    TableName owner = kept.undropped().visibleName();
    return all()
        .filter(other -> timeOf(other).equals(at) && other.undropped().visibleName().equals(owner))
        .toList();
  }

  /** The next version, without a kept table and its group. */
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
    } else if (keepsAll() && kept.get().attributes().hasDefinition()) {
      // Only the node's engine can fit a definition to the other tables.
      return state.refused(RefusalCode.NOT_READY, "the node has not heard of the drop yet");
    }
    GlobalDirectoryState next = state;
    for (TableSpec table : group(kept.get())) {
      if (table.checkUndroppable().isPresent()) {
        return new CommandResult<>(state, table.checkUndroppable());
      }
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

  /** The same version, in which a kept table has a new name and definition. */
  GlobalDirectoryState undropAs(TableSpec kept, TableSpec wanted) throws RefusedException {
    Checks.require(
        kept.checkUndroppable().or(() -> Overlaps.Operation.DROP.checkRelocation(state, kept)));
    TableAttributes attributes = wanted.attributes().with(kept.attributes().ancestry());
    TableSpec table = kept.undropped().redefined(wanted.name(), kept.columns(), attributes);
    return state.copy(next -> rename(next, kept, table));
  }

  /**
   * Gives a table its kept name, or its former one back, and ends its load. Refused during a
   * relocation of the table, because the relocation knows it by name.
   */
  private CommandResult<GlobalDirectoryState> rename(
      GlobalDirectoryState from, TableSpec table, TableSpec renamed) {
    Optional<Refusal> overlap = Overlaps.Operation.DROP.checkRelocation(state, table);
    return overlap.isPresent()
        ? new CommandResult<>(state, overlap)
        : state.validated(
            from.change(next -> {
              table.load().open().ifPresent(open -> ClosedTables.release(next.tables, open));
              rename(next, table, renamed);
              next.forgetDroppedTables();
            }));
  }

  private static void rename(GlobalDraft next, TableSpec table, TableSpec renamed) {
    next.tables.remove(table.name());
    next.tables.put(renamed.name(), renamed);
    next.homes = next.homes.renaming(Map.of(table.name(), renamed.name()));
  }

  /** The kept table that had this name and id. */
  private Optional<TableSpec> find(TableName name, int id) {
    return Optional.ofNullable(state.tables().get(Dropped.keptName(id)))
        .filter(table -> table.dropped().isPresent() && table.undropped().name().equals(name));
  }

  /**
   * The same version without one group; empty if none is kept. It is the oldest one, but names that
   * were dropped more than {@link #NAMESAKES_MAX} times go first. So a job with a scratch table
   * displaces no other table.
   */
  Optional<GlobalDirectoryState> withoutOneGroup() {
    Map<TableName, Long> drops =
        all().collect(Collectors.groupingBy(DroppedTables::formerName, Collectors.counting()));
    // False sorts first, so the names that were dropped too often come before all others.
    return all()
        .min(
            Comparator.comparing((TableSpec table) ->
                    !keepsAll() || drops.getOrDefault(formerName(table), 0L) <= NAMESAKES_MAX)
                .thenComparing(DroppedTables::timeOf)
                .thenComparing(TableSpec::name))
        .map(chosen -> without(chosen::equals));
  }

  private static TableName formerName(TableSpec kept) {
    return kept.dropped().orElseThrow().name();
  }

  static HlcTimestamp timeOf(TableSpec kept) {
    return kept.dropped().orElseThrow().at();
  }

  /** The same version without these kept tables and their groups. */
  GlobalDirectoryState without(Predicate<TableSpec> isPurged) {
    return state.copy(next -> {
      all()
          .filter(isPurged)
          .flatMap(table -> group(table).stream())
          .forEach(table -> next.tables.remove(table.name()));
      next.forgetDroppedTables();
    });
  }

  Stream<TableSpec> all() {
    return state.sqlTables().kept().stream();
  }
}
