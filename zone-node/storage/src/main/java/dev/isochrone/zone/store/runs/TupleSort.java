package dev.isochrone.zone.store.runs;

import com.google.common.collect.Iterators;
import com.google.common.primitives.Longs;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.zone.store.kv.KvEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

/**
 * Sorts the tuple entries of a flush. It compares numbers made of three bytes of each key, and
 * reads further bytes only for ties: comparing the keys themselves would miss the processor's cache
 * each time. Not thread-safe.
 */
final class TupleSort {

  private static final int DIGITS = 3;

  /** A digit is a byte plus one, or 0 past the end of the key. */
  private static final int DIGIT_BITS = 9;

  /** Each is a key, its value, and the length of the value in one byte. */
  private final List<byte[]> entries = new ArrayList<>();

  /** Adds an entry whose value has at most 127 bytes. */
  void add(Bytes key, Bytes value) {
    byte[] entry = Arrays.copyOf(key.shared(), key.length() + value.length() + 1);
    System.arraycopy(value.shared(), 0, entry, key.length(), value.length());
    entry[entry.length - 1] = (byte) value.length();
    entries.add(entry);
  }

  Iterator<KvEntry> ascending() {
    long[] order = new long[entries.size()];
    Arrays.setAll(order, index -> index);
    sort(order, 0, order.length, 0);
    return Iterators.transform(
        Longs.asList(order).iterator(), each -> unpack(entries.get(each.intValue())));
  }

  /**
   * Sorts entries whose keys are equal before an offset.
   *
   * @param order each element has digits in its high half, and an entry's index in its low half
   */
  private void sort(long[] order, int from, int to, int offset) {
    for (int i = from; i < to; i++) {
      int index = (int) order[i];
      order[i] = (digits(entries.get(index), offset) << Integer.SIZE) + index;
    }
    Arrays.sort(order, from, to);
    for (int first = from, end = from; first < to; first = end) {
      long digits = order[first] >>> Integer.SIZE;
      while (end < to && (order[end] >>> Integer.SIZE) == digits) {
        end++;
      }
      if (end - first > 1 && digits != 0) {
        sort(order, first, end, offset + DIGITS);
      }
    }
  }

  private static long digits(byte[] entry, int offset) {
    int length = keyLength(entry);
    long digits = 0;
    for (int i = offset; i < offset + DIGITS; i++) {
      digits = (digits << DIGIT_BITS) + (i < length ? Byte.toUnsignedInt(entry[i]) + 1 : 0);
    }
    return digits;
  }

  private static KvEntry unpack(byte[] entry) {
    Bytes all = Bytes.wrap(entry);
    return new KvEntry(
        all.slice(0, keyLength(entry)), all.slice(keyLength(entry), entry.length - 1));
  }

  private static int keyLength(byte[] entry) {
    return entry.length - 1 - entry[entry.length - 1];
  }
}
