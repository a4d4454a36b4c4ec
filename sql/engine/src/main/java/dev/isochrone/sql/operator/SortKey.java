package dev.isochrone.sql.operator;

import com.google.common.collect.Lists;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Scalars;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One criterion of an order. */
public record SortKey(Scalar value, boolean isDescending, boolean areNullsFirst) {
  public SortKey with(Scalar other) {
    return new SortKey(other, isDescending, areNullsFirst);
  }

  public static List<Scalar> values(List<SortKey> keys) {
    return keys.stream().map(SortKey::value).toList();
  }

  /** An order in which equal values are next to each other. */
  static List<SortKey> ascending(List<? extends Scalar> values) {
    return values.stream().map(value -> new SortKey(value, false, false)).toList();
  }

  /** Orders rows that have the values of these keys from a position on. */
  static Comparator<@Nullable Object[]> order(List<SortKey> keys, int offset, Execution run) {
    return (left, right) -> {
      run.environment().checkCancelled();
      int order = 0;
      for (int i = 0; order == 0 && i < keys.size(); i++) {
        order = keys.get(i).compare(left[offset + i], right[offset + i]);
      }
      return order;
    };
  }

  int compare(@Nullable Object left, @Nullable Object right) {
    boolean isReversed = (left == null || right == null) ? areNullsFirst : isDescending;
    return isReversed
        ? Scalars.compare(value.type(), right, left)
        : Scalars.compare(value.type(), left, right);
  }

  static String describe(List<SortKey> keys, ScalarText text) {
    return String.join(
        ", ", Lists.transform(keys, key -> text.of(key.value) + (key.isDescending ? " DESC" : "")));
  }
}
