package dev.isochrone.sql.function;

import com.google.common.math.LongMath;
import dev.isochrone.sql.type.Interval;
import dev.isochrone.sql.type.Numerics;
import dev.isochrone.sql.type.Types;
import java.math.BigDecimal;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The aggregates for sums, averages, variances and standard deviations. */
final class Statistics {
  private static final List<String> EXACT_TYPES = List.of("int2", "int4", "int8", "numeric");

  private Statistics() {}

  static void define(Overloads overloads) {
    for (String type : List.of("int2", "int4")) {
      overloads.aggregate(
          "sum(" + type + ") int8",
          (types, environment) ->
              new ExactTotal(
                  new Total<Long>(
                      value -> ((Number) value).longValue(),
                      Statistics::addIntegers,
                      (sum, count) -> sum)));
    }
    sum(overloads, "(float4) float4", (Float a, Float b) -> FloatFunctions.calculate(a, '+', b));
    sum(overloads, "(float8) float8", (Double a, Double b) -> FloatFunctions.calculate(a, '+', b));
    sum(overloads, "(interval) interval", Interval::plus);
    exact(overloads, "sum", List.of("int8", "numeric"), (sum, count) -> Numerics.of(sum));
    exact(
        overloads,
        "avg",
        EXACT_TYPES,
        (sum, count) -> NumericFunctions.divide(sum, BigDecimal.valueOf(count)));
    floats(overloads, "avg", moments -> moments.count == 0 ? null : moments.sum / moments.count);
    overloads.aggregate(
        "avg(interval) interval",
        (types, environment) ->
            new Total<Interval>(
                value -> (Interval) value,
                Interval::plus,
                (sum, count) -> IntervalFunctions.divide(sum, count)));
    spread(overloads, "var_pop", "stddev_pop", 0);
    spread(overloads, "var_samp", "stddev_samp", 1);
    spread(overloads, "variance", "stddev", 1);
  }

  @SuppressWarnings("unchecked") // The signature fixes the class.
  private static <T> void sum(Overloads overloads, String signature, BinaryOperator<T> plus) {
    overloads.aggregate(
        "sum" + signature,
        (types, environment) -> new Total<T>(value -> (T) value, plus, (sum, count) -> sum));
  }

  private static void exact(
      Overloads overloads,
      String name,
      List<String> arguments,
      BiFunction<BigDecimal, Long, Object> finish) {
    for (String type : arguments) {
      overloads.aggregate(
          name + "(" + type + ") numeric",
          (types, environment) ->
              new ExactTotal(new Total<>(Statistics::decimal, BigDecimal::add, finish)));
    }
  }

  private static void floats(
      Overloads overloads, String name, Function<FloatMoments, @Nullable Double> finish) {
    for (String type : List.of("float4", "float8")) {
      overloads.aggregate(
          name + "(" + type + ") float8", (types, environment) -> new FloatMoments(finish));
    }
  }

  /**
   * Defines a variance and its root, the standard deviation.
   *
   * @param lost the degrees of freedom that are subtracted from the count: 1 for a sample, and 0
   *     for a population
   */
  private static void spread(Overloads overloads, String variance, String deviation, int lost) {
    floats(
        overloads,
        variance,
        moments -> moments.count <= lost ? null : moments.squares / (moments.count - lost));
    floats(
        overloads,
        deviation,
        moments ->
            moments.count <= lost ? null : Math.sqrt(moments.squares / (moments.count - lost)));
    for (String type : EXACT_TYPES) {
      overloads.aggregate(
          variance + "(" + type + ") numeric",
          (types, environment) -> new ExactMoments(lost, x -> x));
      overloads.aggregate(
          deviation + "(" + type + ") numeric",
          (types, environment) -> new ExactMoments(lost, x -> NumericPowers.sqrt(x, x.scale())));
    }
  }

  private static Long addIntegers(Long a, Long b) {
    try {
      return Math.addExact(a, b);
    } catch (ArithmeticException e) {
      throw Numerics.outOfRange(Types.INT8);
    }
  }

  private static BigDecimal decimal(Object value) {
    return value instanceof Long integer ? BigDecimal.valueOf(integer) : (BigDecimal) value;
  }

  /** A sum and a count. Without rows the result is NULL. */
  private static final class Total<T> implements Accumulator.Mergeable {
    private final Function<Object, T> read;
    private final BinaryOperator<T> plus;
    private final BiFunction<T, Long, Object> finish;
    private @Nullable T sum;
    private long count;

    Total(Function<Object, T> read, BinaryOperator<T> plus, BiFunction<T, Long, Object> finish) {
      this.read = read;
      this.plus = plus;
      this.finish = finish;
    }

    @Override
    public void add(@Nullable Object[] arguments) {
      add(Objects.requireNonNull(arguments[0]), 1);
    }

    private void add(Object value, long rows) {
      sum = sum == null ? read.apply(value) : plus.apply(sum, read.apply(value));
      count += rows;
    }

    @Override
    public @Nullable Object state() {
      return sum == null || count == 0 ? null : List.of(sum, count);
    }

