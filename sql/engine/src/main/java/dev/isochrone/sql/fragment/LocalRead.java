package dev.isochrone.sql.fragment;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterators;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Node.Cursor;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.ColumnReader;
import dev.isochrone.sql.schema.KeyValues;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A node of a fragment that reads the {@link Partition} of its run. */
sealed interface LocalRead extends Node {
  /** The partition is the only parameter of a run. */
  Scalar PARTITION = new Scalar.Parameter(Types.VOID, 0);

  private static Partition partition(Execution run) {
    return (Partition) requireNonNull(PARTITION.evaluate(run));
  }

  /** The values of its outputs. */
  @Nullable Object[] decode(Partition.Row row) throws FormatException;

  /** Puts a row into the output slots, if there is one. */
  default boolean load(Partition.@Nullable Row row, Execution run) {
    if (row != null) {
      try {
        run.load(outputs(), decode(row));
      } catch (FormatException e) {
        throw SqlState.DATA_CORRUPTED.error("a stored row can't be decoded");
      }
    }
    return row != null;
  }

  @Override
  default Cursor open(Execution run) {
    Partition partition = partition(run);
    return () -> {
      Partition.Row row = partition.next();
      while (row != null && skips(row)) {
        row = partition.next();
      }
      return load(row, run);
    };
  }

  default boolean skips(Partition.Row row) {
    return KeyTuple.isMarked(row.key());
  }

  @Override
  default List<Scalar> scalars() {
    return List.of();
  }

  @Override
  default String describe(ScalarText text) {
    return "";
  }

  /** Some columns of the rows of the scan. */
  record Scanned(List<ValueSlot> outputs, ColumnReader columns) implements LocalRead {
    @Override
    public @Nullable Object[] decode(Partition.Row row) throws FormatException {
      return columns.read(row.key(), row.document());
    }
  }

  /** The rows of the scan as they are stored. */
  record Encoded(List<ValueSlot> outputs) implements LocalRead {
    @Override
    public @Nullable Object[] decode(Partition.Row row) {
      return new Object[] {row.key(), row.document()};
    }

    @Override
    public boolean skips(Partition.Row row) {
      return false;
    }
  }

  /**
   * The rows of a colocated table.
   *
   * @param scalars the first values of their keys
   * @param types those of the key's columns
   */
  record Found(
      List<ValueSlot> outputs,
      ColumnReader columns,
      int tableId,
      List<Scalar> scalars,
      List<Type> types)
      implements LocalRead {
    @Override
    public @Nullable Object[] decode(Partition.Row row) throws FormatException {
      return columns.read(row.key(), row.document());
    }

    @Override
    public Cursor open(Execution run) {
      List<KeyPart> parts = new ArrayList<>(types.size());
      for (Object value : run.evaluate(scalars)) {
        if (value == null) {
          return () -> false;
        }
        parts.add(KeyValues.encode(types.get(parts.size()), value));
      }
      Iterator<Partition.Row> rows = partition(run).find(tableId, new Key(parts));
      return () -> load(Iterators.getNext(rows, null), run);
    }
  }
}
