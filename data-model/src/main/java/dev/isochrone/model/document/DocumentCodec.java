package dev.isochrone.model.document;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.Utf8;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a document as a format byte and a list of fields, each with its name, type tag and value.
 * The names ascend strictly, so equal documents have equal bytes.
 */
public final class DocumentCodec {
  /** The tag of a value that stands for a large one, which is stored in chunks. */
  public static final int REFERENCE_TAG = 128;

  /** Maximum size of an encoded document. */
  public static final int BYTES_MAX = 1 << 20;

  /** Maximum nesting depth of lists and maps. */
  public static final int DEPTH_MAX = 32;

  static final int FORMAT = 1;
  private static final int NAME_BYTES_MAX = 255;
  private static final long NAN = 0x7FF8000000000000L;

  private DocumentCodec() {}

  /**
   * Encodes a document. Equal documents have equal bytes. The caller must check the size against
   * {@link #BYTES_MAX}.
   *
   * @throws FormatException MALFORMED if a name is not 1 to 255 bytes long, or values are nested
   *     too deeply
   */
  public static Bytes encode(Document document) throws FormatException {
    Bytes bytes = document.cachedBytes();
    if (bytes == null) {
      ByteWriter out = new ByteWriter(256).u8(FORMAT);
      fields(out, document.fields(), 0);
      bytes = out.toBytes();
      document.cacheBytes(bytes);
    }
    return bytes;
  }

  /** Decodes a document and validates it. */
  public static Document decode(Bytes bytes) throws FormatException {
    return decode(bytes, BYTES_MAX);
  }

  /** Decodes and validates a document with another limit of its size. */
  public static Document decode(Bytes bytes, int bytesMax) throws FormatException {
    if (bytes.length() > bytesMax) {
      throw FormatException.malformed(
          "the document has " + bytes.length() + " bytes, more than " + bytesMax);
    }
    return new Document(read(bytes), bytes);
  }

  /**
   * Returns a document from a record whose checksum was verified. Such bytes were validated before
   * they were stored, so they are decoded only when the fields are first read.
   */
  public static Document fromVerifiedRecord(Bytes bytes) throws FormatException {
    new ByteReader(bytes).checkFormat(FORMAT, "document");
    return new Document(null, bytes);
  }

  /**
   * Encodes the value of one field.
   *
   * @throws FormatException MALFORMED if it is nested too deeply
   */
  public static void encode(ByteWriter out, Value value) throws FormatException {
    value(out, value, 0);
  }

  /** Decodes the value of one field. */
  public static Value decodeValue(ByteReader in) throws FormatException {
    return value(in, 0);
  }

  /**
   * Decodes only some fields of a document from a verified record. An absent field is null.
   *
   * @param names in UTF-8, ascending
   */
  public static @Nullable Value[] decodeSome(Bytes document, List<Bytes> names)
      throws FormatException {
    ByteReader in = new ByteReader(document);
    in.checkFormat(FORMAT, "document");
    @Nullable Value[] values = new Value[names.size()];
    int wanted = 0;
    for (int left = in.count(1); left > 0 && wanted < values.length; left--) {
      int length = in.count(1);
      int order = in.compareNext(length, names.get(wanted));
      // Both lists of names ascend, so pass over the wanted names that the document lacks.
      while (order > 0 && ++wanted < values.length) {
        order = in.compareNext(length, names.get(wanted));
      }
      in.skip(length);
      if (order == 0) {
        values[wanted++] = value(in, 0);
      } else {
        // Skip the tag, and then the value.
        in.skip(1);
        in.skip(in.count(1));
      }
    }
    return values;
  }

  /** Whether a field has a value with this tag. It decodes no value. */
  public static boolean hasTag(Document document, int tag) {
    Bytes bytes = document.cachedBytes();
    if (bytes == null) {
      return document.fields().values().stream().anyMatch(value -> value.tag() == tag);
    }
    try {
      ByteReader in = new ByteReader(bytes);
      in.checkFormat(FORMAT, "document");
      for (int left = in.count(1); left > 0; left--) {
        in.skip(in.count(1));
        if (in.u8() == tag) {
          return true;
        }
        in.skip(in.count(1));
      }
      return false;
    } catch (FormatException e) {
      throw new IllegalStateException("a document from a verified record can't be decoded", e);
    }
  }

  static SortedMap<String, Value> decodeFields(Bytes checked) {
    try {
      return read(checked);
    } catch (FormatException e) {
      throw new IllegalStateException("a document from a verified record can't be decoded", e);
    }
  }

  private static SortedMap<String, Value> read(Bytes bytes) throws FormatException {
    ByteReader in = new ByteReader(bytes);
    in.checkFormat(FORMAT, "document");
    return Collections.unmodifiableSortedMap(fields(in, 0));
  }

  private static void fields(ByteWriter out, SortedMap<String, Value> fields, int depth)
      throws FormatException {
    out.varint(fields.size());
    for (Map.Entry<String, Value> field : fields.entrySet()) {
      byte[] name = Utf8.encode(field.getKey());
      checkName(name.length);
      out.varint(name.length).raw(name, 0, name.length);
      value(out, field.getValue(), depth);
    }
  }

  private static void value(ByteWriter out, Value value, int depth) throws FormatException {
    out.u8(value.tag());
    if (value instanceof Value.Int64 number) {
      out.varint(Long.BYTES).u64(number.value());
    } else if (value instanceof Value.Text text) {
      out.string(text.value());
    } else {
      ByteWriter content = new ByteWriter();
      content(content, value, depth);
      out.bytes(content);
    }
  }

