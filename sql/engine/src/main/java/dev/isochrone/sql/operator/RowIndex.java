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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The encoded rows of a hash table, in the order of their arrival. If they don't fit its memory, it
 * sorts them by hash into the statement's file, and a search reads one small block. Once it is
 * built, several threads may search an index that is in memory.
 */
public abstract class RowIndex {
  private static final int ROW_BYTES = 40;

  private RowIndex() {}

  /** The rows with this hash, whose keys may still differ. */
  abstract Iterator<Bytes> find(int hash);

  /** False only if no row has this hash. */
  boolean mayHave(int hash) {
    return true;
  }

  /** At least the rows that have the hash of a later row. */
  Iterator<Bytes> colliding() {
    return all();
  }

  public abstract Iterator<Bytes> all();

  abstract boolean isEmpty();

  public boolean isInMemory() {
    return this instanceof InMemory;
  }

  /** Collects rows. */
  static final class Builder {
    private final Memory.Account memory;
    private final long bytesMax;
    private ImmutableIntArray.Builder hashes = ImmutableIntArray.builder();
    private List<Bytes> rows = new ArrayList<>();
    private @Nullable Sorter overflow;

    /** It spills beyond so many bytes, or earlier if its memory is full. */
    Builder(Memory.Account memory, long bytesMax) {
      this.bytesMax = bytesMax;
      this.memory = memory;
    }

    void add(int hash, Bytes row) {
      if (overflow != null) {
        overflow.add(new Object[] {(long) hash, row});
        return;
      }
      hashes.add(hash);
      rows.add(row);
      memory.add(ROW_BYTES + row.length());
      if (memory.isFull() || memory.bytes() > bytesMax) {
        spill();
      }
    }

    private void spill() {
      memory.clear();
      overflow = new Sorter(Comparator.comparingLong(row -> (Long) requireNonNull(row[0])), memory);
      ImmutableIntArray earlier = hashes.build();
      for (int i = 0; i < rows.size(); i++) {
        add(earlier.get(i), rows.set(i, Bytes.EMPTY));
      }
      hashes = ImmutableIntArray.builder();
      rows = List.of();
    }

    RowIndex build() {
      return overflow == null
          ? new InMemory(hashes.build().toArray(), rows)
          : new OnDisk(overflow.sorted(), memory);
    }
  }

  /** Chains of rows. A link is a row's position plus one, and 0 ends a chain. */
  private static final class InMemory extends RowIndex {
    private final int[] hashes;
    private final List<Bytes> rows;
    private final int[] heads;
    private final int[] links;

    InMemory(int[] hashes, List<Bytes> rows) {
      this.hashes = hashes;
      this.rows = rows;
      this.heads = new int[2 * Integer.highestOneBit(hashes.length + 1)];
      this.links = new int[hashes.length];
      for (int i = hashes.length - 1; i >= 0; i--) {
        links[i] = heads[bucket(hashes[i])];
        heads[bucket(hashes[i])] = i + 1;
      }
    }

    private int bucket(int hash) {
      return hash & (heads.length - 1);
    }

    /** The first link of a chain whose row has this hash. */
    private int seek(int first, int hash) {
      int link = first;
      while (link != 0 && hashes[link - 1] != hash) {
        link = links[link - 1];
      }
      return link;
    }

    @Override
    boolean mayHave(int hash) {
      return seek(heads[bucket(hash)], hash) != 0;
    }

    @Override
    Iterator<Bytes> colliding() {
      return IntStream.range(0, hashes.length)
          .filter(row -> seek(links[row], hashes[row]) != 0)
          .mapToObj(rows::get)
          .iterator();
    }

    @Override
    Iterator<Bytes> find(int hash) {
      return new Iterator<>() {
        private int link = seek(heads[bucket(hash)], hash);

        @Override
        public boolean hasNext() {
          return link != 0;
        }

        @Override
        public Bytes next() {
          int row = link - 1;
          link = seek(links[row], hash);
          return rows.get(row);
        }
      };
    }

    @Override
    public Iterator<Bytes> all() {
      return rows.iterator();
    }

    @Override
    boolean isEmpty() {
      return rows.isEmpty();
    }
  }

  /** Blocks of rows, each row after its hash. Memory has the first hash of each block. */
  private static final class OnDisk extends RowIndex {
    private static final int BLOCK_BYTES = 1 << 10;

    private final SpillFile file;
    private final ImmutableIntArray firstHashes;
    private final ImmutableLongArray bounds;

    OnDisk(Iterator<@Nullable Object[]> sorted, Memory.Account memory) {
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

    @Override
    Iterator<Bytes> find(int hash) {
      int low = 0;
      for (int high = firstHashes.length(); high - low > 1; ) {
        int middle = (low + high) >>> 1;
        if (firstHashes.get(middle) < hash) {
          low = middle;
        } else {
          high = middle;
        }
      }
      return read(low, hash, hash);
    }

    @Override
    public Iterator<Bytes> all() {
      return read(0, Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    private Iterator<Bytes> read(int firstBlock, int least, int greatest) {
      return new AbstractIterator<>() {
        private int next = firstBlock;
        private ByteReader block = new ByteReader(Bytes.EMPTY);

        @Override
        protected @Nullable Bytes computeNext() {
          try {
            while (block.remaining() > 0 || advance()) {
              int hash = block.u32();
              if (hash >= least) {
                return hash > greatest ? endOfData() : block.bytes();
              }
              block.skip(block.count(1));
            }
          } catch (FormatException e) {
            throw ValueCodec.damaged();
          }
          return endOfData();
        }

        private boolean advance() {
          boolean hasNext = next < firstHashes.length() && firstHashes.get(next) <= greatest;
          if (hasNext) {
            block = file.read(bounds.get(next), bounds.get(next + 1));
            next++;
          }
          return hasNext;
        }
      };
    }

    @Override
    boolean isEmpty() {
      return false;
    }
  }
}
