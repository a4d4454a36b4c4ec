package dev.isochrone.sql.function;

import dev.isochrone.sql.type.Interval;
import dev.isochrone.sql.type.Times;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.function.DoubleUnaryOperator;

/** Arithmetic of intervals, and the functions that build and normalize them. */
final class IntervalFunctions {
  private static final int DAY_SECONDS = 86_400;

  private IntervalFunctions() {}

  static void define(Overloads overloads) {
    overloads.add("+(interval, interval) interval", (Interval a, Interval b) -> a.plus(b));
    overloads.add("-(interval, interval) interval", (Interval a, Interval b) -> a.minus(b));
    overloads.add("-(interval) interval", (Interval a) -> a.negate());
    overloads.add(
        "*(interval, float8) interval", (Interval a, Double factor) -> scale(a, x -> x * factor));
    overloads.add(
        "*(float8, interval) interval", (Double factor, Interval a) -> scale(a, x -> x * factor));
    overloads.add(
        "/(interval, float8) interval", (Interval a, Double divisor) -> divide(a, divisor));
    overloads.add("justify_hours(interval) interval", (Interval a) -> justifyHours(a));
    overloads.add("justify_days(interval) interval", (Interval a) -> justifyDays(a));
    overloads.add("justify_interval(interval) interval", (Interval a) -> justify(a));
    overloads.add("isfinite(interval) bool", (Interval a) -> true);
    List<String> parameters = List.of("int4", "int4", "int4", "int4", "int4", "int4", "float8");
    for (int count = 0; count <= parameters.size(); count++) {
      overloads.scalar(
          "make_interval(" + String.join(", ", parameters.subList(0, count)) + ") interval",
          IntervalFunctions::make);
    }
  }

  static Interval divide(Interval value, double divisor) {
    if (divisor == 0) {
      throw MathErrors.divisionByZero();
    }
    return scale(value, x -> x / divisor);
  }

  /** Scales each part. Fractions of months spill into days, and those of days into the time. */
  private static Interval scale(Interval value, DoubleUnaryOperator scale) {
    double months = scale.applyAsDouble(value.months());
    double days = scale.applyAsDouble(value.days());
    double extraDays = roundToMillionths(months % 1 * Interval.MONTH_DAYS);
    double seconds = roundToMillionths((days % 1 + extraDays - (int) extraDays) * DAY_SECONDS);
    double micros =
        scale.applyAsDouble((double) value.micros()) + seconds % DAY_SECONDS * Times.SECOND;
    return Interval.of(whole(months), whole(days), whole(Math.rint(micros)))
        .plus(new Interval(0, (int) extraDays + (int) (seconds / DAY_SECONDS), 0));
  }

  private static double roundToMillionths(double x) {
    return Math.rint(x * 1e6) / 1e6;
  }

  private static long whole(double x) {
    if (!(x >= -0x1p63 && x < 0x1p63)) {
      throw Times.outOfRange("interval");
    }
    return (long) x;
  }

  /** Turns each 24 hours into a day, and gives days and time the same sign. */
  static Interval justifyHours(Interval value) {
    long days = value.days() + value.micros() / Times.DAY;
    long micros = value.micros() % Times.DAY;
    int borrowed = borrowed(days, micros);
    return Interval.of(value.months(), days - borrowed, micros + borrowed * Times.DAY);
  }

  private static Interval justifyDays(Interval value) {
    long months = (long) value.months() + value.days() / Interval.MONTH_DAYS;
    int days = value.days() % Interval.MONTH_DAYS;
    int borrowed = borrowed(months, days);
    return Interval.of(months - borrowed, days + borrowed * Interval.MONTH_DAYS, value.micros());
  }

  /**
   * Returns how many of a large unit must move into a small unit so that both have the same sign:
   * 1, -1 or 0. For 2 days and -3 hours it is 1, which leaves 1 day and 21 hours.
   */
  private static int borrowed(long large, long small) {
    return Long.signum(large) == -Long.signum(small) ? Long.signum(large) : 0;
  }

  private static Interval justify(Interval value) {
    BigInteger[] parts = value.span().divideAndRemainder(BigInteger.valueOf(Times.DAY));
    long days = parts[0].longValue();
    return Interval.of(
        days / Interval.MONTH_DAYS, days % Interval.MONTH_DAYS, parts[1].longValue());
  }

  private static Interval make(FunctionCall call) {
    long[] parts = new long[6];
    Arrays.setAll(parts, i -> i < call.size() ? call.integer(i) : 0);
    double seconds = call.size() > parts.length ? call.<Double>get(parts.length) : 0;
    return Interval.of(
            12 * parts[0] + parts[1],
            7 * parts[2] + parts[3],
            parts[4] * Times.HOUR + parts[5] * Times.MINUTE)
        .plus(new Interval(0, 0, whole(Math.rint(seconds * Times.SECOND))));
  }
}
