package dev.isochrone.sql.operator;

import com.google.common.primitives.ImmutableIntArray;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.PackedBytes;
import java.util.Iterator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the encoded rows of a {@link HashTable}, and finds them by hash. The rows of one hash keep
 * the order of their arrival. Rows that don't fit the memory go to a {@link SpilledIndex}. Once it
 * is built, several threads may search an index that is in memory.
 */
public abstract class RowIndex {
  /** The overhead of a row: its address, its link, and one and a half places of the table. */
  private static final int ROW_BYTES = PackedBytes.OVERHEAD_BYTES + 4 * Integer.BYTES;

  RowIndex() {}

  /** The rows with this hash, whose keys may still differ. */
  abstract Iterator<Bytes> find(int hash);

  /** False only if no row has this hash. */
  boolean mayHave(int hash) {
    return true;
  }

  /**
   * At least the rows that have the same hash as a later row. Only these can have the key of
   * another row.
   */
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
    /** A bit in a place of the table. It is set if several rows have the place's hash. */
    private static final long HAS_MORE = 1L << 31;

    private final PackedBytes rows;

    /**
     * Each place has a hash in its high half. Its low half has {@code HAS_MORE} and the link to the
     * first row, or else the address of the only row plus one. An address locates the row's bytes
     * in {@code rows} directly, whereas a position is its index there. An empty place is 0.
     */
    private final long[] places;

    /** For each row, the link to the next row with the same hash. */
    private final int[] links;

    InMemory(int[] hashes, PackedBytes rows) {
      this.rows = rows;
      this.places = new long[hashes.length + hashes.length / 2 + 1];
      this.links = new int[hashes.length];
      // Inserts the last row first, so that each chain has the order of arrival.
      for (int i = hashes.length - 1; i >= 0; i--) {
        int at = placeOf(hashes[i]);
        links[i] = linkIn(places[at]);
        places[at] = ((long) hashes[i] << Integer.SIZE) + (links[i] == 0 ? 0 : HAS_MORE) + i + 1;
      }
      // For a hash with one row, replaces the row's position by its address.
      for (int at = 0; at < places.length; at++) {
        if (places[at] != 0 && (places[at] & HAS_MORE) == 0) {
          int row = linkIn(places[at]) - 1;
          places[at] += rows.addressOf(row) - row;
        }
      }
    }

    /** Where the table has a hash, or would have it. */
    private int placeOf(int hash) {
      // The multiplication by SPREAD mixes the hash. Multiplying by the table's length and keeping
      // the high half then maps it to a place, without a division.
      int at =
          (int)
              ((Integer.toUnsignedLong(hash * HashTable.SPREAD) * places.length) >>> Integer.SIZE);
      while (places[at] != 0 && (int) (places[at] >> Integer.SIZE) != hash) {
        at = at + 1 == places.length ? 0 : at + 1;
      }
      return at;
    }

    /**
     * The low half of a place without {@code HAS_MORE}: a link, or the only row's address plus one.
     */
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
          // For a hash with only one row, this is the row's address, and otherwise its position.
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
