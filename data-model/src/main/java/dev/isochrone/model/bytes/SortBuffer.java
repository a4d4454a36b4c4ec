package dev.isochrone.model.bytes;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;

/**
 * Sorts keys with their values. All are in one array, so the garbage collector has no objects to
 * copy. Not thread-safe.
 *
 * <p>Comparing the keys themselves would miss the processor's cache each time. So the sort works on
 * one {@code long} for each entry. Its high half has three bytes of the key, the <i>digits</i>. Its
 * low half has the entry's <i>age</i>, which is 0 for the entry that was added last. Entries with
 * equal digits are sorted again by their next three bytes.
 */
public final class SortBuffer {
  private static final int DIGITS = 3;

  /** A digit is a byte plus one, or 0 past the end of the key. */
  private static final int DIGIT_BITS = 9;

  private byte[] content = new byte[0];

  /** Where each key and each value begins, and where the last value ends. */
  private int[] bounds = new int[1];

  private int size;

  /** Makes an object of an entry. Its index is the number of entries that were added before it. */
  @FunctionalInterface
  public interface Reader<T> {
    T read(int index, Bytes key, Bytes value);
  }

  public int size() {
    return size;
  }

  public void add(Bytes key, Bytes value) {
    append(2 * size, key);
    append(2 * size + 1, value);
    size++;
  }

  /** The entries by key, and those with equal keys from new to old. Each read makes a copy. */
  public <T> List<T> ascending(Reader<T> reader) {
    long[] order = new long[size];
    Arrays.setAll(order, age -> age);
    sort(order, 0, size, 0);
    return new AbstractList<>() {
      @Override
      public T get(int position) {
        int index = order.length - 1 - (int) order[position];
        return reader.read(index, copy(2 * index), copy(2 * index + 1));
      }

      @Override
      public int size() {
        return order.length;
      }
    };
  }

  private void append(int part, Bytes bytes) {
    int end = bounds[part] + bytes.length();
    if (end > content.length) {
      content = Arrays.copyOf(content, Math.max(end, 2 * content.length));
    }
    if (part + 1 == bounds.length) {
      bounds = Arrays.copyOf(bounds, 2 * bounds.length);
    }
    System.arraycopy(bytes.shared(), 0, content, bounds[part], bytes.length());
    bounds[part + 1] = end;
  }

  private Bytes copy(int part) {
    return Bytes.wrap(Arrays.copyOfRange(content, bounds[part], bounds[part + 1]));
  }

  /**
   * Sorts entries whose keys are equal before an offset.
   *
   * @param order each element has digits in its high half, and an entry's age in its low half
   */
  private void sort(long[] order, int from, int to, int offset) {
    for (int i = from; i < to; i++) {
      int age = (int) order[i];
      order[i] = (digits(size - 1 - age, offset) << Integer.SIZE) + age;
    }
    Arrays.sort(order, from, to);
    for (int first = from, end = from; first < to; first = end) {
      long digits = order[first] >>> Integer.SIZE;
      while (end < to && (order[end] >>> Integer.SIZE) == digits) {
        end++;
      }
      // Digits of 0 mean that these keys have ended, and are equal.
      if (end - first > 1 && digits != 0) {
        sort(order, first, end, offset + DIGITS);
      }
    }
  }

  private long digits(int index, int offset) {
    int from = bounds[2 * index] + offset;
    int end = bounds[2 * index + 1];
    long digits = 0;
    for (int i = from; i < from + DIGITS; i++) {
      digits = (digits << DIGIT_BITS) + (i < end ? Byte.toUnsignedInt(content[i]) + 1 : 0);
    }
    return digits;
  }
}
