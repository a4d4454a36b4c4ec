package dev.isochrone.model.bytes;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.FormatException.Problem;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Decodes the numbers, strings and lists that {@link ByteWriter} encodes. For any input, each
 * method returns a value or throws {@link FormatException}. Not thread-safe.
 */
public final class ByteReader {
  private static final VarHandle U16 = bigEndian(short[].class);
  private static final VarHandle U32 = bigEndian(int[].class);
  private static final VarHandle U64 = bigEndian(long[].class);

  private final byte[] buffer;
  private final int limit;
  private int next;

  public ByteReader(Bytes from) {
    this(from.shared(), 0, from.length());
  }

  /**
   * Reads {@code length} bytes starting at {@code offset}. The caller must not change the array
   * while the reader is in use.
   */
  public ByteReader(byte[] buffer, int offset, int length) {
    this.buffer = buffer;
    this.next = offset;
    this.limit = offset + length;
  }

  /** The number of bytes that have not been read. */
  public int remaining() {
    return limit - next;
  }

  /** Reads one byte, 0 to 255. */
  public int u8() throws FormatException {
    requireRemaining(1);
    return Byte.toUnsignedInt(buffer[next++]);
  }

  /** Reads two bytes, 0 to 65,535. */
  public int u16() throws FormatException {
    requireRemaining(2);
    int value = Short.toUnsignedInt((short) U16.get(buffer, next));
    next += 2;
    return value;
  }

  /** Reads four bytes; the top bit is the sign. See {@link #nonNegativeInt}. */
  public int u32() throws FormatException {
    requireRemaining(4);
    int value = (int) U32.get(buffer, next);
    next += 4;
    return value;
  }

  /** Reads eight bytes; the top bit is the sign. See {@link #nonNegativeLong}. */
  public long u64() throws FormatException {
    requireRemaining(8);
    long value = (long) U64.get(buffer, next);
    next += 8;
    return value;
  }

  /**
   * Reads an unsigned 32-bit number of at most 2^31 - 1.
   *
   * @param field the name of the field, for the error message
   */
  public int nonNegativeInt(String field) throws FormatException {
    int value = u32();
    if (value < 0) {
      throw FormatException.malformed(field + " is too large");
    }
    return value;
  }

  /**
   * Reads an unsigned 64-bit number of at most 2^63 - 1.
   *
   * @param field the name of the field, for the error message
   */
  public long nonNegativeLong(String field) throws FormatException {
    long value = u64();
    if (value < 0) {
      throw FormatException.malformed(field + " is too large");
    }
    return value;
  }

  /**
   * Reads an unsigned LEB128 number of at most 2^63 - 1 (nine bytes). It must be in its shortest
   * form.
   */
  public long varint() throws FormatException {
    long value = 0;
    for (int shift = 0; shift < 63; shift += 7) {
      int b = u8();
      value |= (long) (b & 0x7F) << shift;
      if (b < 0x80) {
        if (b == 0 && shift > 0) {
          throw FormatException.malformed("varint is not in its shortest form");
        }
        return value;
      }
    }
    throw FormatException.malformed("varint is too long");
  }

  /**
   * Reads the number of elements that follow. Fails if the remaining bytes can't hold that many, so
   * callers may allocate memory by this number.
   *
   * @param bytesEach the minimum size of an element in bytes
   */
  public int count(int bytesEach) throws FormatException {
    long count = varint();
    if (count > remaining() / bytesEach) {
      throw new FormatException(Problem.TRUNCATED, "count exceeds the remaining bytes");
    }
    return (int) count;
  }

  /** Reads a timestamp; its top bit is 0. */
  public HlcTimestamp hlc() throws FormatException {
    return new HlcTimestamp(nonNegativeLong("timestamp"));
  }

  /** Reads an origin number, at least 1. */
  public Origin origin() throws FormatException {
    int number = nonNegativeInt("origin");
    if (number == 0) {
      throw FormatException.malformed("origin is 0");
    }
    return new Origin(number);
  }

  /** Reads a timestamp, then an origin. */
  public Stamp stamp() throws FormatException {
    return new Stamp(hlc(), origin());
  }

  /** Reads a length, then that many bytes. */
  public Bytes bytes() throws FormatException {
    return raw(count(1));
  }

  /** Reads a length, then that many bytes of UTF-8. */
  public String string() throws FormatException {
    return text(count(1));
  }

  /** Reads the next {@code length} bytes as UTF-8. */
  public String text(int length) throws FormatException {
    requireRemaining(length);
    String text = Utf8.decode(buffer, next, length);
    next += length;
    return text;
  }

  /** Reads all remaining bytes as UTF-8. */
  public String restAsString() throws FormatException {
    return text(remaining());
  }

  /** Copies the next {@code length} bytes. */
  public Bytes raw(int length) throws FormatException {
    requireRemaining(length);
    Bytes value = Bytes.wrap(Arrays.copyOfRange(buffer, next, next + length));
    next += length;
    return value;
  }

  /** Copies the bytes before the next zero byte, or all remaining ones if there is none. */
  public Bytes beforeZero() throws FormatException {
    int end = next;
    while (end < limit && buffer[end] != 0) {
      end++;
    }
    return raw(end - next);
  }

  /** Copies all remaining bytes. */
  public Bytes rest() throws FormatException {
    return raw(remaining());
  }

  /** Passes over the next {@code length} bytes. */
  public void skip(int length) throws FormatException {
    requireRemaining(length);
    next += length;
  }

  /** Compares the next {@code length} bytes with others, unsigned, and does not consume them. */
  public int compareNext(int length, Bytes other) throws FormatException {
    requireRemaining(length);
    return Arrays.compareUnsigned(buffer, next, next + length, other.shared(), 0, other.length());
  }

  /** Returns a reader for the next {@code length} bytes and skips them in this one. */
  public ByteReader slice(int length) throws FormatException {
    requireRemaining(length);
    ByteReader part = new ByteReader(buffer, next, length);
    next += length;
    return part;
  }

  /**
   * Reads a format number and fails unless it is the one this release knows.
   *
   * @param form the name of the format, for the error message
   */
  public void checkFormat(int supported, String form) throws FormatException {
    int format = u8();
    if (format != supported) {
      throw new FormatException(
          Problem.NEWER_FORMAT,
          form + " has format " + format + ", which this release does not know");
    }
  }

  /**
   * Fails if any bytes remain.
   *
   * @param form the name of the format, for the error message
   */
  public void checkEnd(String form) throws FormatException {
    if (remaining() != 0) {
      throw FormatException.malformed(form + " has " + remaining() + " extra bytes at the end");
    }
  }

  /**
   * A handle that reads big-endian numbers at any offset of a byte array.
   *
   * @param array the type of the numbers, such as {@code long[].class}
   */
  public static VarHandle bigEndian(Class<?> array) {
    return MethodHandles.byteArrayViewVarHandle(array, ByteOrder.BIG_ENDIAN);
  }

  private void requireRemaining(int length) throws FormatException {
    if (length > remaining()) {
      throw new FormatException(
          Problem.TRUNCATED, (length - remaining()) + " bytes are missing at the end");
    }
  }

  /** Decodes one value. */
  @FunctionalInterface
  public interface Decoder<T> {
    T read(ByteReader in) throws FormatException;
  }

  /** Reads a {@link #count} and as many elements. */
  public <T> List<T> list(int bytesEach, Decoder<T> element) throws FormatException {
    int count = count(bytesEach);
    List<T> elements = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      elements.add(element.read(this));
    }
    return elements;
  }
}