    @Override
    public void merge(Object state) {
      List<?> parts = (List<?>) state;
      add(parts.get(0), (Long) parts.get(1));
    }

    @Override
    public @Nullable Object result() {
      return sum == null || count == 0 ? null : finish.apply(sum, count);
    }
  }

  /**
   * A fast path in front of a {@code Total}. It sums the unscaled values of numbers with the same
   * scale in a {@code long}. It flushes that sum into the total when the scale changes, before an
   * overflow, and when the result is needed.
   */
  private static final class ExactTotal implements Accumulator.Mergeable {
    private final Total<?> total;
    private long sum;
    private int sumScale;
    private long count;

    ExactTotal(Total<?> total) {
      this.total = total;
    }

    @Override
    public boolean tryAdd(long unscaled, int scale) {
      if (scale != sumScale || LongMath.saturatedAdd(sum, unscaled) != sum + unscaled) {
        flush();
        sumScale = scale;
      }
      sum += unscaled;
      count++;
      return true;
    }

    private void flush() {
      if (count > 0) {
        total.add(BigDecimal.valueOf(sum, sumScale), count);
        sum = 0;
        count = 0;
      }
    }

    @Override
    public void add(@Nullable Object[] arguments) {
      total.add(arguments);
    }

    @Override
    public void merge(Object state) {
      total.merge(state);
    }

    @Override
    public @Nullable Object state() {
      flush();
      return total.state();
    }

    @Override
    public @Nullable Object result() {
      flush();
      return total.result();
    }
  }

  /**
   * The variance or standard deviation of exact numbers, from the sums of the values and of their
   * squares.
   */
  private static final class ExactMoments implements Accumulator.Mergeable {
    private final int lost;
    private final UnaryOperator<BigDecimal> fromVariance;
    private long count;
    private BigDecimal sum = BigDecimal.ZERO;
    private BigDecimal squares = BigDecimal.ZERO;

    ExactMoments(int lost, UnaryOperator<BigDecimal> fromVariance) {
      this.lost = lost;
      this.fromVariance = fromVariance;
    }

    @Override
    public void add(@Nullable Object[] arguments) {
      BigDecimal value = decimal(Objects.requireNonNull(arguments[0]));
      count++;
      sum = sum.add(value);
      squares = squares.add(value.multiply(value));
    }

    @Override
    public Object state() {
      return List.of(count, sum, squares);
    }

    @Override
    public void merge(Object state) {
      List<?> parts = (List<?>) state;
      count += (Long) parts.get(0);
      sum = sum.add((BigDecimal) parts.get(1));
      squares = squares.add((BigDecimal) parts.get(2));
    }

    @Override
    public @Nullable Object result() {
      if (count <= lost) {
        return null;
      }
      BigDecimal n = BigDecimal.valueOf(count);
      BigDecimal numerator = n.multiply(squares).subtract(sum.multiply(sum));
      BigDecimal denominator = n.multiply(BigDecimal.valueOf(count - lost));
      return numerator.signum() == 0
          ? BigDecimal.ZERO
          : Numerics.of(fromVariance.apply(NumericFunctions.divide(numerator, denominator)));
    }
  }

  /**
   * The count, the sum, and the sum of the squared distances from the mean, for averages and
   * variances of floats. It updates the squares by the method of Youngs and Cramer.
   */
  private static final class FloatMoments implements Accumulator.Mergeable {
    private final Function<FloatMoments, @Nullable Double> finish;
    private double count;
    private double sum;
    private double squares;

    FloatMoments(Function<FloatMoments, @Nullable Double> finish) {
      this.finish = finish;
    }

    @Override
    public void add(@Nullable Object[] arguments) {
      double value = ((Number) Objects.requireNonNull(arguments[0])).doubleValue();
      count++;
      sum = FloatFunctions.calculate(sum, '+', value);
      if (!Double.isFinite(sum)) {
        squares = Double.NaN;
      } else if (count > 1) {
        double distance = value * count - sum;
        squares =
            Numerics.checkFloat(squares + distance * distance / (count * (count - 1)), false, true);
      }
    }

    @Override
    public @Nullable Object result() {
      return finish.apply(this);
    }

    @Override
    public @Nullable Object state() {
      return count == 0 ? null : List.of(count, sum, squares);
    }

    /** Adds another accumulator's state, by the formula of Chan, Golub and LeVeque. */
    @Override
    public void merge(Object state) {
      List<?> parts = (List<?>) state;
      double otherCount = (Double) parts.get(0);
      double otherSum = (Double) parts.get(1);
      double distance = count == 0 ? 0 : sum / count - otherSum / otherCount;
      double between = count * otherCount * distance * distance / (count + otherCount);
      count += otherCount;
      sum = FloatFunctions.calculate(sum, '+', otherSum);
      squares =
          Double.isFinite(sum)
              ? Numerics.checkFloat(squares + (Double) parts.get(2) + between, false, true)
              : Double.NaN;
    }
  }
}
