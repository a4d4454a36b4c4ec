package dev.isochrone.sql.operator;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.primitives.ImmutableLongArray;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.SpillFile;
import dev.isochrone.sql.spill.ValueCodec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Sorts any number of rows, stably. When its memory is full, it writes the rows so far to the
 * statement's file as a sorted <b>run</b>. At the end it merges the runs.
 */
final class Sorter {
  /** Under a limit, so many unwanted rows may pile up before they are sorted and dropped. */
  private static final int SURPLUS_MIN = 1_024;

  private static final int BLOCK_BYTES = 16 << 10;

  /** What a merge reads at once, from all its runs together. */
  private static final int MERGED_BYTES_MAX = 2 << 20;

  /** A row that remembers its run, because the earlier run wins among equals. */
  @SuppressWarnings("ArrayRecordComponent")
  private record Head(@Nullable Object[] row, int run) {}

  private final Comparator<@Nullable Object[]> order;
  private final long wanted;
  private final Memory.Account memory;
  private List<@Nullable Object[]> rows = new ArrayList<>();

  /** For each run, where its blocks begin in the file, and where the last one ends. */
  private List<ImmutableLongArray> runs = new ArrayList<>(0);

  private int width;
  private int largestBlock = BLOCK_BYTES;

  Sorter(Comparator<@Nullable Object[]> order, Memory.Account memory) {
    this(order, Long.MAX_VALUE, memory);
  }

  /** Creates a sorter that returns only the first {@code wanted} rows of the order. */
  Sorter(Comparator<@Nullable Object[]> order, long wanted, Memory.Account memory) {
    this.order = order;
    this.wanted = wanted;
    this.memory = memory;
  }

  /** All rows have the same number of values, at least one. */
  void add(@Nullable Object[] row) {
    width = row.length;
    rows.add(memory.hold(row));
    if (memory.isFull()) {
      spill();
    } else if (rows.size() - wanted > Math.max(wanted, SURPLUS_MIN)) {
      sortAndTrim();
      memory.clear();
      rows.forEach(memory::hold);
    }
  }

  /** Ends the input. */
  Iterator<@Nullable Object[]> sorted() {
    if (runs.isEmpty()) {
      sortAndTrim();
      return rows.iterator();
    }
    spill();
    int runsMax = Math.max(2, MERGED_BYTES_MAX / largestBlock);
    while (runs.size() > runsMax) {
      runs = Lists.partition(runs, runsMax).stream().map(some -> write(merge(some))).toList();
    }
    return merge(runs);
  }

  private void sortAndTrim() {
    rows.sort(order);
    rows.subList((int) Math.min(wanted, rows.size()), rows.size()).clear();
  }

  private void spill() {
    sortAndTrim();
    runs.add(write(rows.iterator()));
    rows = new ArrayList<>();
    memory.clear();
  }

  private ImmutableLongArray write(Iterator<@Nullable Object[]> sorted) {
    SpillFile file = memory.file();
    ImmutableLongArray.Builder bounds = ImmutableLongArray.builder().add(file.size());
    while (sorted.hasNext()) {
      ByteWriter block = new ByteWriter();
      while (block.size() < BLOCK_BYTES && sorted.hasNext()) {
        ValueCodec.writeRow(block, sorted.next());
      }
      largestBlock = Math.max(largestBlock, block.size());
      file.append(block.toBytes());
      bounds.add(file.size());
    }
    return bounds.build();
  }

  private Iterator<@Nullable Object[]> merge(List<ImmutableLongArray> some) {
    List<Iterator<Head>> heads = new ArrayList<>();
    for (ImmutableLongArray bounds : some) {
      int run = heads.size();
      heads.add(Iterators.transform(read(bounds), row -> new Head(row, run)));
    }
    Iterator<Head> all =
        Iterators.mergeSorted(
            heads, Comparator.comparing(Head::row, order).thenComparingInt(Head::run));
    return Iterators.transform(
        wanted > Integer.MAX_VALUE ? all : Iterators.limit(all, (int) wanted), Head::row);
  }

  private Iterator<@Nullable Object[]> read(ImmutableLongArray bounds) {
    return Iterators.concat(
        Iterators.transform(
            IntStream.range(1, bounds.length()).iterator(),
            i -> ValueCodec.readRows(memory.file().read(bounds.get(i - 1), bounds.get(i)), width)));
  }
}
