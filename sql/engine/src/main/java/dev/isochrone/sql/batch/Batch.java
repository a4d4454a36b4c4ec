package dev.isochrone.sql.batch;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.ColumnReader;
import dev.isochrone.sql.schema.RowBytes;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.type.Type;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A batch of scanned rows, numbered from 0, over which a plan's <b>fragment</b>, the part that runs
 * at the partitions, computes column by column. A <b>slot</b> here names a stored or computed
 * column, and is unrelated to the slots of partitions. The <b>selection</b> lists the rows that
 * have passed all filters so far. A column is decoded into a {@code Vector} at its first use, and
 * only for the rows that are selected then. Not thread-safe.
 */
public final class Batch {
  /** The rows and their vectors should stay in the processor's cache. */
  public static final int ROWS_MAX = 256;

  /**
   * If one step computes more bytes for a batch, {@code hold} fails, and the batch runs again row
   * by row.
   */
  private static final int COMPUTED_BYTES_MAX = 1 << 20;

  private final StoredColumns stored;
  private final Map<ValueSlot, Vector> vectors = new LinkedHashMap<>();
  private final int[] selection;
  private int count;
  private long computedBytes;

  private Batch(StoredColumns stored, int[] selection) {
    this.stored = stored;
    this.selection = selection;
    this.count = selection.length;
  }

  /** Selects all rows but the chunks of large values. The reader has a column for each slot. */
  public static Batch of(List<RowBytes> rows, List<ValueSlot> slots, ColumnReader reader) {
    Batch batch = new Batch(new StoredColumns(rows, slots, reader), new int[rows.size()]);
    batch.count = 0;
    for (int row = 0; row < rows.size(); row++) {
      if (!rows.get(row).isChunk()) {
        batch.selection[batch.count++] = row;
      }
    }
    return batch;
  }

  /**
   * A batch with the same rows and vectors, which selects only the rows between two positions of
   * this selection.
   */
  public Batch part(int from, int to) {
    Batch part = new Batch(stored, Arrays.copyOfRange(selection, from, to));
    part.vectors.putAll(vectors);
    return part;
  }

  /** The number of selected rows. */
  public int count() {
    return count;
  }

  /** The row at a position of the selection, which ascends. */
  public int row(int position) {
    return selection[position];
  }

  public void retain(IntPredicate isKept) {
    int kept = 0;
    for (int i = 0; i < count; i++) {
      int row = selection[i];
      selection[kept] = row;
      kept += isKept.test(row) ? 1 : 0;
    }
    count = kept;
  }

  /** Keeps the rows for which a condition is true. */
  public void filter(Kernel condition) {
    if (count > 0) {
      retain(condition.evaluate(this)::isTrue);
    }
  }

  /** The values of a slot for the selected rows; nulls if nothing fills it. */
  public Vector column(ValueSlot slot) {
    return vectors.computeIfAbsent(slot, any -> stored.decode(slot, this));
  }

  /** Fills a slot for the selected rows. */
  public void put(ValueSlot slot, Vector values) {
    vectors.put(slot, values);
  }

  /** A vector of nulls. */
  public Vector newVector(Type type) {
    return new Vector(type, size());
  }

  /** The number of all rows. */
  public int size() {
    return stored.size();
  }

  /** The slots that its rows fill. */
  List<ValueSlot> slots() {
    Set<ValueSlot> slots = new LinkedHashSet<>(stored.slots());
    slots.addAll(vectors.keySet());
    return List.copyOf(slots);
  }

  /**
   * Runs one step of the fragment over the batch. Each step has its own budget for {@code hold}.
   */
  void apply(Consumer<Batch> step) {
    computedBytes = 0;
    step.accept(this);
  }

  /**
   * Counts the memory of a value that a step has computed, and throws above the limit. With several
   * selected rows, every value counts against {@code COMPUTED_BYTES_MAX}, and the caller can run
   * the batch again row by row. With one selected row, only texts and byte strings count, against
   * the larger limit of {@link Execution#evaluate}.
   */
  public void hold(@Nullable Object value) {
    if (count > 1 || value instanceof String || value instanceof Bytes) {
      computedBytes += Memory.sizeOf(value);
      if (computedBytes > (count > 1 ? COMPUTED_BYTES_MAX : Memory.BYTES_MAX)) {
        throw Memory.tooMuch("compute one row");
      }
    }
  }
}
