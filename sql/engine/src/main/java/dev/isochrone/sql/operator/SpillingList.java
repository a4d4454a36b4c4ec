package dev.isochrone.sql.operator;

import com.google.common.collect.Lists;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.SpillFile;
import dev.isochrone.sql.spill.ValueCodec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A list of rows that can be read at any position, and may be larger than memory. Whenever its
 * memory is full, the rows go to the statement's temporary file, in blocks. The blocks that were
 * read last stay cached. All rows have the same number of values, at least one.
 */
final class SpillingList {
  private static final int BLOCK_BYTES = 16 << 10;

  /**
   * A window function reads at its current row and at both ends of its frame, so several blocks are
   * kept.
   */
  private static final int KEPT_BLOCKS = 8;

  private record Block(long from, long to) {}

  private final Memory.Account memory;

  /** The rows after the spilled ones, which are still in memory. */
  private final List<@Nullable Object[]> tail = new ArrayList<>();

  private final List<Block> blocks = new ArrayList<>(0);

  /** The position of each block's first row. */
  private final List<Integer> starts = new ArrayList<>(0);

  /** The cached blocks by their numbers, the least recently used first. */
  private final Map<Integer, List<@Nullable Object[]>> kept =
      new LinkedHashMap<>(KEPT_BLOCKS, 1, /* accessOrder= */ true);

  /** The number of rows in the file. */
  private int spilled;

  private int width;

  SpillingList(Memory.Account memory) {
    this.memory = memory;
  }

  int size() {
    return Math.addExact(spilled, tail.size());
  }

  void add(@Nullable Object[] row) {
    width = row.length;
    tail.add(memory.hold(row));
    if (memory.isFull()) {
      spill();
    }
  }

  private void spill() {
    SpillFile file = memory.file();
    for (var rows = tail.iterator(); rows.hasNext(); ) {
      ByteWriter out = new ByteWriter();
      for (starts.add(spilled); out.size() < BLOCK_BYTES && rows.hasNext(); spilled++) {
        ValueCodec.writeRow(out, rows.next());
      }
      blocks.add(new Block(file.size(), file.size() + out.size()));
      file.append(out.toBytes());
    }
    tail.clear();
    memory.clear();
  }

  @Nullable Object[] get(int position) {
    if (position >= spilled) {
      return tail.get(position - spilled);
    }
    int at = Collections.binarySearch(starts, position);
    int number = at < 0 ? -at - 2 : at;
    List<@Nullable Object[]> rows = kept.computeIfAbsent(number, this::read);
    if (kept.size() > KEPT_BLOCKS) {
      kept.remove(kept.keySet().iterator().next());
    }
    return rows.get(position - starts.get(number));
  }

  private List<@Nullable Object[]> read(int number) {
    Block block = blocks.get(number);
    return Lists.newArrayList(
        ValueCodec.readRows(memory.file().read(block.from(), block.to()), width));
  }
}
