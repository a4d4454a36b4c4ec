package dev.isochrone.sql.type;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** What arrays and records share: their parts may be NULL. */
final class Elements {
  /** The longest text of an array or record. Each level of records can double it by quoting. */
  private static final int LENGTH_MAX = 40 << 20;

  private Elements() {}

  /** Compares part by part. NULL is above all values, and a prefix below the longer list. */
  static int compare(
      List<@Nullable Object> left, List<@Nullable Object> right, IntFunction<Type> types) {
    for (int i = 0; i < Math.min(left.size(), right.size()); i++) {
      Object a = left.get(i);
      Object b = right.get(i);
      int order =
          a == null || b == null
              ? Boolean.compare(a == null, b == null)
              : types.apply(i).compare(a, b);
      if (order != 0) {
        return order;
      }
    }
    return Integer.compare(left.size(), right.size());
  }

  /** Maps the parts that are not NULL, by their index and value. */
  static List<@Nullable Object> map(List<?> parts, BiFunction<Integer, Object, Object> function) {
    List<@Nullable Object> results = new ArrayList<>(parts.size());
    for (Object part : parts) {
      results.add(part == null ? null : function.apply(results.size(), part));
    }
    return results;
  }

  static void encode(Type type, @Nullable Object part, ByteWriter out, Environment environment) {
    if (part == null) {
      out.u32(-1);
    } else {
      Bytes bytes = type.encode(part, environment);
      out.u32(bytes.length()).raw(bytes);
      checkLength(out.size());
    }
  }

  static void checkLength(int length) {
    if (length > LENGTH_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "an array or record is longer than %s characters or bytes", LENGTH_MAX);
    }
  }
}
