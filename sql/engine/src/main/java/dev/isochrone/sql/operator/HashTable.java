package dev.isochrone.sql.operator;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.batch.Batch;
import dev.isochrone.sql.batch.Vector;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.ValueCodec;
import dev.isochrone.sql.type.Type;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The hash table of a join: encoded rows, found by the values of their keys. Immutable.
 *
 * <p>A cursor returns no row objects. It loads each row into <b>slots</b> of the {@code Execution},
 * where expressions read its values. The table stores only the hash of each row's keys. A search
 * loads each row with the wanted hash into the slots, and computes the keys again to compare them.
 *
 * @param slots take the values of a found row
 * @param keys expressions that read only {@code slots}
 */
public record HashTable(RowIndex rows, List<ValueSlot> slots, List<Scalar> keys) {
  /** Spreads the hash codes of small numbers: 2^32 divided by the golden ratio. */
  static final int SPREAD = 0x9E3779B9;

  /** {@code hasUniqueKeys} gives up after so many rows whose hashes collide. */
  private static final int COLLISIONS_MAX = 1_000;

  /** Takes all rows of a cursor. */
  public static HashTable build(
      Node.Cursor input,
      List<ValueSlot> slots,
      List<Scalar> keys,
      Execution run,
      Memory.Account memory) {
    RowIndex.Builder rows = new RowIndex.Builder(memory, Long.MAX_VALUE);
    while (input.next()) {
      rows.add(
          hash(keys, run.evaluate(keys)),
          ValueCodec.writeRow(new ByteWriter(), run.evaluate(slots)).toBytes());
    }
    return new HashTable(rows.build(), slots, keys);
  }

  /** The rows whose keys equal these values. Null equals nothing. */
  public Node.Cursor find(List<Scalar> values, Execution run) {
    return rows.isEmpty() ? () -> false : find(run.evaluate(values), run);
  }

  Node.Cursor find(@Nullable Object[] wanted, Execution run) {
    for (Object value : wanted) {
      if (value == null) {
        return () -> false;
      }
    }
    Iterator<Bytes> candidates = rows.find(hash(keys, wanted));
    return () -> {
      while (loadNext(candidates, run)) {
        if (hasKeys(wanted, run)) {
          return true;
        }
      }
      return false;
    };
  }

  /**
   * The hash that a later search for these values will ask for. Empty if a value is null, or can't
   * be computed.
   */
  OptionalInt hashOf(List<Scalar> values, Execution run) {
    try {
      @Nullable Object[] wanted = run.evaluate(values);
      return Arrays.asList(wanted).contains(null)
          ? OptionalInt.empty()
          : OptionalInt.of(hash(keys, wanted));
    } catch (SqlException e) {
      // This method only computes ahead, and the search may never come. So an error that the values
      // cause, such as a failed cast, is left to the search. Any other error is thrown again.
      Fallback.rethrowUnlessValueError(e);
      return OptionalInt.empty();
    }
  }

  /**
   * Filters a batch of the join's other side: it keeps the rows whose values have the hash of a key
   * in this table, and so may find a partner. It decodes no row.
   *
   * @param values one column of the batch for each key
   */
  void retainCandidates(Batch batch, Vector[] values) {
    int[] hashes = new int[batch.size()];
    for (int key = 0; key < values.length; key++) {
      Vector column = values[key];
      Type type = keys.get(key).type();
      boolean isInteger = column.kind() == Vector.Kind.INTEGER;
      for (int i = 0; i < batch.count(); i++) {
        int row = batch.row(i);
        // This must give the same result as hash(keys, values). A small integer lies unboxed in the
        // vector, and is hashed as a Long without creating one.
        hashes[row] =
            mix(
                hashes[row],
                isInteger && column.isSmall(row)
                    ? Long.hashCode(column.number(row))
                    : hash(type, column.get(row)));
      }
    }
    batch.retain(row -> rows.mayHave(hashes[row]));
  }

  /**
   * Whether each search is known to find at most one row. Only rows that share a hash with another
   * row can have equal keys. So it searches for the keys of each such row, and fails if a search
   * finds two rows. It also returns false after {@code COLLISIONS_MAX} such rows.
   */
  public boolean hasUniqueKeys(Execution run) {
    Iterator<Bytes> suspects = rows.colliding();
    for (int count = 0; loadNext(suspects, run); count++) {
      Node.Cursor equal = find(keys, run);
      boolean hasFirst = equal.next();
      if (count == COLLISIONS_MAX || (hasFirst && equal.next())) {
        return false;
      }
    }
    return true;
  }

  Node.Cursor all(Execution run) {
    Iterator<Bytes> all = rows.all();
    return () -> loadNext(all, run);
  }

  private boolean loadNext(Iterator<Bytes> some, Execution run) {
    run.environment().checkCancelled();
    if (!some.hasNext()) {
      return false;
    }
    run.load(slots, ValueCodec.readRow(new ByteReader(some.next()), slots.size()));
    return true;
  }

  private boolean hasKeys(@Nullable Object[] wanted, Execution run) {
    for (int i = 0; i < wanted.length; i++) {
      if (Scalars.compare(keys.get(i).type(), keys.get(i).evaluate(run), wanted[i]) != 0) {
        return false;
      }
    }
    return true;
  }

  static int hash(List<Scalar> keys, @Nullable Object[] values) {
    int hash = 0;
    for (int i = 0; i < values.length; i++) {
      hash = mix(hash, hash(keys.get(i).type(), values[i]));
    }
    return hash;
  }

  private static int hash(Type type, @Nullable Object value) {
    return value == null ? 0 : type.hashKey(value).hashCode();
  }

  private static int mix(int hash, int next) {
    return Integer.rotateLeft((hash + next) * SPREAD, 15);
  }
}
