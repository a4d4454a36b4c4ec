package dev.isochrone.sql.transaction;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.request.Patch;
import dev.isochrone.model.table.MergeType;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Turns two states of a multi-master row with the policy {@code merge} into the {@code Patch}
 * between them. SQL computes whole new rows, but such a table merges concurrent writes field by
 * field. So an update that takes a counter from 5 to 7 is sent as "add 2". This has nothing to do
 * with the patches of staged commits.
 */
final class Patches {
  private final SortedMap<String, Value> assigned = new TreeMap<>();
  private final SortedMap<String, Value> removed = new TreeMap<>();
  private final SortedMap<String, Value> added = new TreeMap<>();

  private Patches() {}

  /** Sets the fields that differ, and adds the differences of counters and sets. */
  static Patch between(Table table, Document before, Document after) {
    // The fields to compare, each with the value that it has in a row that lacks it. A column
    // without a field shows the whole document, and so stands for all fields.
    Map<String, Value> missing = new HashMap<>();
    for (SqlColumn column : table.columns()) {
      if (column.field().isEmpty()) {
        after.fields().keySet().forEach(field -> missing.put(field, Value.Null.NULL));
      } else {
        missing.put(column.field(), column.missing());
      }
    }
    Patches patch = new Patches();
    missing.forEach((field, absent) ->
        patch.add(
            table.spec(),
            field,
            before.fields().getOrDefault(field, absent),
            after.fields().getOrDefault(field, absent)));
    return new Patch(
        new Document(patch.assigned), new Document(patch.removed), new Document(patch.added));
  }

  private void add(TableSpec table, String field, Value old, Value next) {
    MergeType type = table.mergeTypeOf(field).orElse(null);

    if (type == MergeType.COUNTER) {
      putAll(added, field, amounts(count(old), count(next)));
    } else if (type == MergeType.SET) {
      putAll(added, field, Sets.difference(members(next), members(old)));
      putAll(removed, field, Sets.difference(members(old), members(next)));
    } else if (!next.equals(old)) {
      assigned.put(field, next);
    }
  }

  /**
   * Returns amounts that add up to {@code to - from}. That difference may not fit a long, so they
   * are {@code to}, {@code ~from} and 1.
   */
  private static List<Value> amounts(long from, long to) {
    return from == to
        ? List.of()
        : List.of(new Value.Int64(to), new Value.Int64(~from), new Value.Int64(1));
  }

  private static long count(Value counter) {
    return counter instanceof Value.Int64 number ? number.value() : 0;
  }

  private static Set<Value> members(Value set) {
    return set instanceof Value.Listing list ? ImmutableSet.copyOf(list.values()) : Set.of();
  }

  private static void putAll(Map<String, Value> part, String field, Collection<Value> values) {
    if (!values.isEmpty()) {
      part.put(field, new Value.Listing(List.copyOf(values)));
    }
  }
}
