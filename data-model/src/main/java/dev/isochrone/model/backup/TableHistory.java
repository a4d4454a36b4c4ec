package dev.isochrone.model.backup;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Delta;
import dev.isochrone.model.Grouping;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The last changes of the tables in use, with their times and the definitions that they replaced.
 * This is a history of the schema, not of rows. A backup learns from it which tables were created,
 * changed or dropped between two of its rounds.
 *
 * <p>Two kinds of table in the directory are not <b>in use</b>: a dropped table that is kept for an
 * undrop, and a hidden table, whose rows a load or staged commit has not published yet.
 *
 * <p>Controllers compute the history in apply, where all must get the same result. So its bounds
 * and estimates never change within a format level.
 *
 * @param changes the oldest first. It has all changes of a directory version, or none
 */
public record TableHistory(List<Change> changes) {
  public static final TableHistory NONE = new TableHistory(List.of());

  private static final int BYTES_MAX = 1 << 20;

  /** About the size of a name with its type. */
  private static final int NAME_BYTES = 64;

  private static final Grouping<Duration, TableSpec> BY_WINDOW =
      new Grouping<>(TableSpec::id, table -> List.of(table.attributes().history()));

  /**
   * A table has come into use, has left it, or has got another name, columns or attributes.
   *
   * @param version of the first global directory with this change
   * @param at by the clock of the server that asked for it, so times need not ascend
   * @param before empty for a new or loaded table, and the kept table for an undrop
   */
  public record Change(long version, HlcTimestamp at, int tableId, Optional<TableSpec> before) {
    /** Whether the table was not in use before. */
    public boolean isArrival() {
      return before.filter(table -> table.dropped().isEmpty()).isEmpty();
    }

    /** Takes the change back in the tables in use, which are given by their ids. */
    public void undo(Map<Integer, TableSpec> tables) {
      tables.compute(tableId, (id, after) -> isArrival() ? null : before.orElseThrow());
    }
  }

  public TableHistory {
    changes = List.copyOf(changes);
  }

  /**
   * Adds the changes of a command. It forgets the oldest ones beyond about a megabyte, and those
   * before the longest window of any table, for which no backup can get the rows any more.
   */
  public TableHistory plus(long version, HlcTimestamp at, SqlTables before, SqlTables after) {
    List<Change> all = new ArrayList<>(changes);
    Delta<TableSpec> delta = Delta.between(before.all(), after.all());
    SqlTables removed = new SqlTables(delta.removed());
    Map<Integer, TableSpec> old = removed.byId();
    for (int id : changedIds(removed.inUseById(), new SqlTables(delta.added()).inUseById())) {
      all.add(
          new Change(
              version,
              at,
              id,
              Optional.ofNullable(old.get(id)).filter(table -> !table.isHidden())));
    }
    long windowMillis = windowMillis(after);
    TableHistory next = new TableHistory(all);
    long bytes = 0;
    for (int i = all.size() - 1; i >= 0; i--) {
      Change change = all.get(i);
      bytes += estimateBytes(change);
      if (bytes > BYTES_MAX || change.at.millis() + windowMillis < at.millis()) {
        return next.after(change.version);
      }
    }
    return next;
  }

  /** The changes that a directory of this version lacks. */
  public TableHistory after(long version) {
    int first = changes.size();
    while (first > 0 && changes.get(first - 1).version > version) {
      first--;
    }
    return new TableHistory(changes.subList(first, changes.size()));
  }

  /** The tables that were in use at a time and have changed since, as they were then. */
  public List<TableSpec> changedSince(HlcTimestamp time) {
    Map<Integer, TableSpec> tables = new TreeMap<>();
    for (int i = changes.size() - 1; i >= 0; i--) {
      if (changes.get(i).at.isAfter(time)) {
        changes.get(i).undo(tables);
      }
    }
    return List.copyOf(tables.values());
  }

  /**
   * Whether the bounds of {@link #plus} may have removed a change after this time. That is possible
   * only if the oldest kept change is later than the time. Then either the time is outside the
   * longest window, or the history is over half its maximum size.
   */
  public boolean mayLackChangesSince(HlcTimestamp time, SqlTables tables) {
    return !changes.isEmpty()
        && changes.get(0).at.isAfter(time)
        && (time.millis() + windowMillis(tables) < changes.get(changes.size() - 1).at.millis()
            || changes.stream().mapToLong(TableHistory::estimateBytes).sum() > BYTES_MAX / 2);
  }

  private static long windowMillis(SqlTables tables) {
    return BY_WINDOW.firsts(tables.all()).stream()
        .mapToLong(table -> table.attributes().history().toMillis())
        .max()
        .orElse(0);
  }

  /** The ids of the tables that one side lacks, or has with another name, columns or attributes. */
  public static SortedSet<Integer> changedIds(
      Map<Integer, TableSpec> before, Map<Integer, TableSpec> after) {
    SortedSet<Integer> ids = new TreeSet<>(after.keySet());
    before.forEach((id, old) -> {
      TableSpec next = after.get(id);
      if (next != null && hasSameDefinition(old, next)) {
        ids.remove(id);
      } else {
        ids.add(id);
      }
    });
    return ids;
  }

  private static boolean hasSameDefinition(TableSpec old, TableSpec next) {
    return old.versions().schema() == next.versions().schema()
        && old.name().equals(next.name())
        && old.attributes().equals(next.attributes());
  }

  private static long estimateBytes(Change change) {
    return NAME_BYTES + change.before.map(TableHistory::estimateBytes).orElse(0L);
  }

  private static long estimateBytes(TableSpec table) {
    HomeRule rule = table.placement().rule();
    long names =
        2L
            + table.key().size()
            + table.columns().size()
            + rule.homes().size()
            + table.attributes().links().parents().size();
    return names * NAME_BYTES + table.attributes().definition().length() + estimateBytes(rule);
  }

  private static long estimateBytes(HomeRule rule) {
    if (rule instanceof HomeRule.ByValue byValue) {
      return byValue.regions().keySet().stream()
          .mapToLong(value -> NAME_BYTES + 3L * value.length())
          .sum();
    } else if (rule instanceof HomeRule.ByRange byRange) {
      return byRange.spans().stream()
          .flatMap(span -> Stream.concat(span.from().stream(), span.to().stream()))
          .mapToLong(bound -> NAME_BYTES + KeyTuple.encode(new Key(List.of(bound))).length())
          .sum();
    }
    return 0;
  }
}
