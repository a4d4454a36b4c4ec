package dev.isochrone.sql.function;

import static java.util.Objects.requireNonNull;

import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The aggregates of {@code WITHIN GROUP}: {@code mode}, {@code percentile_disc} and {@code
 * percentile_cont}. The caller sorts the rows, so each aggregate keeps only the few values that it
 * needs.
 */
public final class OrderedAggregates {
  private OrderedAggregates() {}

  public static void define(Overloads o) {
    o.aggregate("mode(anyelement) anyelement", (types, environment) -> new Mode(types.get(0)));
    for (String rest :
        List.of("(float8, anyelement) anyelement", "(float8[], anyelement) anyarray")) {
      o.aggregate(
          "percentile_disc" + rest,
          (types, environment) ->
              new Percentiles(/* isContinuous= */ false, types.get(1), environment));
    }
    for (String rest :
        List.of(
            "(float8, float8) float8",
            "(float8[], float8) float8[]",
            "(float8, interval) interval",
            "(float8[], interval) interval[]")) {
      o.aggregate(
          "percentile_cont" + rest,
          (types, environment) ->
              new Percentiles(/* isContinuous= */ true, types.get(1), environment));
    }
  }

  /** The first of the most frequent values. */
  private static final class Mode implements Accumulator {
    private final Type type;
    private @Nullable Object current;
    private long count;
    private @Nullable Object best;
    private long bestCount;

    Mode(Type type) {
      this.type = type;
    }

    @Override
    public void add(@Nullable Object[] arguments) {
      if (current == null || type.compare(current, requireNonNull(arguments[0])) != 0) {
        current = arguments[0];
        count = 0;
      }
      if (++count > bestCount) {
        best = current;
        bestCount = count;
      }
    }

    @Override
    public @Nullable Object result() {
      return best;
    }
  }

  /**
   * Computes one or several percentiles. The number of rows is known in advance, so the first row
   * fixes the positions whose values must be kept. A row's arguments are the fractions and the
   * value.
   */
  private static final class Percentiles implements Accumulator.Ranked {
    private final boolean isContinuous;
    private final Type type;
    private final Environment environment;

    /** The values on both sides of each percentile, by their positions from 0. */
    private final Map<Long, @Nullable Object> neighbors = new HashMap<>();

    /** One fraction, or an array. */
    private @Nullable Object fractions;

    private long rows;

    /** The position of the next row, from 0. */
    private long next;

    Percentiles(boolean isContinuous, Type type, Environment environment) {
      this.isContinuous = isContinuous;
      this.type = type;
      this.environment = environment;
    }

    @Override
    public void expect(long count) {
      rows = count;
    }

    @Override
    public void add(@Nullable Object[] arguments) {
      if (next == 0) {
        fractions = requireNonNull(arguments[0]);
        for (Object each :
            fractions instanceof SqlArray array ? array.elements() : List.of(fractions)) {
          if (each instanceof Double fraction) {
            neighbors.put((long) position(fraction), null);
            neighbors.put((long) position(fraction) + 1, null);
          }
        }
      }
      // This keeps the value only if its position is among the wanted ones.
      neighbors.replace(next++, arguments[1]);
    }

    @Override
    public @Nullable Object result() {
      return fractions instanceof SqlArray array
          ? new SqlArray(
              array.elements().stream().<@Nullable Object>map(this::valueAt).toList(),
              array.lowerBound())
          : valueAt(fractions);
    }

    /**
     * The percentile's position among the rows, from 0. A continuous one can lie between two rows.
     */
    private double position(double fraction) {
      if (!(fraction >= 0 && fraction <= 1)) {
        throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error(
            "percentile value %s is not between 0 and 1", fraction);
      }
      return isContinuous ? fraction * (rows - 1) : Math.max(0, Math.ceil(fraction * rows) - 1);
    }

    private @Nullable Object valueAt(@Nullable Object fraction) {
      if (fraction == null) {
        return null;
      }
      double position = position((Double) fraction);
      Object low = neighbors.get((long) position);
      if (position % 1 == 0) {
        return low;
      }
      Object gap = apply(neighbors.get((long) position + 1), "-", type, low);
      return apply(low, "+", type, apply(gap, "*", Types.FLOAT8, position % 1));
    }

    private @Nullable Object apply(
        @Nullable Object left, String symbol, Type rightType, @Nullable Object right) {
      Routine operator = Routines.BUILT_IN.operator(symbol, List.of(type, rightType));
      return ((Routine.Scalar) operator.body()).apply(new Object[] {left, right}, environment);
    }
  }
}
