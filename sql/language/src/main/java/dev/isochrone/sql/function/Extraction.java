package dev.isochrone.sql.function;

import com.google.common.base.Ascii;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Interval;
import dev.isochrone.sql.type.IntervalUnit;
import dev.isochrone.sql.type.Times;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZonedDateTime;
import java.time.temporal.IsoFields;
import java.time.temporal.JulianFields;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The functions {@code extract}, which yields a numeric, and {@code date_part}, which yields a
 * float8. An instance takes one field, such as {@code month}, from a value of one type.
 */
final class Extraction {
  /** The fields that are not an {@code IntervalUnit}, and so have only one spelling. */
  private static final Set<String> OTHER_FIELDS =
      Set.of(
          "epoch",
          "dow",
          "isodow",
          "doy",
          "isoyear",
          "julian",
          "timezone",
          "timezone_hour",
          "timezone_minute");

  private static final Set<String> CLOCK_FIELDS =
      Set.of("microsecond", "millisecond", "second", "minute", "hour");

  /** The fields that are infinite for an infinite value. The others are NULL. */
  private static final Set<String> GROWING_FIELDS =
      Set.of("year", "isoyear", "decade", "century", "millennium", "julian", "epoch");

  /**
   * A result as a numeric and as a float8. The float8 is not converted from the numeric, because
   * PostgreSQL computes it separately, with rounding errors.
   */
  private record Part(BigDecimal exact, double approximate) {
    static Part of(long value) {
      return new Part(BigDecimal.valueOf(value), (double) value);
    }
  }

  private final String field;
  private final Type type;

  private Extraction(String word, Type type) {
    String lower = Ascii.toLowerCase(word);
    this.type = type;
    this.field = OTHER_FIELDS.contains(lower) ? lower : Ascii.toLowerCase(unit(lower, type).name());
  }

  static void define(Overloads overloads) {
    for (String type : List.of("date", "time", "timestamp", "timestamptz", "interval")) {
      overloads.scalar(
          "extract(text, " + type + ") numeric", call -> apply(call, /* isExact= */ true));
      overloads.scalar(
          "date_part(text, " + type + ") float8", call -> apply(call, /* isExact= */ false));
    }
  }

  static IntervalUnit unit(String word, Type type) {
    String lower = Ascii.toLowerCase(word);
    return IntervalUnit.named(lower)
        .orElseThrow(() ->
            SqlState.INVALID_PARAMETER_VALUE.error(
                "unit \"%s\" not recognized for type %s", lower, type));
  }

  private static @Nullable Object apply(FunctionCall call, boolean isExact) {
    // As in PostgreSQL, date_part takes a date as a timestamp, so it also has hours and minutes.
    boolean isDateAsTimestamp = !isExact && call.type(1).is(Types.DATE);
    Extraction extraction =
        new Extraction(call.text(0), isDateAsTimestamp ? Types.TIMESTAMP : call.type(1));
    Object value = call.get(1);
    Part part;
    if (value instanceof Interval interval) {
      part = extraction.ofInterval(interval);
    } else if (value instanceof LocalTime time) {
      part = extraction.ofClock(Times.toMicros(time));
    } else {
      Object timestamp = value instanceof LocalDate date ? Times.midnight(date) : value;
      if (isDateAsTimestamp) {
        Times.check((LocalDateTime) timestamp);
      }
      extraction.checkTimestampField();
      if (!TimeArithmetic.isFinite(timestamp)) {
        return extraction.ofInfinity(timestamp, isExact);
      }
      part = extraction.ofTimestamp(TimeFunctions.zoned(timestamp, call.environment().timeZone()));
    }
    return isExact ? part.exact() : (Object) part.approximate();
  }

  private void checkTimestampField() {
    if ((type.is(Types.DATE) && CLOCK_FIELDS.contains(field))
        || (!type.is(Types.TIMESTAMPTZ) && field.startsWith("timezone"))) {
      throw notSupported();
    }
  }

  private @Nullable Double ofInfinity(Object timestamp, boolean isExact) {
    if (!GROWING_FIELDS.contains(field)) {
      return null;
    } else if (isExact) {
      throw SqlException.notSupported("infinity in the type numeric");
    }
    boolean isPast = timestamp.equals(Instant.MIN) || timestamp.equals(LocalDateTime.MIN);
    return isPast ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
  }

