package dev.isochrone.zone.store.memory;

import com.google.common.primitives.Longs;
import dev.isochrone.model.bytes.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * The addresses of those rows of a memtable that were sorted so far, ascending by key. Immutable.
 *
 * <p>They are in two sorted arrays, a long and a short <b>run</b>, which have nothing to do with
 * the files of that name. New rows are merged into the short run. That is merged into the long run
 * when its length exceeds the square root of the long one's. So a scan after each new row does not
 * copy all addresses.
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
   * The sort compares numbers that have this many bytes of a row's key, followed by the row's
   * position. The four bytes take 33 bits (see {@code digit}) and the position takes 30, so the
   * number fits into a positive {@code long}.
   */
  private static final int DIGIT_BYTES = 4;

  private static final int POSITION_BITS = 30;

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

  /**
   * The first position at or after {@code from} whose row is not below a key. If {@code from} is
   * not 0, it is the result of an earlier search, and this one first looks nearby in doubling
   * steps. Its cost then depends on the distance from that result, and not on the length of the
   * array. That makes a merge, which searches once for each added row, linear.
   */
  static int search(long[] ascending, int from, LongPredicate isBelow) {
    int low = from;
    int high = from == 0 ? ascending.length : from;
    while (high < ascending.length && isBelow.test(ascending[high])) {
      low = high + 1;
      high = Math.min(ascending.length, low + (low - from));
    }
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (isBelow.test(ascending[middle])) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Joins ascending rows and further ones, given in any order. */
  static long[] merge(long[] ascending, long[] added, Keys keys, Runnable step) {
    if (added.length == 0) {
      return ascending;
    }
    long[] sorted = added.clone();
    if (!ascends(sorted, keys, step)) {
      sort(sorted, 0, sorted.length, keys, step);
    }
    if (ascending.length == 0) {
      return sorted;
    }
    long[] merged = new long[ascending.length + added.length];
    int taken = 0;
    int filled = 0;
    // The place of the last added row. Once `taken` has reached it, all remaining added rows belong
    // there too, and need no search.
    int end = keys.firstAtOrAfter(ascending, 0, keys.keyOf(sorted[sorted.length - 1]));
    for (long next : sorted) {
      int smaller =
          taken == end ? 0 : keys.firstAtOrAfter(ascending, taken, keys.keyOf(next)) - taken;
      System.arraycopy(ascending, taken, merged, filled, smaller);
      taken += smaller;
      filled += smaller;
      merged[filled++] = next;
    }
    System.arraycopy(ascending, taken, merged, filled, ascending.length - taken);
    return merged;
  }

  private static boolean ascends(long[] rows, Keys keys, Runnable step) {
    Bytes previous = Bytes.EMPTY;
    for (long row : rows) {
      Bytes key = keys.keyOf(row);
      if (key.compareTo(previous) < 0) {
        return false;
      }
      previous = key;
      step.run();
    }
    return true;
  }

  /**
   * A radix sort of rows with distinct keys. It sorts by the first four bytes after the keys'
   * common prefix, and then sorts each group in which these are equal in the same way. It keeps
   * only numbers, because the garbage collector would have to copy an object for each row.
   */
  private static void sort(long[] rows, int from, int to, Keys keys, Runnable step) {
    if (to - from < 2) {
      return;
    }
    long[] unsorted = Arrays.copyOfRange(rows, from, to);
    byte[] first = keys.keyOf(unsorted[0]).shared();
    int shared = first.length;
    for (int i = 1; i < unsorted.length; i++) {
      shared = Math.min(shared, Arrays.mismatch(first, keys.keyOf(unsorted[i]).shared()));
      step.run();
    }
    // Each number has a row's digit in its high bits, and the row's index in `unsorted` in its low
    // bits. So sorting the numbers sorts the rows by their digits.
    long[] order = new long[unsorted.length];
    for (int i = 0; i < order.length; i++) {
      order[i] = (digit(keys.keyOf(unsorted[i]), shared) << POSITION_BITS) | i;
      step.run();
    }
    Arrays.sort(order);
    // Puts the rows back in that order. `group` is where the present series of equal digits began.
    // At the end of a series, its rows are sorted by their further bytes.
    for (int i = 0, group = 0; i < order.length; i++) {
      rows[from + i] = unsorted[(int) (order[i] % (1 << POSITION_BITS))];
      if (i + 1 == order.length || (order[i + 1] >> POSITION_BITS) != (order[i] >> POSITION_BITS)) {
        sort(rows, from + group, from + i + 1, keys, step);
        group = i + 1;
      }
    }
  }

  /**
   * Four bytes of a key as a number in base 257. A byte counts as its value plus 1, so that the
   * key's end, 0, is below every byte.
   */
  private static long digit(Bytes key, int from) {
    long digit = 0;
    for (int at = from; at < from + DIGIT_BYTES; at++) {
      digit = 257 * digit + (at < key.length() ? 1 + Byte.toUnsignedInt(key.shared()[at]) : 0);
    }
    return digit;
  }
}
