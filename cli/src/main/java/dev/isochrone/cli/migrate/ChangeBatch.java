package dev.isochrone.cli.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.CharMatcher;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import dev.isochrone.cli.command.InputException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import org.postgresql.copy.CopyIn;

/**
 * The net effect of consecutive changes in the PostgreSQL database that is migrated (the source),
 * which is then written to Isochrone (the target) at once. For each whole row it counts how many
 * equal rows its table gains or loses. An update counts -1 for the old row and +1 for the new one,
 * so a thousand updates of a row leave two entries.
 *
 * <p>A flush first deletes rows and then inserts rows, so rows can swap their unique values.
 */
final class ChangeBatch {
  private static final int ROWS_MAX = 10_000;
  private static final int HEAP_BYTES_MAX = 8 << 20;
  private static final int STATEMENT_KEYS_MAX = 1_000;
  private static final CharMatcher QUOTED_IN_RECORDS = CharMatcher.anyOf("\"\\(), \t\n\r\f\013");

  private final Map<PublishedTable, Map<List<@Nullable String>, Long>> tables =
      new LinkedHashMap<>();

  /** The added rows by their keys, for the tables whose changes lack their old rows. */
  private final Map<PublishedTable, Map<List<@Nullable String>, List<@Nullable String>>> byKey =
      new HashMap<>();

  private int rowCount;
  private long heapBytes;

  /** Counts a row that the table gains ({@code copies} is 1) or loses (-1). */
  void add(PublishedTable table, List<@Nullable String> row, long copies) {
    Map<List<@Nullable String>, Long> rows =
        tables.computeIfAbsent(table, any -> new LinkedHashMap<>());
    int before = rows.size();
    if (rows.merge(row, copies, Long::sum) == 0) {
      rows.remove(row);
    }
    var index = byKey.get(table);
    if (index != null) {
      index.compute(table.keyOf(row), (key, old) -> rows.getOrDefault(row, 0L) > 0 ? row : null);
    }
    int growth = rows.size() - before;
    rowCount += growth;
    for (String value : row) {
      heapBytes += growth * (value == null ? 8 : 48 + 2L * value.length());
    }
  }

  /**
   * Returns the present row with a key: the one that this batch adds, or else that of the target.
   * It supplies the old row of a change that has only the key.
   */
  List<@Nullable String> find(Target target, PublishedTable table, List<@Nullable String> key)
      throws SQLException, InputException {
    if (!byKey.containsKey(table)) {
      Map<List<@Nullable String>, List<@Nullable String>> index = new HashMap<>();
      Maps.filterValues(tables.getOrDefault(table, Map.of()), copies -> copies > 0)
          .keySet()
          .forEach(row -> index.put(table.keyOf(row), row));
      byKey.put(table, index);
    }
    List<@Nullable String> added = byKey.get(table).get(key);
    return added != null ? added : target.read(table, key).orElseThrow(() -> lacksRow(table));
  }

  private static InputException lacksRow(PublishedTable table) {
    return Migration.broken(
        "the source has changed a row that "
            + table.name()
            + " lacks in Isochrone; another client may have written there");
  }

  boolean isFull() {
    return rowCount >= ROWS_MAX || heapBytes >= HEAP_BYTES_MAX;
  }

  /** Moves all changes into the target's transaction. Fails if a row to delete is missing. */
  void flush(Target target) throws SQLException, InputException {
    for (var entry : tables.entrySet()) {
      PublishedTable table = entry.getKey();
      Map<List<@Nullable String>, Long> rows = entry.getValue();
      List<List<@Nullable String>> lost =
          List.copyOf(Maps.filterValues(rows, copies -> copies < 0).keySet());
      if (!table.key().isEmpty()) {
        for (var some : Lists.partition(lost, STATEMENT_KEYS_MAX)) {
          if (deleteByKey(target.transaction(), table, some) == some.size()) {
            some.forEach(rows::remove);
          }
        }
      } else if (!lost.isEmpty()) {
        // Equal rows can't be told apart, so all go, and the surplus is inserted again.
        deleteByValue(target.transaction(), table, lost)
            .forEach(gone -> rows.merge(gone.getKey(), gone.getValue(), Long::sum));
      }
      if (rows.values().stream().anyMatch(copies -> copies < 0)) {
        throw lacksRow(table);
      }
      if (!rows.isEmpty()) {
        insert(target.copyInto(table), rows);
      }
    }
    tables.clear();
    byKey.clear();
    rowCount = 0;
    heapBytes = 0;
  }