  private static void content(ByteWriter out, Value value, int depth) throws FormatException {
    if (value instanceof Value.Bool bool) {
      out.u8(bool.value() ? 1 : 0);

    } else if (value instanceof Value.Float64 number) {
      out.u64(Double.doubleToLongBits(number.value())); // all NaNs get the same bits
    } else if (value instanceof Value.Decimal decimal) {
      byte[] unscaled = decimal.value().unscaledValue().toByteArray();
      out.u32(decimal.value().scale()).raw(unscaled, 0, unscaled.length);

    } else if (value instanceof Value.Binary binary) {
      out.raw(binary.value());
    } else if (value instanceof Value.Uuid uuid) {
      out.u64(uuid.value().getMostSignificantBits()).u64(uuid.value().getLeastSignificantBits());
    } else if (value instanceof Value.Timestamp timestamp) {
      out.u64(timestamp.micros());
    } else if (value instanceof Value.Date date) {
      out.u32(date.epochDay());
    } else if (value instanceof Value.Listing list) {
      checkDepth(depth);
      out.varint(list.values().size());
      for (Value element : list.values()) {
        value(out, element, depth + 1);
      }
    } else if (value instanceof Value.Mapping map) {
      checkDepth(depth);
      fields(out, map.fields(), depth + 1);
    } else if (value instanceof Value.Unknown unknown) {
      out.raw(unknown.content());
    } else if (value != Value.Null.NULL) {
      throw new AssertionError("tag " + value.tag());
    }
  }

  private static SortedMap<String, Value> fields(ByteReader in, int depth) throws FormatException {
    // Minimum size of a field: name length, one letter, tag, value length.
    int n = in.count(1 + 1 + 1 + 1);
    SortedMap<String, Value> fields = new TreeMap<>(Document.NAME_ORDER);
    for (int i = 0; i < n; i++) {
      int nameBytes = in.count(1);
      checkName(nameBytes);
      String name = in.text(nameBytes);
      if (!fields.isEmpty() && Document.NAME_ORDER.compare(fields.lastKey(), name) >= 0) {
        throw FormatException.malformed("field names are not in ascending order");
      }
      fields.put(name, value(in, depth));
    }
    in.checkEnd("fields");
    return fields;
  }

  private static Value value(ByteReader in, int depth) throws FormatException {
    int tag = in.u8();
    ByteReader content = in.slice(in.count(1));
    ValueType type = ValueType.tagged(tag).orElse(null);
    if (type == null) {
      return new Value.Unknown(tag, content.rest());
    }
    Value value =
        switch (type) {
          case NULL -> Value.Null.NULL;
          case BOOL -> bool(content);
          case INT64 -> new Value.Int64(content.u64());
          case DOUBLE -> float64(content);
          case DECIMAL -> decimal(content);
          case STRING -> new Value.Text(content.restAsString());
          case BYTES -> new Value.Binary(content.rest());
          case UUID -> new Value.Uuid(new UUID(content.u64(), content.u64()));
          case TIMESTAMP -> new Value.Timestamp(content.u64());
          case DATE -> new Value.Date(content.u32());
          case LIST -> list(content, depth);
          case MAP -> mapping(content, depth);
        };
    if (content.remaining() > 0) { // Checked first, because the text costs more than the value.
      content.checkEnd("value of type " + type);
    }
    return value;
  }

  private static Value bool(ByteReader in) throws FormatException {
    int value = in.u8();
    if (value > 1) {
      throw FormatException.malformed("a bool is neither 0 nor 1");
    }
    return new Value.Bool(value == 1);
  }

  private static Value float64(ByteReader in) throws FormatException {
    long bits = in.u64();
    double value = Double.longBitsToDouble(bits);
    if (Double.isNaN(value) && bits != NAN) {
      throw FormatException.malformed("a NaN has non-standard bits");
    }
    return new Value.Float64(value);
  }

  private static Value decimal(ByteReader in) throws FormatException {
    int scale = in.u32();
    if (in.remaining() < 1 || in.remaining() > Value.Decimal.UNSCALED_BYTES_MAX) {
      throw FormatException.malformed(
          "a decimal's unscaled value has " + in.remaining() + " bytes");
    }
    byte[] unscaled = in.rest().shared();
    // The first byte is redundant if it only repeats the sign of the second.
    if (unscaled.length > 1 && unscaled[0] == unscaled[1] >> 7) {
      throw FormatException.malformed("a decimal is not in its shortest form");
    }
    long small = unscaled[0];
    for (int i = 1; i < Math.min(unscaled.length, Long.BYTES); i++) {
      small = small << 8 | (unscaled[i] & 0xFF);
    }
    try {
      return new Value.Decimal(
          unscaled.length <= Long.BYTES
              ? BigDecimal.valueOf(small, scale)
              : new BigDecimal(new BigInteger(unscaled), scale));
    } catch (IllegalArgumentException e) {
      throw FormatException.malformed("a decimal's scale is out of range");
    }
  }

  private static Value list(ByteReader in, int depth) throws FormatException {
    checkDepth(depth);
    int n = in.count(1 + 1);
    List<Value> values = new ArrayList<>(n);
    for (int i = 0; i < n; i++) {
      values.add(value(in, depth + 1));
    }
    return new Value.Listing(values);
  }

  private static Value mapping(ByteReader in, int depth) throws FormatException {
    checkDepth(depth);
    return new Value.Mapping(fields(in, depth + 1));
  }

  private static void checkDepth(int depth) throws FormatException {
    if (depth >= DEPTH_MAX) {
      throw FormatException.malformed("values are nested more than " + DEPTH_MAX + " levels deep");
    }
  }

  private static void checkName(int bytes) throws FormatException {
    if (bytes < 1 || bytes > NAME_BYTES_MAX) {
      throw FormatException.malformed(
          "a field name has " + bytes + " bytes, not 1 to " + NAME_BYTES_MAX);
    }
  }
}
