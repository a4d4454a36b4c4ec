package dev.isochrone.sql.operator;

import com.google.common.collect.Iterators;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Memory;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.spill.ValueCodec;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Rows by the values of their keys. Immutable.
 *
 * @param keys read only these slots
 */
public record HashTable(RowIndex rows, List<ValueSlot> slots, List<Scalar> keys) {
  /** Spreads the hash codes of small numbers: 2^32 divided by the golden ratio. */
  private static final int SPREAD = 0x9E3779B9;

  /** Collects the rows that pass through the slots. */
  record Builder(RowIndex.Builder rows, List<ValueSlot> slots, List<Scalar> keys) {
    void add(Execution run) {
      rows.add(
          hash(keys, run.evaluate(keys)),
          ValueCodec.writeRow(new ByteWriter(), run.evaluate(slots)).toBytes());
    }

    HashTable build() {
      return new HashTable(rows.build(), slots, keys);
    }
  }

  /** Takes all rows of a cursor. */
  public static HashTable build(
      Node.Cursor input,
      List<ValueSlot> slots,
      List<Scalar> keys,
      Execution run,
      Memory.Account memory) {
    Builder table = new Builder(new RowIndex.Builder(memory, Long.MAX_VALUE), slots, keys);
    while (input.next()) {
      table.add(run);
    }
    return table.build();
  }

  /** The rows whose keys equal these values. Null equals nothing. */
  public Node.Cursor find(List<Scalar> values, Execution run) {
    if (rows.isEmpty()) {
      return () -> false;
    }
    @Nullable Object[] wanted = run.evaluate(values);
    return Arrays.asList(wanted).contains(null)
        ? () -> false
        : Cursors.where(load(rows.find(hash(keys, wanted)), run), () -> hasKeys(wanted, run));
  }

  Node.Cursor all(Execution run) {
    return load(rows.all(), run);
  }

  private Node.Cursor load(Iterator<Bytes> some, Execution run) {
    return Cursors.over(
        Iterators.transform(some, row -> ValueCodec.readRow(new ByteReader(row), slots.size())),
        slots,
        run);
  }

  private boolean hasKeys(@Nullable Object[] wanted, Execution run) {
    for (int i = 0; i < wanted.length; i++) {
      if (Scalars.compare(keys.get(i).type(), keys.get(i).evaluate(run), wanted[i]) != 0) {
        return false;
      }
    }
    return true;
  }

  private static int hash(List<Scalar> keys, @Nullable Object[] values) {
    int hash = 0;
    for (int i = 0; i < values.length; i++) {
      Object value = values[i];
      hash =
          Integer.rotateLeft(
              (hash + (value == null ? 0 : keys.get(i).type().hashKey(value).hashCode())) * SPREAD,
              15);
    }
    return hash;
  }
}
