package dev.isochrone.sql.batch;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.LargeValueException;
import dev.isochrone.sql.schema.RowBytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The cursor over a scan at a partition, which processes rows in batches. It serves one <b>page</b>
 * of a fragment. A fragment is the part of a query's plan that runs at the partition, and a page
 * has the rows that one request of the gateway covers. A page ends early when it is full, so the
 * source must know up to which row the scan is <b>consumed</b>: the next page continues there.
 *
 * <p>An operator that gives at most one row for each input row, such as a filter or projection,
 * adds a <b>step</b> to this cursor. A step runs for a whole {@code Batch}. Other operators take
 * single rows with {@code next}.
 *
 * <p>A step may fail for a row that the page would never have reached. So a batch that fails runs
 * again, one row at a time, and steps must have no effects outside their batch. Not thread-safe.
 */
public final class Batches implements Node.Cursor {
  /** The rows of a page. */
  public interface Source {
    /**
     * Marks all rows so far as consumed, and returns the next ones; none at the end of the page.
     */
    List<RowBytes> next();

    /** Makes a row of the last batch the current row, and marks the rows before it as consumed. */
    void moveTo(int row);

    /** Whether the page should end with the current row. */
    boolean isFull();

    /** Leaves the current row to the gateway, because it needs a large value. */
    void defer();
  }

  private final Source source;
  private final Function<List<RowBytes>, Batch> decoder;
  private final Execution run;
  private final List<Consumer<Batch>> steps = new ArrayList<>();
  private boolean hasEnded;

  // The failed batch that runs again row by row, and how many of its rows have done so.
  private @Nullable Batch failed;
  private int repeated;

  // The batch from which next() returns single rows, and how many it has returned.
  private @Nullable Batch current;
  private int returned;
  private List<ValueSlot> slots = List.of();
  private Vector[] columns = {};

  public Batches(Source source, Function<List<RowBytes>, Batch> decoder, Execution run) {
    this.source = source;
    this.decoder = decoder;
    this.run = run;
  }

  /** Adds a step, before the first row is read. It gets no empty batches. */
  @CanIgnoreReturnValue
  public Batches then(Consumer<Batch> step) {
    steps.add(step);
    return this;
  }

  public Batches filter(List<Scalar> conditions) {
    List<Kernel> kernels = Kernel.of(conditions, run);
    return then(batch -> kernels.forEach(batch::filter));
  }

  public Batches project(List<ValueSlot> outputs, List<Scalar> scalars) {
    List<Kernel> kernels = Kernel.of(scalars, run);
    return then(batch -> {
      Vector[] values = Kernel.evaluateAll(kernels, batch);
      for (int i = 0; i < outputs.size(); i++) {
        batch.put(outputs.get(i), values[i]);
      }
    });
  }

  @Override
  public boolean next() {
    if (hasEnded) {
      return false;
    } else if (current == null) {
      // The first call adds a last step, so that errors in decoding also make a batch run again.
      then(this::decodeAll);
    } else if (source.isFull()) {
      hasEnded = true;
      return false;
    }
    if (current == null || returned == current.count()) {
      current = nextBatch();
      returned = 0;
      if (current == null) {
        return false;
      }
    }
    int row = current.row(returned++);
    source.moveTo(row);
    for (int i = 0; i < columns.length; i++) {
      run.set(slots.get(i), columns[i].get(row));
    }
    return true;
  }

  private void decodeAll(Batch batch) {
    slots = batch.slots();
    columns = new Vector[slots.size()];
    Arrays.setAll(columns, i -> batch.column(slots.get(i)));
  }

  /** The next rows that have passed all steps; null at the end. Don't mix it with {@link #next}. */
  public @Nullable Batch nextBatch() {
    while (!hasEnded) {
      Batch batch = (failed != null && repeated < failed.count()) ? repeatRow(failed) : read();
      if (batch != null && batch.count() > 0) {
        return batch;
      }
    }
    return null;
  }

  /**
   * Ends the page after this row of the last batch, if the page is full. Returns whether it has;
   * the caller then drops the batch's remaining rows.
   */
  public boolean endsAfter(int row) {
    source.moveTo(row);
    hasEnded = source.isFull();
    return hasEnded;
  }

  /**
   * Reads a batch, and runs the steps. Returns null if a step has failed or needs a large value;
   * the batch then runs again row by row. A cancelled query is not the fault of a row, so that
   * error is thrown at once.
   */
  private @Nullable Batch read() {
    List<RowBytes> rows = source.next();
    hasEnded = rows.isEmpty();
    try {
      return runSteps(decoder.apply(rows));
    } catch (SqlException | LargeValueException e) {
      if (e instanceof SqlException error && error.state() == SqlState.QUERY_CANCELED) {
        throw e;
      }
      // The steps have changed the first batch, so the rows are decoded anew.
      failed = decoder.apply(rows);
      repeated = 0;
      return null;
    }
  }

  /**
   * Runs the steps for the next row of a failed batch. An error now belongs to a row that the page
   * has really reached, and is thrown.
   *
   * <p>Returns null if the page ends instead. That happens if the page became full with the row
   * before, or if this row needs a large value and is left to the gateway.
   */
  private @Nullable Batch repeatRow(Batch all) {
    if (repeated > 0 && endsAfter(all.row(repeated - 1))) {
      return null;
    }
    Batch one = all.part(repeated, repeated + 1);
    repeated++;
    source.moveTo(one.row(0));
    try {
      return runSteps(one);
    } catch (LargeValueException e) {
      source.defer();
      hasEnded = true;
      return null;
    }
  }

  private Batch runSteps(Batch batch) {
    for (int i = 0; i < steps.size() && batch.count() > 0; i++) {
      batch.apply(steps.get(i));
    }
    return batch;
  }
}
