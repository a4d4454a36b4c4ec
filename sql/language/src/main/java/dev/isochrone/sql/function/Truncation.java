package dev.isochrone.sql.function;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.type.Interval;
import dev.isochrone.sql.type.IntervalUnit;
import dev.isochrone.sql.type.Times;
import dev.isochrone.sql.type.Types;
import dev.isochrone.sql.type.Zones;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;

/** The function {@code date_trunc}. */
final class Truncation {
  private Truncation() {}

  static void define(Overloads overloads) {
    overloads.scalar(
        "date_trunc(text, interval) interval",
        call -> truncate(Extraction.unit(call.text(0), Types.INTERVAL), call.get(1)));
    overloads.add(
        "date_trunc(text, timestamp) timestamp",
        (String unit, LocalDateTime local) ->
            Times.toLocal(
                truncate(unit, Times.toInstant(local, ZoneOffset.UTC), ZoneOffset.UTC),
                ZoneOffset.UTC));
    overloads.scalar(
        "date_trunc(text, timestamptz) timestamptz",
        call -> truncate(call.text(0), call.get(1), call.environment().timeZone()));
    overloads.add(
        "date_trunc(text, timestamptz, text) timestamptz",
        (String unit, Instant instant, String zone) ->
            truncate(unit, instant, Zones.abbreviatedOrNamed(zone)));
  }

  private static Instant truncate(String word, Instant instant, ZoneId zone) {
    if (!Times.isFinite(instant)) {
      return instant;
    }
    IntervalUnit unit =
        switch (word) { // Reports call this for each row, and the general lookup takes half the
          // time.
          case "day" -> IntervalUnit.DAY;
          case "week" -> IntervalUnit.WEEK;
          case "month" -> IntervalUnit.MONTH;
          case "year" -> IntervalUnit.YEAR;
          default -> Extraction.unit(word, Types.TIMESTAMP);
        };
    LocalDateTime local = Times.toLocal(instant, zone);
    long micros = unit.length().micros();
    if (micros != 0) {
      // For an hour or a smaller unit, the result keeps the value's offset from UTC, even if the
      // clocks were changed that day.
      return Times.check(
          instant.minus(Times.toMicros(local.toLocalTime()) % micros, ChronoUnit.MICROS));
    }
    return Times.toInstant(firstDay(unit, local.toLocalDate()).atStartOfDay(), zone);
  }

  private static LocalDate firstDay(IntervalUnit unit, LocalDate date) {
    int months = unit.length().months();
    if (months == 0) {
      return unit == IntervalUnit.WEEK ? date.with(DayOfWeek.MONDAY) : date;
    }
    // Centuries and millennia start with the year 1, and decades with the year 0.
    int start = unit.compareTo(IntervalUnit.CENTURY) >= 0 ? 12 : 0;
    long passed = Math.floorMod(date.getLong(ChronoField.PROLEPTIC_MONTH) - start, months);
    return date.withDayOfMonth(1).minusMonths(passed);
  }

  private static Interval truncate(IntervalUnit unit, Interval value) {
    if (unit == IntervalUnit.WEEK) {
      throw SqlException.notSupported("the unit week for intervals");
    }
    return unit.truncate(value);
  }
}
