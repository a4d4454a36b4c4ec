package dev.isochrone.sql.operator;

import com.google.common.primitives.ImmutableIntArray;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.PackedBytes;
import java.util.Iterator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The encoded rows of a hash table, in the order of their arrival. If they don't fit its memory, it
 * {@linkplain SpilledIndex spills}. Once it is built, several threads may search an index that is
 * in memory.
 */
public abstract class RowIndex {
  /** Its address and link, and one and a half places of the table. */
  private static final int ROW_BYTES = PackedBytes.OVERHEAD_BYTES + 4 * Integer.BYTES;

  RowIndex() {}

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
    private @Nullable SpilledIndex overflow;

    /** It spills beyond so many bytes, or earlier if its memory is full. */
    Builder(Memory.Account memory, long bytesMax) {
      this.bytesMax = bytesMax;
      this.memory = memory;
    }

    void add(int hash, Bytes row) {
      if (overflow != null) {
        overflow.add(hash, row);
        return;
      }
      hold(hash, row);
      if (memory.isFull() || memory.bytes() > bytesMax) {
        spill();
      }
    }

    /** Adds a row without spilling. */
    void hold(int hash, Bytes row) {
      hashes.add(hash);
      rows.add(row);
      memory.add(ROW_BYTES + row.length());
    }

    private void spill() {
      long held = memory.bytes();
      memory.clear();
      overflow = new SpilledIndex(memory, held);
      ImmutableIntArray earlier = hashes.build();
      for (int i = 0; i < rows.size(); i++) {
        add(earlier.get(i), rows.get(i));
      }
      hashes = ImmutableIntArray.builder();
      rows = new PackedBytes();
    }

    RowIndex build() {
      if (overflow == null) {
        return new InMemory(hashes.build().toArray(), rows);
      }
      overflow.finish();
      return overflow;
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
}
