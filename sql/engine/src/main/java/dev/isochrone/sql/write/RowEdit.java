package dev.isochrone.sql.write;

import com.google.common.collect.Lists;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.TriggerShape.Event;
import dev.isochrone.sql.type.Json;
import dev.isochrone.sql.type.SqlArray;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An insert, update or deletion of a row. {@code before} is null for an insert, and {@code after}
 * for a deletion. Each is an array of the row's values, with the row's key as its last element.
 */
// No caller compares or hashes changes.
@SuppressWarnings("ArrayRecordComponent")
record RowEdit(@Nullable Object @Nullable [] before, @Nullable Object @Nullable [] after) {
  /**
   * Whether a pass over edits removes their old keys and index entries, adds the new ones, or does
   * both. Two separate passes let rows swap unique values.
   */
  enum Phase {
    REMOVE,
    ADD,
    BOTH;

    boolean removes() {
      return this != ADD;
    }

    boolean adds() {
      return this != REMOVE;
    }
  }

  /** The rows before some updates or deletions. */
  static List<@Nullable Object[]> oldRows(List<RowEdit> edits) {
    return Lists.transform(edits, edit -> Objects.requireNonNull(edit.before()));
  }

  /** Whether the row appears, disappears, or differs at one of these positions. */
  boolean affects(List<Integer> positions) {
    if (before == null || after == null) {
      return true;
    }
    for (int position : positions) {
      if (!isSame(before[position], after[position])) {
        return true;
      }
    }
    return false;
  }

  /**
   * Compares two values. JSON values, arrays and records count as the same only if they are the
   * same object, because equal ones can have different texts, such as 1 and 1.0.
   */
  @SuppressWarnings("ReferenceEquality") // The Javadoc has the reason.
  private static boolean isSame(@Nullable Object old, @Nullable Object next) {
    return (old instanceof Json || old instanceof SqlArray || old instanceof List)
        ? old == next
        : Objects.equals(old, next);
  }

  Event event() {
    return before == null ? Event.INSERT : after == null ? Event.DELETE : Event.UPDATE;
  }

  /**
   * Encodes the edit as one row, so that it can wait in a spool of rows: a tag of the caller, the
   * old row, and the new row.
   */
  @Nullable Object[] toEntry(Object tag) {
    return new Object[] {
      tag,
      before == null ? null : Arrays.asList(before),
      after == null ? null : Arrays.asList(after)
    };
  }

  static RowEdit ofEntry(@Nullable Object[] entry) {
    return new RowEdit(
        entry[1] instanceof List<?> row ? row.toArray() : null,
        entry[2] instanceof List<?> row ? row.toArray() : null);
  }

  /**
   * The same edit for the row under another home. A global table stores each row once under every
   * home, with the home's name as the first component of the key.
   */
  RowEdit in(Table table, String home) {
    return new RowEdit(
        before == null ? null : HomeKeys.withHome(table, before, home),
        after == null ? null : HomeKeys.withHome(table, after, home));
  }

  /** For a table with a locality, whether an update gives the row another home. */
  boolean isMove() {
    return before != null
        && after != null
        && !HomeKeys.homeOf(before).equals(HomeKeys.homeOf(after));
  }

  /**
   * For a table with a locality, whether an update changes the home, and no other part of the key.
   */
  boolean isOnlyMove() {
    return before != null
        && after != null
        && isMove()
        && HomeKeys.withoutHome(RowCodec.keyOf(before))
            .equals(HomeKeys.withoutHome(RowCodec.keyOf(after)));
  }

  boolean affectsKey() {
    return before == null || after == null || !RowCodec.keyOf(before).equals(RowCodec.keyOf(after));
  }
}
