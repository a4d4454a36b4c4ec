package dev.isochrone.sql.function;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Interval;
import dev.isochrone.sql.type.Times;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.List;

/**
 * Sums and differences of dates and times. A timestamp here is a {@link LocalDateTime}, or an
 * {@link Instant} whose days and months are those of the session's zone.
 */
final class TimeArithmetic {
  private TimeArithmetic() {}

  static void define(Overloads overloads) {
    sum(
        overloads,
        "date",
        "int4",
        "date",
        (LocalDate date, Long days, ZoneId zone) -> plusDays(date, days));
    sum(
        overloads,
        "date",
        "time",
        "timestamp",
        (LocalDate date, LocalTime time, ZoneId zone) ->
            plus(midnight(date), new Interval(0, 0, Times.toMicros(time)), zone));
    overloads.add("-(date, int4) date", (LocalDate date, Long days) -> plusDays(date, -days));
    overloads.add("-(date, date) int4", (LocalDate a, LocalDate b) -> daysBetween(b, a));
    overloads.add(
        "-(time, time) interval",
        (LocalTime a, LocalTime b) -> new Interval(0, 0, Times.toMicros(a) - Times.toMicros(b)));
    shift(
        overloads,
        "date",
        "timestamp",
        (LocalDate date, Interval span, ZoneId zone) -> plus(midnight(date), span, zone));
    shift(
        overloads,
        "time",
        "time",
        (LocalTime time, Interval span, ZoneId zone) ->
            Times.time(Math.floorMod(Times.toMicros(time) + span.micros() % Times.DAY, Times.DAY)));
    for (String type : List.of("timestamp", "timestamptz")) {
      shift(overloads, type, type, TimeArithmetic::plus);
      overloads.add("-(T, T) interval".replace("T", type), (Object a, Object b) -> minus(a, b));
      overloads.scalar(
          "age(T, T) interval".replace("T", type),
          call -> age(local(call.get(0), call), local(call.get(1), call)));
      overloads.scalar(
          "age(T) interval".replace("T", type),
          call ->
              age(
                  TimeFunctions.localNow(call).toLocalDate().atStartOfDay(),
                  local(call.get(0), call)));
      overloads.add(
          "date_bin(interval, T, T) T".replace("T", type),
          (Interval stride, Object value, Object origin) -> bin(stride, value, origin));
    }
  }

  /** Defines {@code +} with its operands in both orders. */
  private static <A, B> void sum(
      Overloads overloads,
      String left,
      String right,
      String result,
      Overloads.Ternary<A, B, ZoneId> body) {
    overloads.scalar(
        "+(" + left + ", " + right + ") " + result,
        call -> body.apply(call.get(0), call.get(1), call.environment().timeZone()));
    overloads.scalar(
        "+(" + right + ", " + left + ") " + result,
        call -> body.apply(call.get(1), call.get(0), call.environment().timeZone()));
  }

  /** Defines the addition and subtraction of an interval. */
  private static <A> void shift(
      Overloads overloads,
      String type,
      String result,
      Overloads.Ternary<A, Interval, ZoneId> body) {
    sum(overloads, type, "interval", result, body);
    overloads.scalar(
        "-(" + type + ", interval) " + result,
        call ->
            body.apply(call.get(0), call.<Interval>get(1).negate(), call.environment().timeZone()));
  }

  /** Adds the months, then the days, then the time. */
  static Object plus(Object timestamp, Interval span, ZoneId zone) {
    if (timestamp instanceof LocalDateTime local) {
      Instant sum = (Instant) plus(Times.toInstant(local, ZoneOffset.UTC), span, ZoneOffset.UTC);
      return Times.toLocal(sum, ZoneOffset.UTC);
    }
    Instant sum = (Instant) timestamp;
    if (!Times.isFinite(sum)) {
      return sum;
    }
    if (span.months() != 0) {
      sum = Times.toInstant(Times.toLocal(sum, zone).plusMonths(span.months()), zone);
    }
    if (span.days() != 0) {
      sum = Times.toInstant(Times.toLocal(sum, zone).plusDays(span.days()), zone);
    }
    return Times.check(sum.plus(span.micros(), ChronoUnit.MICROS));
  }

  private static LocalDateTime midnight(LocalDate date) {
    return Times.check(Times.midnight(date));
  }

  private static LocalDate plusDays(LocalDate date, long days) {
    return Times.isFinite(date) ? Times.check(date.plusDays(days)) : date;
  }

  private static long daysBetween(LocalDate from, LocalDate to) {
    requireFinite(Times.isFinite(from) && Times.isFinite(to));
    return to.toEpochDay() - from.toEpochDay();
  }

  private static Interval minus(Object a, Object b) {
    return IntervalFunctions.justifyHours(sinceEpoch(a).minus(sinceEpoch(b)));
  }

  private static Interval sinceEpoch(Object timestamp) {
    requireFinite(isFinite(timestamp));
    return new Interval(
        0,
        0,
        timestamp instanceof Instant instant
            ? Times.toMicros(instant)
            : Times.toMicros((LocalDateTime) timestamp));
  }

  static boolean isFinite(Object timestamp) {
    return timestamp instanceof Instant instant
        ? Times.isFinite(instant)
        : Times.isFinite((LocalDateTime) timestamp);
  }

  private static LocalDateTime local(Object timestamp, FunctionCall call) {
    requireFinite(isFinite(timestamp));
    return TimeFunctions.zoned(timestamp, call.environment().timeZone()).toLocalDateTime();
  }

  /**
   * Subtracts field by field, as the function {@code age} does. If the days are negative it borrows
   * a month, which is as long as the month of the earlier timestamp.
   */
  private static Interval age(LocalDateTime end, LocalDateTime start) {
    if (end.isBefore(start)) {
      return age(/* end= */ start, /* start= */ end).negate();
    }
    long micros = Times.toMicros(end.toLocalTime()) - Times.toMicros(start.toLocalTime());
    int days = end.getDayOfMonth() - start.getDayOfMonth() - (micros < 0 ? 1 : 0);
    long months =
        end.getLong(ChronoField.PROLEPTIC_MONTH) - start.getLong(ChronoField.PROLEPTIC_MONTH);
    if (days < 0) {
      days += start.toLocalDate().lengthOfMonth();
      months--;
    }
    return Interval.of(months, days, Math.floorMod(micros, Times.DAY));
  }

  /**
   * Computes {@code date_bin}: rounds a timestamp down to a whole number of strides from the
   * origin.
   */
  private static Object bin(Interval stride, Object timestamp, Object origin) {
    if (!isFinite(timestamp)) {
      return timestamp;
    } else if (stride.months() != 0) {
      throw SqlException.notSupported("a stride with months or years");
    } else if (stride.span().signum() <= 0 || stride.span().bitLength() >= Long.SIZE) {
      throw Times.outOfRange("stride");
    }
    long distance = sinceEpoch(timestamp).minus(sinceEpoch(origin)).micros();
    return plus(
        timestamp,
        new Interval(0, 0, -Math.floorMod(distance, stride.span().longValue())),
        ZoneOffset.UTC);
  }

  private static void requireFinite(boolean isFinite) {
    if (!isFinite) {
      throw SqlState.DATETIME_FIELD_OVERFLOW.error("cannot subtract infinite dates or timestamps");
    }
  }
}
