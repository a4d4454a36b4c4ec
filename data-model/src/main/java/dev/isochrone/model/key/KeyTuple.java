package dev.isochrone.model.key;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.Utf8;
import dev.isochrone.model.table.TableSpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/**
 * Encodes keys so that their unsigned byte order equals the order of the tuples, and no encoded
 * component is a prefix of another. The type codes are those of FoundationDB's tuple layer; the
 * terminator differs. Strings and bytes end with {@code 00 01}, because with a bare {@code 00} a
 * string would be a prefix of the same string followed by a zero byte.
 *
 * <p>The codes 0x05 (null) and 0x21 (double) are reserved.
 */
public final class KeyTuple {
  /** Maximum size of an encoded tuple. */
  public static final int BYTES_MAX = 4_096;

  /** The end of the last component in the key of a chunk. */
  public static final String CHUNK_SUFFIX = ".chunk";

  /**
   * The first byte of a chunk's stored tuple. A chunk is a part of a large value, and its key
   * continues that of its row. Without the mark, the row's tuple would be a prefix of the chunk's.
   */
  static final int CHUNK_MARK = 0xF0;

  private static final int BYTES = 0x01;
  private static final int STRING = 0x02;
  private static final int INT_ZERO = 0x14;
  private static final int FALSE = 0x26;
  private static final int TRUE = 0x27;
  private static final int UUID_CODE = 0x30;
  private static final int TIMESTAMP = 0x40;
  private static final int DATE = 0x41;

  private static final int ESCAPED_ZERO = 0xFF;
  private static final int END = 0x01;

  private static final byte[] CHUNK_END = Utf8.encode(CHUNK_SUFFIX + "\0\1");

  private KeyTuple() {}

  /**
   * Encodes a key. The result may be longer than {@link #BYTES_MAX}; the caller must refuse it
   * then.
   */
  public static Bytes encode(Key key) {
    ByteWriter out = new ByteWriter(32);
    for (KeyPart part : key.parts()) {
      encode(part, out);
    }
    return out.toBytes();
  }

  /** Encodes the key of a chunk, or its beginning, as a stored key has it. */
  public static Bytes encodeMarked(Key key) {
    return new ByteWriter().u8(CHUNK_MARK).raw(encode(key)).toBytes();
  }

  public static boolean isMarked(Bytes tuple) {
    return isMarked(tuple, 0);
  }

  /** Whether the tuple that begins at this offset has the mark of a chunk. */
  public static boolean isMarked(Bytes key, int from) {
    return key.length() > from && key.at(from) == CHUNK_MARK;
  }

  public static Bytes withoutMark(Bytes tuple) {
    return isMarked(tuple) ? tuple.slice(1, tuple.length()) : tuple;
  }

  /** Decodes a whole tuple. */
  public static Key decode(Bytes bytes) throws FormatException {
    if (bytes.length() > BYTES_MAX) {
      throw FormatException.malformed(
          "the key has " + bytes.length() + " bytes, more than " + BYTES_MAX);
    }
    ByteReader in = new ByteReader(withoutMark(bytes));
    List<KeyPart> parts = new ArrayList<>();
    while (in.remaining() > 0) {
      parts.add(decodePart(in));
    }
    if (parts.isEmpty() || parts.size() > TableSpec.KEY_COLUMNS_MAX) {
      throw FormatException.malformed("the key has " + parts.size() + " components");
    } else if (isMarked(bytes)
        && !(parts.get(parts.size() - 1) instanceof KeyPart.Text last
            && last.value().endsWith(CHUNK_SUFFIX))) {
      throw FormatException.malformed("a key has the mark of a chunk, but not its end");
    }
    return new Key(parts);
  }

  /** The first components of a valid tuple without a mark, or all if it has no more. */
  public static Bytes prefix(Bytes tuple, int components) {
    int end = 0;
    for (int i = 0; i < components && end < tuple.length(); i++) {
      end = endOfPart(tuple, end);
    }
    return end == tuple.length() ? tuple : tuple.slice(0, end);
  }

  /** Whether a valid tuple ends like the key of a chunk. */
  public static boolean mayBeChunk(Bytes tuple) {
    int from = tuple.length() - CHUNK_END.length;
    return from > 0
        && Arrays.equals(tuple.shared(), from, tuple.length(), CHUNK_END, 0, CHUNK_END.length);
  }

  /** Whether the first component of a valid tuple is a string without content. */
  public static boolean beginsEmpty(Bytes tuple) {
    return (tuple.at(0) == BYTES || tuple.at(0) == STRING)
        && tuple.at(1) == 0
        && tuple.at(2) == END;
  }

  /** The offset after the component that begins at {@code from}. */
  private static int endOfPart(Bytes tuple, int from) {
    int code = tuple.at(from);
    int at = from + 1;
    return switch (code) {
      case BYTES, STRING -> {
        while (tuple.at(at) != 0 || tuple.at(at + 1) != END) {
          at++;
        }
        yield at + 2;
      }
      case FALSE, TRUE -> at;
      case UUID_CODE -> at + 2 * Long.BYTES;
      case TIMESTAMP -> at + Long.BYTES;
      case DATE -> at + Integer.BYTES;
      default -> at + Math.abs(code - INT_ZERO);
    };
  }

