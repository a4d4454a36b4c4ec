package dev.isochrone.sql.spill;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterators;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.sql.error.SqlException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A list of any number of rows, in the order in which they were added. The newest rows, the
 * <b>tail</b>, are in the heap. A tail that grows large is appended as a block to the temporary
 * file of the spool's {@code Memory}. While the disk is full, the rows stay in the heap, up to the
 * memory's limit. Not thread-safe.
 */
public final class RowSpool implements Iterable<@Nullable Object[]> {
  private static final int TAIL_BYTES_MAX = 256 << 10;
  private static final int IDLE_TAIL_BYTES_MAX = 32 << 10;

  /** A spilled tail: {@code count} rows between two positions of the file. */
  private record Block(long from, long to, int count) {}

  private final Memory.Account memory;

  /** By the numbers of their first rows. */
  private final NavigableMap<Long, Block> blocks = new TreeMap<>();

  private final List<@Nullable Object[]> tail = new ArrayList<>();

  /** The number of rows in the blocks. */
  private long spilled;

  private int tailBytesMax = TAIL_BYTES_MAX;

  /**
   * Why the tail could not spill. The spool tries again when the tail has doubled, at {@code
   * retryBytes}. That field is 0 after a spill that has worked, and {@code Long.MAX_VALUE} if the
   * memory may not use a file.
   */
  private @Nullable SqlException diskFailure;

  private long retryBytes;

  /** The rows last until the memory is released. */
  public RowSpool(Memory memory) {
    this(memory, new Object());
  }

  /**
   * Creates a spool that reuses an owner's account in the memory, which ends that owner's earlier
   * spool.
   */
  public RowSpool(Memory memory, Object owner) {
    this.memory = memory.open(owner);
    this.retryBytes = memory.canSpill() ? 0 : Long.MAX_VALUE;
  }

  /** A spool with small blocks, for rows that may wait long for their reader. */
  public static RowSpool ofCursor(Memory memory) {
    RowSpool spool = new RowSpool(memory);
    spool.tailBytesMax = IDLE_TAIL_BYTES_MAX;
    return spool;
  }

  public long size() {
    return spilled + tail.size();
  }

  public void add(@Nullable Object[] row) {
    try {
      tail.add(memory.hold(row));
    } catch (SqlException e) {
      // If the memory ran out because the tail could not spill, the disk is the real cause.
      throw diskFailure == null ? e : diskFailure;
    }
    // Spill if no retry is pending at a greater size, and the tail is either too large or should
    // give its memory to the other users of the `Memory`.
    if (memory.bytes() > retryBytes && (memory.bytes() > tailBytesMax || memory.isFull())) {
      // Other users of the `Memory` share its file, and a failed write loses all buffered bytes. So
      // theirs are flushed here, outside the `try`. A failure in `spill` then loses only a copy of
      // the tail, which stays in the heap.
      memory.flush(); // Losing the bytes of other parts must fail the statement.
      try {
        spill();
        diskFailure = null;
      } catch (SqlException e) {
        diskFailure = e;
      }
      retryBytes = 2 * memory.bytes();
    }
  }

  private void spill() {
    ByteWriter out = new ByteWriter();
    tail.forEach(row -> ValueCodec.write(out, Arrays.asList(row)));
    SpillFile file = memory.file();
    long from = file.size();
    file.append(out.toBytes());
    file.flush();
    blocks.put(spilled, new Block(from, file.size(), tail.size()));
    spilled += tail.size();
    tail.clear();
    memory.clear();
  }

  /**
   * Keeps the first rows. It can't fail, because it leaves the file alone: the block that has the
   * new end keeps its bytes, and only gets a lower count.
   */
  public void truncate(long size) {
    tail.subList((int) Math.max(0, size - spilled), tail.size()).clear();
    if (size < spilled) {
      long first = blockOf(size);
      Block cut = requireNonNull(blocks.get(first));
      blocks.tailMap(first).clear();
      blocks.put(first, new Block(cut.from(), cut.to(), (int) (size - first)));
      spilled = size;
    }
  }

  @Override
  public Iterator<@Nullable Object[]> iterator() {
    return spilled == 0 ? tail.iterator() : from(0);
  }

  /** The rows from this number on. The spool must not change while they are read. */
  public Iterator<@Nullable Object[]> from(long number) {
    long first = blockOf(number);
    Iterator<@Nullable Object[]> rows =
        Iterators.concat(
            Iterators.concat(
                Iterators.transform(blocks.subMap(first, spilled).values().iterator(), this::read)),
            tail.iterator());
    Iterators.advance(rows, (int) (number - first));
    return rows;
  }

  /** The number of the first row in the block or tail that has this row. */
  private long blockOf(long number) {
    return number < spilled ? requireNonNull(blocks.floorKey(number)) : spilled;
  }

  private Iterator<@Nullable Object[]> read(Block block) {
    Iterator<@Nullable Object[]> records =
        ValueCodec.readRows(memory.file().read(block.from(), block.to()), 1);
    return Iterators.transform(
        Iterators.limit(records, block.count()),
        one -> ((List<?>) requireNonNull(one[0])).toArray());
  }
}
