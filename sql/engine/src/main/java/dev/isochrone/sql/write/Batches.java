package dev.isochrone.sql.write;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import dev.isochrone.sql.spill.Memory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Divides rows into batches that suit one request, and the heap. */
public final class Batches {
  private static final int ROWS_MAX = 2_000;
  private static final int BYTES_MAX = 2 << 20;

  private Batches() {}

  /**
   * Returns the same rows, and shows each batch to an action before the caller gets that batch's
   * first row.
   */
  public static Iterator<@Nullable Object[]> peek(
      Iterator<@Nullable Object[]> rows, Consumer<List<@Nullable Object[]>> action) {
    return Iterators.concat(
        new AbstractIterator<Iterator<@Nullable Object[]>>() {
          @Override
          protected @Nullable Iterator<@Nullable Object[]> computeNext() {
            if (!rows.hasNext()) {
              return endOfData();
            }
            List<@Nullable Object[]> batch = take(rows);
            action.accept(batch);
            return batch.iterator();
          }
        });
  }

  /** Takes the next batch. It is empty at the end. */
  public static List<@Nullable Object[]> take(Iterator<@Nullable Object[]> rows) {
    return take(rows, BYTES_MAX);
  }

  public static List<@Nullable Object[]> take(Iterator<@Nullable Object[]> rows, int bytesMax) {
    List<@Nullable Object[]> batch = new ArrayList<>();
    for (long bytes = 0; batch.size() < ROWS_MAX && bytes < bytesMax && rows.hasNext(); ) {
      @Nullable Object[] row = rows.next();
      batch.add(row);
      bytes += Memory.sizeOf(Arrays.asList(row));
    }
    return batch;
  }
}