  /** Decodes one component of a row's tuple. */
  public static KeyPart decodePart(ByteReader tuple, int position) throws FormatException {
    for (int i = 0; i < position; i++) {
      KeyPart unused = decodePart(tuple);
    }
    return decodePart(tuple);
  }

  private static void encode(KeyPart part, ByteWriter out) {
    if (part instanceof KeyPart.Text text) {
      writeEscaped(out.u8(STRING), Utf8.encode(text.value()));
    } else if (part instanceof KeyPart.Int64 number) {
      integer(out, number.value());
    } else if (part instanceof KeyPart.Bool bool) {
      out.u8(bool.value() ? TRUE : FALSE);
    } else if (part instanceof KeyPart.Binary binary) {
      writeEscaped(out.u8(BYTES), binary.value().shared());
    } else if (part instanceof KeyPart.Uuid uuid) {
      out.u8(UUID_CODE)
          .u64(uuid.value().getMostSignificantBits())
          .u64(uuid.value().getLeastSignificantBits());
    } else if (part instanceof KeyPart.Timestamp timestamp) {
      out.u8(TIMESTAMP).u64(timestamp.micros() ^ Long.MIN_VALUE);
    } else if (part instanceof KeyPart.Date date) {
      out.u8(DATE).u32(date.epochDay() ^ Integer.MIN_VALUE);
    } else {
      throw new AssertionError(part.type());
    }
  }

  private static void writeEscaped(ByteWriter out, byte[] content) {
    int from = 0;
    for (int i = 0; i < content.length; i++) {
      if (content[i] == 0) {
        out.raw(content, from, i + 1 - from).u8(ESCAPED_ZERO);
        from = i + 1;
      }
    }
    out.raw(content, from, content.length - from).u8(0).u8(END);
  }

  /**
   * Writes an integer in as few bytes as possible. The type code has its sign and length: {@code
   * INT_ZERO} plus or minus the number of bytes. So the codes alone order integers of different
   * lengths.
   */
  private static void integer(ByteWriter out, long value) {
    int n = magnitudeBytes(value);
    out.u8(value < 0 ? INT_ZERO - n : INT_ZERO + n);
    // Subtract one, as FoundationDB does: the low bytes of -255 to -1 become 00 to FE.
    long encoded = value < 0 ? value - 1 : value;
    for (int shift = 8 * (n - 1); shift >= 0; shift -= 8) {
      out.u8((int) (encoded >>> shift));
    }
  }

  /**
   * The number of bytes of the value's magnitude; eight for Long.MIN_VALUE, whose magnitude is
   * 2^63.
   */
  private static int magnitudeBytes(long value) {
    // Long.MIN_VALUE stays negative and is read as unsigned.
    long magnitude = value < 0 ? -value : value;
    return (Long.SIZE - Long.numberOfLeadingZeros(magnitude) + 7) / 8;
  }

  private static KeyPart decodePart(ByteReader in) throws FormatException {
    int code = in.u8();
    if (code >= INT_ZERO - 8 && code <= INT_ZERO + 8) {
      return new KeyPart.Int64(integer(in, code - INT_ZERO));
    }
    return switch (code) {
      case BYTES -> new KeyPart.Binary(Bytes.wrap(readEscaped(in)));
      case STRING -> new KeyPart.Text(text(readEscaped(in)));
      case FALSE -> new KeyPart.Bool(false);
      case TRUE -> new KeyPart.Bool(true);
      case UUID_CODE -> new KeyPart.Uuid(new UUID(in.u64(), in.u64()));
      case TIMESTAMP -> new KeyPart.Timestamp(in.u64() ^ Long.MIN_VALUE);
      case DATE -> new KeyPart.Date(in.u32() ^ Integer.MIN_VALUE);
      default ->
          throw new FormatException(
              FormatException.Problem.NEWER_FORMAT,
              "a key component has the unknown type code " + code);
    };
  }

  private static long integer(ByteReader in, int signedLength) throws FormatException {
    int n = Math.abs(signedLength);
    long value = signedLength < 0 ? -1 : 0;
    for (int i = 0; i < n; i++) {
      value = value << 8 | in.u8();
    }
    if (signedLength < 0) {
      value++;
    }
    if (Long.signum(value) != Integer.signum(signedLength) || magnitudeBytes(value) != n) {
      throw FormatException.malformed("an integer is not in its shortest form, or exceeds 64 bits");
    }
    return value;
  }

  private static byte[] readEscaped(ByteReader in) throws FormatException {
    Bytes first = in.beforeZero();
    if (readIsEnd(in)) {
      return first.shared();
    }
    ByteWriter out = new ByteWriter().raw(first);
    do {
      out.u8(0).raw(in.beforeZero());
    } while (!readIsEnd(in));
    return out.toArray();
  }

  /** Reads a zero byte and its mark: true for the terminator, false for an escaped zero. */
  private static boolean readIsEnd(ByteReader in) throws FormatException {
    int mark = in.u16();
    if (mark != END && mark != ESCAPED_ZERO) {
      throw FormatException.malformed("a zero byte is neither escaped nor the terminator");
    }
    return mark == END;
  }

  private static String text(byte[] content) throws FormatException {
    return Utf8.decode(content, 0, content.length);
  }
}
