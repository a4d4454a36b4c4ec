package dev.isochrone.sql.spill;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.RandomAccess;

/**
 * A list of byte strings that are packed into a few large arrays, so that the garbage collector
 * need not copy an object for each. It can only grow. Once it is filled, several threads may read
 * it.
 */
public final class PackedBytes extends AbstractList<Bytes> implements RandomAccess {
  /** What a short element takes besides its bytes: its address, and the varint of its length. */
  public static final int OVERHEAD_BYTES = Integer.BYTES + 1;

  private static final int PAGE_BITS = 16;
  private static final int PAGE_BYTES_MAX = 1 << PAGE_BITS;
  private static final int FIRST_PAGE_BYTES = 128;

  /**
   * The elements, each as a varint of its length and then its bytes. Only the last page takes more.
   * An element never spans two pages, and one that is longer than a page gets its own, larger page.
   */
  private byte[][] pages = {new byte[FIRST_PAGE_BYTES]};

  private int page;
  private int filled;

  /**
   * The address of each element: its page in the high bits, and its offset in the low {@code
   * PAGE_BITS}.
   */
  private int[] addresses = new int[8];

  private int size;

  @Override
  public boolean add(Bytes element) {
    int length = ByteWriter.varintBytes(element.length()) + element.length();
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
    addresses = size < addresses.length ? addresses : Arrays.copyOf(addresses, 2 * size);
    addresses[size++] = (page << PAGE_BITS) + filled;
    int rest = element.length();
    for (; rest >= 0x80; rest >>>= 7) {
      pages[page][filled++] = (byte) (rest | 0x80);
    }
    pages[page][filled++] = (byte) rest;
    System.arraycopy(element.shared(), 0, pages[page], filled, element.length());
    filled += element.length();
    return true;
  }

  /** Returns a copy. */
  @Override
  public Bytes get(int position) {
    return at(addresses[position]);
  }

  /** Where an element is stored. It is not negative. */
  public int addressOf(int position) {
    return addresses[position];
  }

  /**
   * Like {@link #get}, but takes the result of {@code addressOf()}, which saves one load from
   * memory.
   */
  public Bytes at(int address) {
    byte[] bytes = pages[address >>> PAGE_BITS];
    int offset = address % PAGE_BYTES_MAX;
    int length = 0;
    // Decodes the varint. A negative byte has its high bit set, so another byte follows.
    for (int shift = 0; shift == 0 || bytes[offset - 1] < 0; shift += 7) {
      length |= (bytes[offset++] & 0x7F) << shift;
    }
    return Bytes.wrap(Arrays.copyOfRange(bytes, offset, offset + length));
  }

  @Override
  public int size() {
    return size;
  }
}
