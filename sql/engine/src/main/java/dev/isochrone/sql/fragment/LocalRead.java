package dev.isochrone.sql.fragment;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterators;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.sql.batch.Batch;
import dev.isochrone.sql.batch.Batches;
import dev.isochrone.sql.operator.Cursors;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Node.Cursor;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.ColumnReader;
import dev.isochrone.sql.schema.KeyValues;
import dev.isochrone.sql.schema.RowBytes;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A leaf of a fragment's plan. A <b>fragment</b> is a part of a query that runs at a partition, one
 * page at a time, and this node reads the rows of that {@link Partition}. It gets them from the
 * {@link Pager}, which decides where the page ends.
 */
sealed interface LocalRead extends Node {
  /** Reads the {@link Pager}, which a fragment's run passes as its only parameter. */
  Scalar PAGER = new Scalar.Parameter(Types.VOID, 0);

  private static Pager pager(Execution run) {
    return (Pager) requireNonNull(PAGER.evaluate(run));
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
    public Cursor open(Execution run) {
      return new Batches(pager(run), rows -> Batch.of(rows, outputs, columns), run);
    }
  }

  /** The rows of the scan as they are stored. */
  record Encoded(List<ValueSlot> outputs) implements LocalRead {
    @Override
    public Cursor open(Execution run) {
      return () -> {
        RowBytes row = pager(run).nextRow();
        if (row != null) {
          run.load(outputs, new Object[] {row.tuple(), row.document()});
        }
        return row != null;
      };
    }
  }

  /**
   * A lookup for a join: the rows of a colocated table whose keys begin with some values. A table
   * is colocated if these rows have the partition key of the scanned row, and so lie in the same
   * partition. A null value finds no row.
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
    public Cursor open(Execution run) {
      List<KeyPart> parts = new ArrayList<>(types.size());
      for (Object value : run.evaluate(scalars)) {
        if (value == null) {
          return () -> false;
        }
        parts.add(KeyValues.encode(types.get(parts.size()), value));
      }
      Iterator<RowBytes> rows = pager(run).find(tableId, new Key(parts));
      return Cursors.over(Iterators.transform(rows, this::decode), outputs, run);
    }

    private @Nullable Object[] decode(RowBytes row) {
      try {
        return columns.read(row);
      } catch (FormatException e) {
        throw ColumnReader.damaged();
      }
    }
  }
}
