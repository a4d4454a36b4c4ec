package dev.isochrone.sql.spill;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.hash.BloomFilter;
import com.google.common.hash.Funnels;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.ScanDirection;
import java.lang.ref.SoftReference;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A piece of a {@link SortedRun}: about 480 KiB of sorted cells in a temporary file, divided into
 * blocks. A {@link Cell} is one numbered write of a row. Cells are ordered by key, and then from
 * new to old. A <b>position</b> is a cell without its document, which serves only for comparisons.
 *
 * <p>An index in the heap has the position of each block's last cell, and takes about a hundredth
 * of the segment's size. A Bloom filter of the keys is built by the first lookup, so rows that are
 * only scanned have none.
 */
final class Segment {
  /**
   * A segment ends with the first block that reaches this size. It then mostly stays below the size
   * that G1 treats as humongous.
   */
  private static final int BYTES_MAX = 480 << 10;

  private static final int BLOCK_BYTES_MIN = 8 << 10;
  private static final int BLOCK_BYTES_PER_KEY_BYTE = 100;
  private static final double FALSE_POSITIVES = 0.005;

  private record Block(int number, List<Cell> cells) {}

  private final SegmentFiles.Place place;

  /** The position of each block's last cell. */
  private final List<Cell> lasts = new ArrayList<>();

  /** The offset at which each block begins, and finally the segment's size. */
  private final List<Integer> offsets = new ArrayList<>(List.of(0));

  private @Nullable SoftReference<BloomFilter<byte[]>> filter;
  private @Nullable WeakReference<Block> lastRead;

  /**
   * Takes cells from a sorted iterator, which must not be empty, until the segment is full, and
   * writes them.
   */
  Segment(Iterator<Cell> cells, SegmentFiles files) {
    ByteWriter out = new ByteWriter(BYTES_MAX + 2 * BLOCK_BYTES_MIN);
    while (cells.hasNext() && bytes() < BYTES_MAX) {
      Cell cell = cells.next();
      cell.writeTo(out);

      if (out.size() - bytes() >= blockBytes(cell) || !cells.hasNext()) {
        lasts.add(cell.position());
        offsets.add(out.size());
      }
    }
    this.place = files.write(out.toBytes());
  }

  /**
   * The size at which a block ends, if this is its last cell. It grows with the key, which keeps
   * the index small.
   */
  static int blockBytes(Cell cell) {
    return BLOCK_BYTES_MIN + BLOCK_BYTES_PER_KEY_BYTE * cell.key().length();
  }

  SegmentFiles.Place place() {
    return place;
  }

  int bytes() {
    return offsets.get(lasts.size());
  }

  Cell last() {
    return lasts.get(lasts.size() - 1);
  }

  boolean mayContain(Bytes key) {
    BloomFilter<byte[]> keys = filter == null ? null : filter.get();
    if (keys == null) {
      List<Cell> cells = Lists.newArrayList(read(0, lasts.size()));
      keys = BloomFilter.create(Funnels.byteArrayFunnel(), cells.size(), FALSE_POSITIVES);
      for (Cell cell : cells) {
        keys.put(cell.key().shared());
      }
      filter = new SoftReference<>(keys);
    }
    return keys.mightContain(key.shared());
  }

  /** The cells from a position on, or backwards those before it. */
  Iterator<Cell> from(Cell start, ScanDirection direction) {
    return concat(
        lasts,
        start,
        direction,
        number -> {
          // A block that lies wholly after the start needs no search, and is decoded lazily.
          if (direction == ScanDirection.ASCENDING
              && number > 0
              && start.isBefore(lasts.get(number - 1))) {
            return read(number, number + 1);
          }
          List<Cell> cells = block(number);
          int at = search(cells, start);
          return direction == ScanDirection.ASCENDING
              ? cells.listIterator(at)
              : Lists.reverse(cells.subList(0, at)).iterator();
        });
  }

  /**
   * Concatenates numbered parts lazily, beginning with the part that contains a position. The parts
   * are the blocks of a segment, or the segments of a run.
   *
   * @param lasts the last cell of each part
   */
  static Iterator<Cell> concat(
      List<Cell> lasts, Cell start, ScanDirection direction, IntFunction<Iterator<Cell>> part) {
    int at = search(lasts, start);
    IntStream numbers =
        direction == ScanDirection.ASCENDING
            ? IntStream.range(at, lasts.size())
            : IntStream.iterate(Math.min(at, lasts.size() - 1), i -> i >= 0, i -> i - 1);
    return Iterators.concat(Iterators.transform(numbers.iterator(), part::apply));
  }

  /** The number of cells before a position. */
  static int search(List<Cell> sorted, Cell position) {
    int at = Collections.binarySearch(sorted, position);
    return at < 0 ? -at - 1 : at;
  }

  private List<Cell> block(int number) {
    Block block = lastRead == null ? null : lastRead.get();
    if (block == null || block.number() != number) {
      block = new Block(number, Lists.newArrayList(read(number, number + 1)));
      lastRead = new WeakReference<>(block);
    }
    return block.cells();
  }

  private Iterator<Cell> read(int fromBlock, int toBlock) {
    return Cell.readAll(
        place
            .file()
            .read(place.from() + offsets.get(fromBlock), place.from() + offsets.get(toBlock)));
  }
}