  private static long deleteByKey(
      Connection target, PublishedTable table, List<List<@Nullable String>> rows)
      throws SQLException {
    List<PublishedTable.Column> key = table.key();
    List<Integer> positions = key.stream().map(table.columns()::indexOf).toList();
    return Jdbc.execute(
        target,
        "DELETE FROM %s t USING (VALUES %s) v %s WHERE %s = %s"
            .formatted(
                table.name(),
                String.join(
                    ",",
                    Collections.nCopies(
                        rows.size(), PublishedTable.list(key, column -> "?::" + column.type()))),
                PublishedTable.list(key, PublishedTable.Column::name),
                PublishedTable.list(key, column -> "t." + column.name()),
                PublishedTable.list(key, column -> "v." + column.name())),
        rows.stream().flatMap(row -> positions.stream().map(row::get)).toArray());
  }

  /**
   * Deletes all rows that equal one of these, in one scan, and returns how many of each were
   * deleted. It compares the rows as text, since json has no equality, and 1.0 equals 1.00.
   */
  private static List<Map.Entry<List<@Nullable String>, Long>> deleteByValue(
      Connection target, PublishedTable table, List<List<@Nullable String>> rows)
      throws SQLException {
    Map<String, List<@Nullable String>> byText = Maps.uniqueIndex(rows, ChangeBatch::recordText);
    return Jdbc.query(
        target,
        row -> Map.entry(Objects.requireNonNull(byText.get(row.getString(1))), row.getLong(2)),
        """
        WITH gone (r) AS (DELETE FROM %1$s WHERE ROW%2$s::text IN (SELECT unnest(ARRAY[%3$s]::text[])) RETURNING ROW%2$s::text)
        SELECT r, count(*) FROM gone GROUP BY r\
        """
            .formatted(
                table.name(),
                PublishedTable.list(table.columns(), PublishedTable.Column::name),
                String.join(",", Collections.nCopies(rows.size(), "?"))),
        byText.keySet().toArray());
  }

  private static void insert(CopyIn copy, Map<List<@Nullable String>, Long> rows)
      throws SQLException {
    for (var row : rows.entrySet()) {
      byte[] line = copyLine(row.getKey()).getBytes(UTF_8);
      for (long i = 0; i < row.getValue(); i++) {
        copy.writeToCopy(line, 0, line.length);
      }
    }
    copy.endCopy();
  }

  private static String copyLine(List<@Nullable String> row) {
    StringJoiner line = new StringJoiner("\t", "", "\n");
    for (String value : row) {
      line.add(
          value == null
              ? "\\N"
              : value
                  .replace("\\", "\\\\")
                  .replace("\t", "\\t")
                  .replace("\n", "\\n")
                  .replace("\r", "\\r"));
    }
    return line.toString();
  }

  /** Formats a row as PostgreSQL prints {@code ROW(...)::text}. */
  private static String recordText(List<@Nullable String> row) {
    StringJoiner text = new StringJoiner(",", "(", ")");
    for (String value : row) {
      if (value != null && (value.isEmpty() || QUOTED_IN_RECORDS.matchesAnyOf(value))) {
        text.add('"' + value.replace("\\", "\\\\").replace("\"", "\"\"") + '"');
      } else {
        text.add(value == null ? "" : value);
      }
    }
    return text.toString();
  }
}
