package dev.isochrone.sql.schema;

import com.google.common.collect.Comparators;
import com.google.common.collect.Range;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.sql.schema.EntryCodec.Bound;
import dev.isochrone.sql.type.Type;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Encodes the values of an index's keys as bytes that sort in the order of the index. */
record IndexValues(Supplier<List<Index.KeyPart>> keys) {
  // Each value begins with one of the first three marks.
  private static final int NULL_FIRST = 0;
  private static final int VALUE = 1;
  private static final int NULL_LAST = 2;
  private static final int ABOVE_ALL = 3;

  /** The half-open range with at least the values that have a prefix and are within the bounds. */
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

  /** Appends as many values of a bound as are stored in the direction of the first one. */
  private void appendBound(ByteWriter out, int first, Optional<Bound> bound, boolean isEnd) {
    List<Object> values = bound.map(Bound::values).orElse(List.of());
    List<Index.KeyPart> rest = keys.get().subList(first, keys.get().size());
    long count =
        rest.stream()
            .limit(values.size())
            .takeWhile(
                key ->
                    KeyValues.keepsOrder(key.type())
                        && key.isDescending() == rest.get(0).isDescending())
            .count();
    if (count == 0) {
      out.u8(isEnd ? NULL_LAST : VALUE);
      return;
    }
    for (int i = 0; i < count; i++) {
      append(out, first + i, values.get(i));
    }
    boolean isInclusive = count < values.size() || bound.orElseThrow().isInclusive();
    if (isInclusive == isEnd) {
      out.u8(ABOVE_ALL);
    }
  }

  ByteWriter encode(List<? extends @Nullable Object> values) {
    ByteWriter out = new ByteWriter();
    for (int i = 0; i < values.size(); i++) {
      append(out, i, values.get(i));
    }
    return out;
  }

  /** No encoded value is a prefix of another, so inverting the bytes reverses their order. */
  private void append(ByteWriter out, int position, @Nullable Object value) {
    Index.KeyPart key = keys.get().get(position);
    if (value == null) {
      out.u8(key.areNullsFirst() ? NULL_FIRST : NULL_LAST);
    } else if (key.isDescending()) {
      out.u8(VALUE);
      for (byte each : bytes(position, value).shared()) {
        out.u8(~each);
      }
    } else {
      out.u8(VALUE).raw(bytes(position, value));
    }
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
