package dev.isochrone.model.bytes;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/**
 * Encodes the numbers, strings and lists of all binary formats into a growing buffer. Not
 * thread-safe. A writer produces one value: if the expected size was exact, the buffer becomes the
 * value without a copy, and the writer can't be used again.
 */
public final class ByteWriter {
  private static final VarHandle U16 = bigEndian(short[].class);
  private static final VarHandle U32 = bigEndian(int[].class);
  private static final VarHandle U64 = bigEndian(long[].class);

  /** Replaces the buffer after its content was returned. */
  private static final byte[] RELEASED = new byte[0];

  private byte[] buffer;
  private int size;

  /** Creates a writer with a buffer for a small value. */
  public ByteWriter() {
    this(64);
  }

  /** Creates a writer with an initial buffer of {@code expected} bytes. */
  public ByteWriter(int expected) {
    buffer = new byte[Math.max(1, expected)];
  }

  /** The number of bytes that {@link #varint} writes for this value. */
  public static int varintBytes(long value) {
    return Math.max(1, (Long.SIZE - Long.numberOfLeadingZeros(value) + 6) / 7);
  }

  /** The number of bytes written so far. */
  public int size() {
    return size;
  }

  /** Writes the low eight bits. */
  public ByteWriter u8(int value) {
    ensureCapacity(1);
    buffer[size++] = (byte) value;
    return this;
  }

  /** Writes the low sixteen bits. */
  public ByteWriter u16(int value) {
    ensureCapacity(2);
    U16.set(buffer, size, (short) value);
    size += 2;
    return this;
  }

  /** Writes four bytes. */
  public ByteWriter u32(int value) {
    ensureCapacity(4);
    U32.set(buffer, size, value);
    size += 4;
    return this;
  }

  /** Writes eight bytes. */
  public ByteWriter u64(long value) {
    ensureCapacity(8);
    U64.set(buffer, size, value);
    size += 8;
    return this;
  }

  /**
   * Writes an unsigned LEB128 number: seven bits per byte, low bits first.
   *
   * @param value not negative
   */
  public ByteWriter varint(long value) {
    if (value < 0) {
      throw new IllegalArgumentException("varint must not be negative: " + value);
    }
    long rest = value;
    while ((rest & ~0x7FL) != 0) {
      u8((int) (rest & 0x7F) | 0x80);
      rest >>>= 7;
    }
    return u8((int) rest);
  }

  /** Writes a timestamp in eight bytes. */
  public ByteWriter hlc(HlcTimestamp at) {
    return u64(at.packed());
  }

  /** Writes an origin number in four bytes. */
  public ByteWriter origin(Origin origin) {
    return u32(origin.number());
  }

  /** Writes a timestamp, then an origin. */
  public ByteWriter stamp(Stamp stamp) {
    return hlc(stamp.at()).origin(stamp.origin());
  }

  /** Writes the length, then the bytes. */
  public ByteWriter bytes(Bytes value) {
    return varint(value.length()).raw(value);
  }

  /** Writes the length and the content of another writer. */
  public ByteWriter bytes(ByteWriter value) {
    return varint(value.size).raw(value);
  }

  /** Writes the length, then the text as UTF-8. */
  public ByteWriter string(String value) {
    byte[] utf8 = Utf8.encode(value);
    return varint(utf8.length).raw(utf8, 0, utf8.length);
  }

  /** Writes the bytes without their length. */
  public ByteWriter raw(Bytes value) {
    return raw(value.shared(), 0, value.length());
  }

  /** Writes the content of another writer without its length. */
  public ByteWriter raw(ByteWriter value) {
    return raw(value.buffer, 0, value.size);
  }

  /** Writes part of an array without its length. */
  public ByteWriter raw(byte[] from, int offset, int length) {
    ensureCapacity(length);
    System.arraycopy(from, offset, buffer, size, length);
    size += length;
    return this;
  }

  /** Overwrites four bytes written earlier, for example a placeholder for a checksum. */
  public ByteWriter putU32(int offset, int value) {
    if (offset < 0 || offset + 4 > size) {
      throw new IllegalArgumentException(
          "offset " + offset + " is outside the " + size + " bytes written");
    }
    checkNotReleased();
    U32.set(buffer, offset, value);
    return this;
  }

  /**
   * Updates a checksum with the written bytes from {@code from} (inclusive) to {@code to}
   * (exclusive).
   */
  public ByteWriter updateChecksum(Checksum sum, int from, int to) {
    if (from < 0 || from > to || to > size) {
      throw new IllegalArgumentException(
          "range " + from + " to " + to + " is outside the " + size + " bytes written");
    }
    checkNotReleased();
    sum.update(buffer, from, to - from);
    return this;
  }

  /** Writes the CRC32C of everything before it; see {@link ChecksummedFormat#isIntact}. */
  public ByteWriter checksum() {
    CRC32C crc = new CRC32C();
    return updateChecksum(crc, 0, size).u32((int) crc.getValue());
  }

  /** Forgets the written bytes, and keeps the buffer. */
  @CanIgnoreReturnValue
  public ByteWriter clear() {
    size = 0;
    return this;
  }

  /** Reads part of an array and keeps no reference to it. */
  @FunctionalInterface
  public interface Part<T> {
    T read(byte[] array, int offset, int length);
  }

  /** Passes the written bytes to a function without copying them, for example to compute a hash. */
  public <T> T withBytes(Part<T> reader) {
    checkNotReleased();
    return reader.read(buffer, 0, size);
  }

  /** Returns the written bytes. The writer can't be used afterwards. */
  public byte[] toArray() {
    checkNotReleased();
    byte[] content = buffer.length == size ? buffer : Arrays.copyOf(buffer, size);
    buffer = RELEASED;
    return content;
  }

  /** Returns the written bytes as an immutable value. The writer can't be used afterwards. */
  public Bytes toBytes() {
    return Bytes.wrap(toArray());
  }

  private static VarHandle bigEndian(Class<?> array) {
    return MethodHandles.byteArrayViewVarHandle(array, ByteOrder.BIG_ENDIAN);
  }

  private void ensureCapacity(int more) {
    if (size + more > buffer.length) {
      checkNotReleased();
      buffer = Arrays.copyOf(buffer, Math.max(buffer.length * 2, size + more));
    }
  }

  @SuppressWarnings("ReferenceEquality") // The constant is a marker.
  private void checkNotReleased() {
    if (buffer == RELEASED) {
      throw new IllegalStateException("the writer's content was already returned");
    }
  }
}
