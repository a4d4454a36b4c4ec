package dev.isochrone.model.document;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.List;

/**
 * Finds where some fields lie in an encoded document, without decoding or copying anything. The
 * document must come from a record whose checksum was verified. Each field is encoded as the length
 * of its name, the name, a tag, the length of its value, and the value. The fields ascend by name,
 * so one pass finds all wanted ones. Immutable.
 */
public final class FieldFinder {
  /** The offset of a field that a document lacks. No value begins there. */
  public static final int ABSENT = 0;

  private static final VarHandle U64 = ByteReader.bigEndian(long[].class);

  private final byte[][] names;

  /** The first eight bytes of each name, which decide most comparisons. */
  private final long[] heads;

  /** Takes names in UTF-8, ascending. */
  public FieldFinder(List<Bytes> names) {
    this.names = names.stream().map(Bytes::shared).toArray(byte[][]::new);
    this.heads = names.stream().mapToLong(name -> head(name.shared(), 0, name.length())).toArray();
  }

  public int size() {
    return names.length;
  }

  /**
   * Notes where the values of the wanted fields begin, at their tags, in the document between
   * {@code from} and {@code to}.
   *
   * @param offsets gets one offset for each name, from the index {@code first} on. The elements for
   *     absent fields stay unchanged
   */
  public void find(byte[] array, int from, int to, int[] offsets, int first)
      throws FormatException {
    if (from == to || array[from] != DocumentCodec.FORMAT) {
      new ByteReader(array, from, to - from).checkFormat(DocumentCodec.FORMAT, "document");
    }
    int next = afterVarint(array, from + 1);
    for (int wanted = 0; wanted < names.length && next < to; ) {
      int name = afterVarint(array, next);
      int value = name + length(array, next, to);
      int order = compare(array, name, value, wanted);
      if (order == 0) {
        offsets[first + wanted] = value;
      }
      if (order >= 0) {
        wanted++;
      }
      if (order <= 0) {
        next = afterVarint(array, value + 1) + length(array, value + 1, to);
      }
    }
    if (next > to) {
      throw FormatException.malformed("a field ends after its document");
    }
  }

  private int compare(byte[] array, int from, int to, int wanted) {
    long head = head(array, from, to - from);
    if (head != heads[wanted]) {
      return Long.compareUnsigned(head, heads[wanted]);
    }
    return compareRest(array, from, to, names[wanted]);
  }

  /**
   * Compares two names with equal first eight bytes. For names of up to 16 bytes, a comparison of
   * the last eight bytes proves equality faster.
   */
  private static int compareRest(byte[] array, int from, int to, byte[] name) {
    int tail = name.length - Long.BYTES;
    boolean isEqual =
        to - from == name.length
            && (tail <= 0
                || (tail <= Long.BYTES
                    && (long) U64.get(array, from + tail) == (long) U64.get(name, tail)));
    return isEqual ? 0 : Arrays.compareUnsigned(array, from, to, name, 0, name.length);
  }

  /** The first eight bytes of a name as a number, filled up with zeros if the name is shorter. */
  private static long head(byte[] array, int from, int length) {
    long word =
        from + Long.BYTES <= array.length
            ? (long) U64.get(array, from)
            : (long) U64.get(Arrays.copyOfRange(array, from, from + Long.BYTES), 0);
    return length >= Long.BYTES ? word : word & ~(-1L >>> (Byte.SIZE * length));
  }

  /** Reads the varint at an offset. A byte that is not negative is a whole varint. */
  private static int length(byte[] array, int at, int to) throws FormatException {
    return array[at] >= 0 ? array[at] : new ByteReader(array, at, to - at).count(1);
  }

  private static int afterVarint(byte[] array, int at) {
    return array[at] >= 0 ? at + 1 : afterVarint(array, at + 1);
  }
}
