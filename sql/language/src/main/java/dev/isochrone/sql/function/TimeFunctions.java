package dev.isochrone.sql.function;

import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Interval;
import dev.isochrone.sql.type.Times;
import dev.isochrone.sql.type.Zones;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** The current time, conversions between zones, and the functions that build dates and times. */
final class TimeFunctions {
  private TimeFunctions() {}

  static void define(Overloads overloads) {
    for (String name : List.of("now", "current_timestamp", "transaction_timestamp")) {
      overloads.scalar(
          name + "() timestamptz", call -> inMicros(call.environment().transactionStart()));
    }
    overloads.scalar(
        "statement_timestamp() timestamptz", call -> inMicros(call.environment().statementStart()));
    overloads.scalar(
        "clock_timestamp() timestamptz volatile", call -> inMicros(call.environment().now()));
    overloads.scalar("localtimestamp() timestamp", TimeFunctions::localNow);
    overloads.scalar("localtime() time", call -> localNow(call).toLocalTime());
    overloads.scalar("current_date() date", call -> localNow(call).toLocalDate());
    overloads.add("isfinite(date) bool", (LocalDate date) -> Times.isFinite(date));
    overloads.add("isfinite(timestamp) bool", (LocalDateTime local) -> Times.isFinite(local));
    overloads.add("isfinite(timestamptz) bool", (Instant instant) -> Times.isFinite(instant));
    for (String type : List.of("text", "interval")) {
      overloads.lacking("timezone(" + type + ", time)");
      overloads.add(
          "timezone(" + type + ", timestamp) timestamptz",
          (Object zone, LocalDateTime local) -> Times.toInstant(local, zone(zone)));
      overloads.add(
          "timezone(" + type + ", timestamptz) timestamp",
          (Object zone, Instant instant) -> Times.check(Times.toLocal(instant, zone(zone))));
    }
    overloads.add("to_timestamp(float8) timestamptz", (Double seconds) -> ofEpoch(seconds));
    overloads.scalar("make_date(int4, int4, int4) date", TimeFunctions::makeDate);
    overloads.scalar("make_time(int4, int4, float8) time", call -> Times.time(makeMicros(call, 0)));
    String fields = "(int4, int4, int4, int4, int4, float8";
    overloads.scalar(
        "make_timestamp" + fields + ") timestamp", call -> Times.check(makeTimestamp(call)));
    overloads.scalar(
        "make_timestamptz" + fields + ") timestamptz",
        call -> Times.toInstant(makeTimestamp(call), call.environment().timeZone()));
    overloads.scalar(
        "make_timestamptz" + fields + ", text) timestamptz",
        call -> Times.toInstant(makeTimestamp(call), Zones.inValue(call.text(6))));
  }

  static LocalDateTime localNow(FunctionCall call) {
    return Times.toLocal(
        inMicros(call.environment().transactionStart()), call.environment().timeZone());
  }

  /** The fields of a finite timestamp. One without a zone counts as UTC. */
  static ZonedDateTime zoned(Object timestamp, ZoneId zone) {
    return timestamp instanceof Instant instant
        ? instant.atZone(zone)
        : ((LocalDateTime) timestamp).atZone(ZoneOffset.UTC);
  }

  private static Instant inMicros(Instant instant) {
    return instant.truncatedTo(ChronoUnit.MICROS);
  }

  private static ZoneId zone(Object zone) {
    if (!(zone instanceof Interval offset)) {
      return Zones.abbreviatedOrNamed((String) zone);
    } else if (offset.months() != 0 || offset.days() != 0) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "an interval time zone must not include months or days");
    }
    return Zones.offset(offset.micros() / Times.SECOND);
  }

  private static Instant ofEpoch(double seconds) {
    double micros = Math.rint((seconds - Times.EPOCH_SECOND) * Times.SECOND);
    if (!Double.isInfinite(seconds) && !(Math.abs(micros) < 0x1p63)) {
      throw Times.outOfRange("timestamp");
    }
    return Times.instant((long) micros);
  }

  private static LocalDate makeDate(FunctionCall call) {
    long year = call.integer(0);
    if (year == 0) {
      throw Times.outOfRange("date field value");
    }
    return date(year < 0 ? year + 1 : year, call.integer(1), call.integer(2));
  }

  /** Makes a date, and throws if a field is out of range. The year 0 is 1 BC. */
  static LocalDate date(long year, long month, long day) {
    try {
      return Times.check(LocalDate.of((int) year, (int) month, (int) day));
    } catch (DateTimeException e) {
      throw Times.outOfRange("date field value");
    }
  }

  private static long makeMicros(FunctionCall call, int first) {
    long hour = call.integer(first);
    long minute = call.integer(first + 1);
    double micros = Math.rint(call.<Double>get(first + 2) * Times.SECOND);
    long total = hour * Times.HOUR + minute * Times.MINUTE + (long) micros;
    if (hour < 0
        || minute < 0
        || minute > 59
        || !(micros >= 0 && micros <= Times.MINUTE)
        || total > Times.DAY) {
      throw Times.outOfRange("time field value");
    }
    return total;
  }

  private static LocalDateTime makeTimestamp(FunctionCall call) {
    return makeDate(call).atStartOfDay().plus(makeMicros(call, 3), ChronoUnit.MICROS);
  }
}
