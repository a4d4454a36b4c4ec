package dev.isochrone.sql.optimize;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.Type;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether {@code status = 'open'} and {@code status = 'lost'} may share a plan. A plan that
 * suits a rare value can be slow for a common one. So they may if both values have the same
 * <b>level</b>, which tells how common a value is in the planner's sample of the table's rows.
 * Level 0 is below 8 rows, level 1 below 64, and so on by powers of eight. Thread-safe.
 *
 * @param value the side of the equality that has the parameters
 * @param isAny whether {@code value} is an array, as in {@code status = ANY($1)}. The counts of its
 *     elements are then added
 * @param common the hash keys of the values above the lowest level, with their counts
 */
record Frequency(Scalar value, boolean isAny, Multiset<Object> common) {
  private static final int STEP = 8;

  /**
   * Counts the values that the table's side of an equality, such as {@code status}, has in the
   * sample.
   */
  static Frequency of(Comparison equality, List<@Nullable Object> sampled) {
    Multiset<Object> all = HashMultiset.create();
    for (Object each : sampled) {
      if (each != null) {
        all.add(equality.own().type().hashKey(each));
      }
    }
    return new Frequency(
        equality.other(),
        equality.isAny(),
        ImmutableMultiset.copyOf(Multisets.filter(all, key -> all.count(key) >= STEP)));
  }

  /** Tests whether the parameters of another run give the same level as those of this one. */
  Predicate<Execution> likeIn(Execution run) {
    int level = levelIn(run);
    return other -> levelIn(other) == level;
  }

  private int levelIn(Execution run) {
    if (common.isEmpty()) {
      return 0;
    }
    Object result = value.evaluate(run);
    int matches = 0;
    if (isAny && result instanceof SqlArray array) {
      Type type = value.type().element().orElseThrow();
      for (Object element : array.elements()) {
        matches += element == null ? 0 : common.count(type.hashKey(element));
      }
    } else if (result != null) {
      matches = common.count(value.type().hashKey(result));
    }
    int level = 0;
    for (; matches >= STEP; matches /= STEP) {
      level++;
    }
    return level;
  }
}
