package dev.isochrone.zone.store.memory;

import com.google.common.primitives.Longs;
import dev.isochrone.model.bytes.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The addresses of a memtable's first rows, ascending by key. Immutable.
 *
 * <p>They are in two runs. New rows join the short one, which joins the long one when its length
 * exceeds the square root of that one's. So a scan after each new row does not copy all addresses.
 */
final class SortedIndex {
  static final SortedIndex EMPTY = new SortedIndex(new long[0], new long[0]);

  /** Reads the keys of rows. */
  interface Keys {
    Bytes keyOf(long row);

    /** The first position from this one on whose key is not below the given key. */
    int firstAtOrAfter(long[] ascending, int from, Bytes key);
  }

  /**
   * Has the key's first bytes as a number, which decides most comparisons without reading the key.
   */
  private record KeyedAddress(long head, Bytes key, long row) {
    KeyedAddress(Bytes key, long row) {
      this(Longs.fromByteArray(Arrays.copyOf(key.shared(), Long.BYTES)), key, row);
    }
  }

  private final long[] longRun;
  private final long[] shortRun;

  private SortedIndex(long[] longRun, long[] shortRun) {
    this.longRun = longRun;
    this.shortRun = shortRun;
  }

  int size() {
    return longRun.length + shortRun.length;
  }

  /** The two runs, which the caller must not change. */
  List<long[]> runs() {
    return List.of(longRun, shortRun);
  }

  /** The index with further rows, given in any order. */
  SortedIndex with(long[] added, Keys keys) {
    long shortLength = (long) shortRun.length + added.length;
    return shortLength * shortLength > longRun.length
        ? new SortedIndex(all(added, keys, () -> {}), EMPTY.shortRun)
        : new SortedIndex(longRun, merge(shortRun, added, keys, () -> {}));
  }

  /**
   * All rows and these further ones in one run.
   *
   * @param step called after each small piece of work
   */
  long[] all(long[] added, Keys keys, Runnable step) {
    return merge(longRun, Longs.concat(shortRun, added), keys, step);
  }

  private static long[] merge(long[] ascending, long[] added, Keys keys, Runnable step) {
    List<KeyedAddress> sorted = new ArrayList<>(added.length);
    for (long row : added) {
      sorted.add(new KeyedAddress(keys.keyOf(row), row));
      step.run();
    }
    sorted.sort(
        (a, b) -> {
          step.run();
          return a.head() == b.head()
              ? a.key().compareTo(b.key())
              : Long.compareUnsigned(a.head(), b.head());
        });
    long[] merged = new long[ascending.length + added.length];
    int taken = 0;
    int filled = 0;
    for (KeyedAddress next : sorted) {
      int smaller = keys.firstAtOrAfter(ascending, taken, next.key()) - taken;
      System.arraycopy(ascending, taken, merged, filled, smaller);
      taken += smaller;
      filled += smaller;
      merged[filled++] = next.row();
    }
    System.arraycopy(ascending, taken, merged, filled, ascending.length - taken);
    return merged;
  }
}