  private Part ofTimestamp(ZonedDateTime time) {
    int year = time.getYear();
    int offset = time.getOffset().getTotalSeconds();
    long micros = Times.toMicros(time.toLocalTime());
    return switch (field) {
      case "day" -> Part.of(time.getDayOfMonth());
      case "dow" -> Part.of(time.getDayOfWeek().getValue() % 7);
      case "isodow" -> Part.of(time.getDayOfWeek().getValue());
      case "doy" -> Part.of(time.getDayOfYear());
      case "week" -> Part.of(time.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR));
      case "month" -> Part.of(time.getMonthValue());
      case "quarter" -> Part.of(time.get(IsoFields.QUARTER_OF_YEAR));
      case "year" -> Part.of(ordinal(year, 1));
      case "isoyear" -> Part.of(ordinal(time.get(IsoFields.WEEK_BASED_YEAR), 1));
      case "decade" -> Part.of(Math.floorDiv(year, 10));
      case "century" -> Part.of(ordinal(year, 100));
      case "millennium" -> Part.of(ordinal(year, 1000));
      case "timezone" -> Part.of(offset);
      case "timezone_hour" -> Part.of(offset / 3600);
      case "timezone_minute" -> Part.of(offset / 60 % 60);
      case "julian" -> julian(time.getLong(JulianFields.JULIAN_DAY), micros);
      case "epoch" -> epoch(time);
      default -> ofClock(micros);
    };
  }

  /**
   * Returns the number of the period of {@code length} years that contains a year: 2001 is in
   * century 21. There is no number 0, so Java's year 0, which is 1 BC, gives -1.
   */
  static int ordinal(int year, int length) {
    return year > 0 ? (year - 1) / length + 1 : year / length - 1;
  }

  private Part julian(long day, long micros) {
    if (type.is(Types.DATE)) {
      return Part.of(day);
    }
    BigDecimal fraction =
        NumericFunctions.divide(BigDecimal.valueOf(micros), BigDecimal.valueOf(Times.DAY));
    return new Part(
        fraction.add(BigDecimal.valueOf(day)), day + seconds(micros, Times.SECOND) / 86_400);
  }

  private Part epoch(ZonedDateTime time) {
    BigDecimal exact =
        BigDecimal.valueOf(time.toEpochSecond()).add(BigDecimal.valueOf(time.getNano() / 1000, 6));
    return type.is(Types.DATE)
        ? Part.of(time.toEpochSecond())
        : new Part(exact, exact.unscaledValue().doubleValue() / Times.SECOND);
  }

  private Part ofInterval(Interval interval) {
    int years = interval.months() / 12;
    int months = interval.months() % 12;
    return switch (field) {
      case "day" -> Part.of(interval.days());
      case "month" -> Part.of(months);
      case "quarter" -> Part.of(months / 3 + 1);
      case "year" -> Part.of(years);
      case "decade" -> Part.of(years / 10);
      case "century" -> Part.of(years / 100);
      case "millennium" -> Part.of(years / 1000);
      case "epoch" -> {
        Part clock = ofClock(interval.micros());
        // A year counts as 365.25 days, and a month as 30.
        long ofYears = years * 31_557_600L;
        long ofMonths = months * 2_592_000L;
        long ofDays = interval.days() * 86_400L;
        yield new Part(
            clock.exact().add(BigDecimal.valueOf(ofYears + ofMonths + ofDays)),
            clock.approximate() + ofYears + ofMonths + ofDays);
      }
      default -> ofClock(interval.micros());
    };
  }

  private Part ofClock(long micros) {
    long inMinute = micros % Times.MINUTE;
    return switch (field) {
      case "hour" -> Part.of(micros / Times.HOUR);
      case "minute" -> Part.of(micros / Times.MINUTE % 60);
      case "second" -> new Part(BigDecimal.valueOf(inMinute, 6), seconds(inMinute, Times.SECOND));
      case "millisecond" -> new Part(BigDecimal.valueOf(inMinute, 3), seconds(inMinute, 1000));
      case "microsecond" -> Part.of(inMinute);
      case "epoch" -> new Part(BigDecimal.valueOf(micros, 6), (double) micros / Times.SECOND);
      default -> throw notSupported();
    };
  }

  /**
   * Converts microseconds to a larger unit. It converts the whole seconds and their fraction
   * separately, and adds them.
   *
   * @param unit the microseconds in one unit
   */
  private static double seconds(long micros, long unit) {
    long fraction = micros % Times.SECOND;
    return (double) (micros - fraction) / unit + (double) fraction / unit;
  }

  private SqlException notSupported() {
    return SqlState.FEATURE_NOT_SUPPORTED.error(
        "unit \"%s\" not supported for type %s", field, type);
  }
}
