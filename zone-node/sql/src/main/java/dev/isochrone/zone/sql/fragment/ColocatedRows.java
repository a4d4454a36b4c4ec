package dev.isochrone.zone.sql.fragment;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.sql.schema.RowBytes;
import dev.isochrone.zone.scan.RowCursor;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the join partners of scanned rows in a <b>colocated</b> table, whose matching rows are in
 * the same slot, such as the lines of an order. It serves a fragment, which is the part of a
 * query's plan that runs at a partition. Not thread-safe.
 *
 * <p>The keys of the lookups mostly ascend, like those of the scan. So a cursor walks on from one
 * lookup to the next, and a new cursor is opened only if the next key is far ahead, or behind.
 */
final class ColocatedRows {
  /** So many steps cost about as much as a new cursor. */
  private static final int STEPS_MAX = 32;

  /** A lookup reads at most so many keys or bytes at once, and the others on demand. */
  private static final int KEYS_MAX = 16;

  private static final int BYTES_MAX = 64 << 10;

  private final RowCursor.Source source;
  private final Function<RowCursor, @Nullable RowBytes> take;
  private final Consumer<HlcTimestamp> onDeletion;

  /**
   * The last lookup, and the cursor after its rows. It is kept only if all its rows were read at
   * once.
   */
  private record Last(StoredKeyRange keys, List<RowBytes> rows, RowCursor cursor) {}

  private @Nullable Last last;

  /** How far the cursor may walk. It shrinks after a walk in vain, and grows after a success. */
  private int stepsMax = STEPS_MAX;

  /**
   * Reads nothing yet.
   *
   * @param take moves the cursor past its key, and returns that key's row if it has one
   * @param onDeletion gets a time that is at least as late as each deletion that the cursor has
   *     passed. The caller tracks the latest change on which its result depends, and the absence of
   *     a row depends on its deletion
   */
  ColocatedRows(
      RowCursor.Source source,
      Function<RowCursor, @Nullable RowBytes> take,
      Consumer<HlcTimestamp> onDeletion) {
    this.source = source;
    this.take = take;
    this.onDeletion = onDeletion;
  }

  /** Returns the rows in a range of keys. The result stays valid during later lookups. */
  Iterator<RowBytes> find(StoredKeyRange keys) {
    if (last != null && last.keys().equals(keys)) {
      return last.rows().iterator();
    }
    RowCursor cursor = seek(keys);
    List<RowBytes> rows = new ArrayList<>();
    for (int count = 0, bytes = 0;
        count < KEYS_MAX && bytes < BYTES_MAX && isBelow(cursor, keys.to());
        count++) {
      RowBytes row = take.apply(cursor);
      if (row != null) {
        rows.add(row);
        bytes += row.size();
      }
    }
    last = isBelow(cursor, keys.to()) ? null : new Last(keys, rows, cursor);
    onDeletion.accept(cursor.passed().latest());
    return last != null ? rows.iterator() : Iterators.concat(rows.iterator(), rest(cursor, keys));
  }

  /**
   * Returns a cursor at the first key of the range, or at the next key above. It reuses the last
   * lookup's cursor only if the range begins at or after that lookup's end, because a cursor only
   * moves forward, and only if at most {@code stepsMax} steps get it there.
   */
  private RowCursor seek(StoredKeyRange keys) {
    if (last != null && last.keys().to().compareTo(keys.from()) <= 0) {
      RowCursor cursor = last.cursor();
      for (int steps = 0; steps <= stepsMax; steps++) {
        if (!isBelow(cursor, keys.from())) {
          stepsMax = Math.min(STEPS_MAX, 2 * stepsMax + 1);
          return cursor;
        }
        cursor.advance();
      }
      stepsMax = stepsMax / 2 + 1;
    }
    return new RowCursor(
        source, StoredKeyRange.ofTable(keys.tableId()).atOrAbove(keys.from()), key -> true);
  }

  private Iterator<RowBytes> rest(RowCursor cursor, StoredKeyRange keys) {
    return new AbstractIterator<>() {
      @Override
      protected @Nullable RowBytes computeNext() {
        RowBytes row = null;
        while (row == null && isBelow(cursor, keys.to())) {
          row = take.apply(cursor);
        }
        onDeletion.accept(cursor.passed().latest());
        return row == null ? endOfData() : row;
      }
    };
  }

  private static boolean isBelow(RowCursor cursor, Bytes bound) {
    return cursor.hasKey() && cursor.key().bytes().compareTo(bound) < 0;
  }
}
