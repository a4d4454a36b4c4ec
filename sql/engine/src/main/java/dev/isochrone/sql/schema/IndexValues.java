package dev.isochrone.sql.schema;

import com.google.common.collect.Comparators;
import com.google.common.collect.Range;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.sql.schema.EntryCodec.Bound;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the values of an index's keys, its indexed columns and expressions, as bytes that sort in
 * the order of the index. Each value begins with a mark, which puts nulls first or last. The bytes
 * of a descending key are inverted.
 */
record IndexValues(Supplier<List<Index.KeyPart>> keys) {
  // Each value begins with one of the first three marks. ABOVE_ALL occurs only in the bounds of
  // ranges, where it sorts after everything that can follow the bytes before it.
  private static final int NULL_FIRST = 0;
  private static final int VALUE = 1;
  private static final int NULL_LAST = 2;
  private static final int ABOVE_ALL = 3;

  /**
   * The types whose values a key gives back exactly. Other types have equal values that differ,
   * such as the numbers 1.0 and 1.00.
   */
  private static final List<Type> EXACT =
      List.of(
          Types.INT2,
          Types.INT4,
          Types.INT8,
          Types.BOOL,
          Types.UUID,
          Types.DATE,
          Types.TIMESTAMP,
          Types.TIMESTAMPTZ);

  /**
   * The half-open range with at least the values that have a prefix and are within the bounds. The
   * bounds apply to the keys after the prefix. If the first of these is descending, its greater
   * values come first, so the bounds swap their ends. Bounds that contradict each other give an
   * empty range.
   */
  Range<Bytes> range(
      List<? extends @Nullable Object> prefix, Optional<Bound> lower, Optional<Bound> upper) {
    ByteWriter start = encode(prefix);
    ByteWriter end = encode(prefix);
    if (lower.isEmpty() && upper.isEmpty()) {
      end.u8(ABOVE_ALL);
    } else {
      boolean isDescending = keys.get().get(prefix.size()).isDescending();
      appendBound(start, prefix.size(), isDescending ? upper : lower, /* isEnd= */ false);
      appendBound(end, prefix.size(), isDescending ? lower : upper, /* isEnd= */ true);
    }
    Bytes from = start.toBytes();
    Bytes to = end.toBytes();
    return Range.closedOpen(from, Comparators.max(from, to));
  }

  /**
   * Appends one end of a range. A bound can have several values, which are compared as a row, as in
   * {@code (a, b) > (1, 2)}. The bytes sort like such a row only as long as each key has the
   * direction of the first one, and a type whose bytes sort like its values ({@code keepsOrder}; an
   * enum's don't). The method leaves out the values from the first other key on.
   *
   * <p>A bound that it has shortened becomes inclusive: {@code (a, b) > (1, 2)} becomes {@code a >=
   * 1}. Without a usable value, the range only excludes nulls, because it then runs from the mark
   * {@code VALUE} to the mark {@code NULL_LAST}.
   */
  private void appendBound(ByteWriter out, int first, Optional<Bound> bound, boolean isEnd) {
    List<Object> values = bound.map(Bound::values).orElse(List.of());
    List<Index.KeyPart> rest = keys.get().subList(first, keys.get().size());
    long count =
        rest.stream()
            .limit(values.size())
            .takeWhile(key ->
                KeyValues.keepsOrder(key.type())
                    && key.isDescending() == rest.get(0).isDescending())
            .count();
    if (count == 0) {
      out.u8(isEnd ? NULL_LAST : VALUE);
      return;
    }
    for (int i = 0; i < count; i++) {
      append(out, first + i, bytes(first + i, values.get(i)));
    }
    boolean isInclusive = count < values.size() || bound.orElseThrow().isInclusive();
    // An inclusive end and an exclusive start both lie after all entries with these values.
    if (isInclusive == isEnd) {
      out.u8(ABOVE_ALL);
    }
  }

  ByteWriter encode(List<? extends @Nullable Object> values) {
    return join(encodeEach(values));
  }

  /** The {@link #bytes} of each value that is not null. */
  @Nullable Bytes[] encodeEach(List<? extends @Nullable Object> values) {
    @Nullable Bytes[] each = new Bytes[values.size()];
    for (int i = 0; i < each.length; i++) {
      Object value = values.get(i);
      each[i] = value == null ? null : bytes(i, value);
    }
    return each;
  }

  ByteWriter join(@Nullable Bytes[] values) {
    ByteWriter out = new ByteWriter(16 * values.length);
    for (int i = 0; i < values.length; i++) {
      append(out, i, values[i]);
    }
    return out;
  }

  /**
   * Appends one value with its mark. No encoded value is a prefix of another, so inverting the
   * bytes reverses their order.
   */
  private void append(ByteWriter out, int position, @Nullable Bytes value) {
    Index.KeyPart key = keys.get().get(position);
    if (value == null) {
      out.u8(key.areNullsFirst() ? NULL_FIRST : NULL_LAST);
    } else if (key.isDescending()) {
      out.u8(VALUE).raw(invert(value));
    } else {
      out.u8(VALUE).raw(value);
    }
  }

  /** Whether {@link #decode} returns the very values of a key, and not only equal ones. */
  boolean isExact(int position) {
    Type type = keys.get().get(position).type();
    return EXACT.stream().anyMatch(type::is)
        || ((type.is(Types.TEXT) || type.is(Types.VARCHAR)) && type.rules().isBytewise());
  }

  /** The values of all keys. Those that are not {@linkplain #isExact exact} are null. */
  @Nullable Object[] decode(Bytes encoded) throws FormatException {
    @Nullable Object[] values = new Object[keys.get().size()];
    Bytes rest = encoded;
    for (int i = 0; i < values.length; i++) {
      Index.KeyPart key = keys.get().get(i);
      ByteReader in = new ByteReader(key.isDescending() ? invert(rest) : rest);
      int unusedMark = in.u8();
      if (rest.at(0) == VALUE) {
        KeyPart part = KeyTuple.decodePart(in, 0);
        values[i] = isExact(i) ? KeyValues.decode(key.type(), part) : null;
      }
      rest = rest.slice(rest.length() - in.remaining(), rest.length());
    }
    return values;
  }

  private static Bytes invert(Bytes bytes) {
    ByteWriter out = new ByteWriter(bytes.length());
    for (byte each : bytes.shared()) {
      out.u8(~each);
    }
    return out.toBytes();
  }

  Bytes bytes(int position, Object value) {
    Type type = keys.get().get(position).type();
    boolean isCollated = value instanceof String && !type.rules().isBytewise();
    return KeyTuple.encode(
        Key.of(isCollated ? new KeyPart.Binary(type.sortKey(value)) : part(position, value)));
  }

  KeyPart part(int position, Object value) {
    return KeyValues.encode(keys.get().get(position).type(), value);
  }
}
