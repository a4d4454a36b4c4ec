package dev.isochrone.sql.spill;

import dev.isochrone.model.bytes.Bytes;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.RandomAccess;

/**
 * A list of byte strings in a few arrays, so that the collector has no object to copy for each. It
 * can only grow. Once it is filled, several threads may read it.
 */
public final class PackedBytes extends AbstractList<Bytes> implements RandomAccess {
  /** What an element takes besides its bytes. */
  public static final int OVERHEAD_BYTES = Integer.BYTES;

  private static final int PAGE_BITS = 16;
  private static final int PAGE_BYTES_MAX = 1 << PAGE_BITS;
  private static final int FIRST_PAGE_BYTES = 128;

  /** All but the last are full. An element never spans two, and a longer one has its own. */
  private byte[][] pages = {new byte[FIRST_PAGE_BYTES]};

  private int page;
  private int filled;

  /** The page of each element, followed by the bits of its offset. */
  private int[] addresses = new int[8];

  private int size;

  @Override
  public boolean add(Bytes element) {
    int length = element.length();
    if (filled + length >= PAGE_BYTES_MAX && filled > 0) {
      pages[page] = Arrays.copyOf(pages[page], filled);
      pages = page + 1 < pages.length ? pages : Arrays.copyOf(pages, 2 * pages.length);
      pages[++page] = new byte[PAGE_BYTES_MAX];
      filled = 0;
    }
    if (filled + length > pages[page].length) {
      pages[page] =
          Arrays.copyOf(
              pages[page],
              Math.max(filled + length, Math.min(2 * pages[page].length, PAGE_BYTES_MAX)));
    }
    System.arraycopy(element.shared(), 0, pages[page], filled, length);
    addresses = size < addresses.length ? addresses : Arrays.copyOf(addresses, 2 * size);
    addresses[size++] = (page << PAGE_BITS) + filled;
    filled += length;
    return true;
  }

  /** Returns a copy. */
  @Override
  public Bytes get(int position) {
    int number = addresses[position] >>> PAGE_BITS;
    int end = number == page ? filled : pages[number].length;
    if (position + 1 < size && (addresses[position + 1] >>> PAGE_BITS) == number) {
      end = addresses[position + 1] % PAGE_BYTES_MAX;
    }
    return Bytes.wrap(Arrays.copyOfRange(pages[number], addresses[position] % PAGE_BYTES_MAX, end));
  }

  @Override
  public int size() {
    return size;
  }
}
