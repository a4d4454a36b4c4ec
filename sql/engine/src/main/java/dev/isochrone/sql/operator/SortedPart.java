package dev.isochrone.sql.operator;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.AbstractIterator;
import com.google.common.primitives.ImmutableIntArray;
import com.google.common.primitives.ImmutableLongArray;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.SpillFile;
import dev.isochrone.sql.spill.ValueCodec;
import java.util.Comparator;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one part of a {@link SpilledIndex}, which is a hash join's table that is too large
 * for memory, and is divided into parts by hash. This class sorts the part by hash into blocks of
 * the statement's temporary file. Memory has the first hash of each block, so a search reads one
 * small block.
 */
final class SortedPart {
  static final int BLOCK_BYTES = 1 << 10;
  private static final int READ_BYTES_MAX = 32 << 10;

  private final SpillFile file;
  private final ImmutableIntArray firstHashes;

  /** The position of each block in the file, followed by the end of the last block. */
  private final ImmutableLongArray bounds;

  /**
   * Writes pairs of a hash and a row to the file. It sorts them in this account, which afterwards
   * counts only the memory of this object.
   */
  SortedPart(Iterator<Object[]> rows, Memory.Account memory) {
    Sorter sorter =
        new Sorter(Comparator.comparingLong(row -> (Long) requireNonNull(row[0])), memory);
    rows.forEachRemaining(sorter::add);
    Iterator<@Nullable Object[]> sorted = sorter.sorted();
    this.file = memory.file();
    ImmutableIntArray.Builder firsts = ImmutableIntArray.builder();
    ImmutableLongArray.Builder starts = ImmutableLongArray.builder();
    for (long start = -BLOCK_BYTES; sorted.hasNext(); ) {
      @Nullable Object[] row = sorted.next();
      int hash = ((Long) requireNonNull(row[0])).intValue();
      if (file.size() - start >= BLOCK_BYTES) {
        start = file.size();
        firsts.add(hash);
        starts.add(start);
      }
      file.append(new ByteWriter().u32(hash).bytes((Bytes) requireNonNull(row[1])).toBytes());
    }
    this.firstHashes = firsts.build();
    this.bounds = starts.add(file.size()).build();
    memory.clear();
    memory.add((long) bounds.length() * (Integer.BYTES + Long.BYTES));
  }

  Iterator<Bytes> find(int hash) {
    return new Rows(hash);
  }

  /**
   * The last block that begins with a lower hash, or else block 0. Its end may have rows of this
   * hash.
   */
  private int firstBlockOf(int hash) {
    int low = 0;
    for (int high = firstHashes.length(); high - low > 1; ) {
      int middle = (low + high) >>> 1;
      if (firstHashes.get(middle) < hash) {
        low = middle;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** The rows with one hash. */
  private final class Rows extends AbstractIterator<Bytes> {
    private final int wanted;
    private int next;
    private ByteReader block = new ByteReader(Bytes.EMPTY);

    Rows(int wanted) {
      this.wanted = wanted;
      this.next = firstBlockOf(wanted);
    }

    @Override
    protected @Nullable Bytes computeNext() {
      try {
        while (block.remaining() > 0 || advance()) {
          int hash = block.u32();
          if (hash >= wanted) {
            return hash > wanted ? endOfData() : block.bytes();
          }
          block.skip(block.count(1));
        }
      } catch (FormatException e) {
        throw ValueCodec.damaged();
      }
      return endOfData();
    }

    /** Reads the next blocks that can have the hash, several at once; false if there are none. */
    private boolean advance() {
      int first = next;
      while (next < firstHashes.length()
          && firstHashes.get(next) <= wanted
          && bounds.get(next) - bounds.get(first) < READ_BYTES_MAX) {
        next++;
      }
      if (next > first) {
        block = file.read(bounds.get(first), bounds.get(next));
      }
      return next > first;
    }
  }
}
