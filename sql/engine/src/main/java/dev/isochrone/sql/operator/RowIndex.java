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
import dev.isochrone.sql.spill.PackedBytes;
import dev.isochrone.sql.spill.SpillFile;
import dev.isochrone.sql.spill.ValueCodec;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The encoded rows of a hash table, in the order of their arrival. If they don't fit its memory, it
 * sorts them by hash into the statement's file, and a search reads one small block. Many searches
 * are {@linkplain PartitionedSearches prepared together}. Once it is built, several threads may
 * search an index that is in memory.
 */
public abstract class RowIndex {
  /** Its address and link, and one and a half places of the table. */
  private static final int ROW_BYTES = PackedBytes.OVERHEAD_BYTES + 4 * Integer.BYTES;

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
    private PackedBytes rows = new PackedBytes();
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
      hold(hash, row);
      if (memory.isFull() || memory.bytes() > bytesMax) {
        spill();
      }
    }

    private void hold(int hash, Bytes row) {
      hashes.add(hash);
      rows.add(row);
      memory.add(ROW_BYTES + row.length());
    }

    private void spill() {
      memory.clear();
      overflow = new Sorter(Comparator.comparingLong(row -> (Long) requireNonNull(row[0])), memory);
      ImmutableIntArray earlier = hashes.build();
      for (int i = 0; i < rows.size(); i++) {
        add(earlier.get(i), rows.get(i));
      }
      hashes = ImmutableIntArray.builder();
      rows = new PackedBytes();
    }

    RowIndex build() {
      return overflow == null
          ? new InMemory(hashes.build().toArray(), rows)
          : new OnDisk(overflow.sorted(), memory);
    }
  }

  /**
   * A table of hashes with linear probing, and chains of the rows with equal hashes. A search for a
   * unique key reads one place of the table, and then its row. A link is a row's position plus one,
   * and 0 ends a chain.
   */
  private static final class InMemory extends RowIndex {
    /** In a place of the table: whether its first row has a link. */
    private static final long HAS_MORE = 1L << 31;

    private final PackedBytes rows;

    /**
     * Each has a hash in its high half, and then the link to its first row, or the address of its
     * only row plus one. 0 if it is empty.
     */
    private final long[] places;

    private final int[] links;

    InMemory(int[] hashes, PackedBytes rows) {
      this.rows = rows;
      this.places = new long[hashes.length + hashes.length / 2 + 1];
      this.links = new int[hashes.length];
      for (int i = hashes.length - 1; i >= 0; i--) {
        int at = placeOf(hashes[i]);
        links[i] = linkIn(places[at]);
        places[at] = ((long) hashes[i] << Integer.SIZE) + (links[i] == 0 ? 0 : HAS_MORE) + i + 1;
      }
      for (int at = 0; at < places.length; at++) {
        if (places[at] != 0 && (places[at] & HAS_MORE) == 0) {
          int row = linkIn(places[at]) - 1;
          places[at] += rows.addressOf(row) - row;
        }
      }
    }

    /** Where the table has a hash, or would have it. */
    private int placeOf(int hash) {
      // The hashes of one part of a spilled table share their high bits.
      int at =
          (int)
              ((Integer.toUnsignedLong(hash * HashTable.SPREAD) * places.length) >>> Integer.SIZE);
      while (places[at] != 0 && (int) (places[at] >> Integer.SIZE) != hash) {
        at = at + 1 == places.length ? 0 : at + 1;
      }
      return at;
    }

    private static int linkIn(long place) {
      return (int) (place & (HAS_MORE - 1));
    }

    @Override
    boolean mayHave(int hash) {
      return places[placeOf(hash)] != 0;
    }

    @Override
    Iterator<Bytes> colliding() {
      return IntStream.range(0, links.length)
          .filter(row -> links[row] != 0)
          .mapToObj(rows::get)
          .iterator();
    }

    @Override
    Iterator<Bytes> find(int hash) {
      long place = places[placeOf(hash)];
      return new Iterator<>() {
        private int link = linkIn(place);

        @Override
        public boolean hasNext() {
          return link != 0;
        }

        @Override
        public Bytes next() {
          int row = link - 1;
          boolean isOnly = (place & HAS_MORE) == 0;
          link = isOnly ? 0 : links[row];
          return isOnly ? rows.at(row) : rows.get(row);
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
  static final class OnDisk extends RowIndex {
    private static final int BLOCK_BYTES = 1 << 10;
    private static final int READ_BYTES_MAX = 32 << 10;

    private final SpillFile file;
    private final ImmutableIntArray firstHashes;
    private final ImmutableLongArray bounds;
    private long searches;
    private @Nullable PartitionedSearches prepared;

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

    /** Whether single searches have read so much that one pass over all rows pays. */
    boolean isWorthPartitioning() {
      return searches > firstHashes.length() / 2;
    }

    /** Divides the rows into parts of about this size, and returns the least hash of each. */
    int[] divide(long partBytes) {
      int blocks = (int) Math.max(1, partBytes * firstHashes.length() / bytes());
      return IntStream.iterate(0, block -> block < firstHashes.length(), block -> block + blocks)
          .map(block -> block == 0 ? Integer.MIN_VALUE : firstHashes.get(block))
          .distinct()
          .toArray();
    }

    long bytes() {
      return bounds.get(bounds.length() - 1) - bounds.get(0);
    }

    /** The rows with these hashes; empty if they don't fit the memory. */
    Optional<RowIndex> load(int least, int greatest, Memory.Account memory) {
      Builder part = new Builder(memory, Long.MAX_VALUE);
      for (Rows rows = new Rows(least, greatest); rows.hasNext(); ) {
        Bytes row = requireNonNull(rows.next());
        part.hold(rows.hash, row);
        if (memory.isFull()) {
          return Optional.empty();
        }
      }
      return Optional.of(part.build());
    }

    /** Lets searches take their rows from there, as long as they come in the announced order. */
    void use(PartitionedSearches next) {
      prepared = next;
      searches = 0;
    }

    @Override
    Iterator<Bytes> find(int hash) {
      List<Bytes> known = prepared == null ? null : prepared.find(hash);
      if (known != null) {
        return known.iterator();
      }
      searches++;
      return new Rows(hash, hash);
    }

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

    @Override
    public Iterator<Bytes> all() {
      return new Rows(Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    /** The rows in a range of hashes. */
    private final class Rows extends AbstractIterator<Bytes> {
      private final int least;
      private final int greatest;
      private int next;
      private ByteReader block = new ByteReader(Bytes.EMPTY);

      /** That of the last row that was read. */
      private int hash;

      Rows(int least, int greatest) {
        this.least = least;
        this.greatest = greatest;
        this.next = firstBlockOf(least);
      }

      @Override
      protected @Nullable Bytes computeNext() {
        try {
          while (block.remaining() > 0 || advance()) {
            hash = block.u32();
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
        int first = next;
        while (next < firstHashes.length()
            && firstHashes.get(next) <= greatest
            && bounds.get(next) - bounds.get(first) < READ_BYTES_MAX) {
          next++;
        }
        if (next > first) {
          block = file.read(bounds.get(first), bounds.get(next));
        }
        return next > first;
      }
    }

    @Override
    boolean isEmpty() {
      return false;
    }
  }
}
