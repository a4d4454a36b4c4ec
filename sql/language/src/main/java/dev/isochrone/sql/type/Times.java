package dev.isochrone.sql.type;

import com.google.common.math.LongMath;
import com.google.common.primitives.Ints;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;

/**
 * Dates and times as PostgreSQL counts them: in days or microseconds since the year 2000.
 *
 * <p>The constants {@code MIN} and {@code MAX} of {@link LocalDate}, {@link LocalDateTime} and
 * {@link Instant} stand for the infinities, whose numbers are the least and the greatest. {@link
 * LocalTime#MAX} is 24:00. Every conversion to a value checks PostgreSQL's range.
 */
public final class Times {
  public static final long SECOND = 1_000_000;
  public static final long MINUTE = 60 * SECOND;
  public static final long HOUR = 60 * MINUTE;
  public static final long DAY = 24 * HOUR;

  /** The seconds from 1970 to 2000. */
  public static final long EPOCH_SECOND = 946_684_800;

  private static final LocalDate EPOCH = LocalDate.of(2000, 1, 1);
  private static final long DAYS_MIN = toDays(LocalDate.of(-4713, 11, 24));
  private static final long DAYS_MAX = toDays(LocalDate.of(5_874_897, 12, 31));
  private static final long TIMESTAMP_DAYS_END = toDays(LocalDate.of(294_277, 1, 1));

  private Times() {}

  public static boolean isFinite(LocalDate date) {
    return !date.equals(LocalDate.MIN) && !date.equals(LocalDate.MAX);
  }

  public static boolean isFinite(LocalDateTime timestamp) {
    return isFinite(timestamp.toLocalDate());
  }

  public static boolean isFinite(Instant instant) {
    return !instant.equals(Instant.MIN) && !instant.equals(Instant.MAX);
  }

  public static int toDays(LocalDate date) {
    return Ints.saturatedCast(date.toEpochDay() - EPOCH.toEpochDay());
  }

  public static long toMicros(LocalTime time) {
    // The extra nanosecond turns LocalTime.MAX into 24:00, and changes no other time.
    return (time.toNanoOfDay() + 1) / 1000;
  }

  public static long toMicros(LocalDateTime timestamp) {
    return toMicros(toInstant(timestamp, ZoneOffset.UTC));
  }

  public static long toMicros(Instant instant) {
    long micros = LongMath.saturatedMultiply(instant.getEpochSecond() - EPOCH_SECOND, SECOND);
    return LongMath.saturatedAdd(micros, instant.getNano() / 1000);
  }

  public static LocalDate date(int days) {
    return switch (days) {
      case Integer.MIN_VALUE -> LocalDate.MIN;
      case Integer.MAX_VALUE -> LocalDate.MAX;
      default -> check(EPOCH.plusDays(days));
    };
  }

  public static LocalTime time(long micros) {
    if (micros < 0 || micros > DAY) {
      throw outOfRange("time");
    }
    return micros == DAY ? LocalTime.MAX : LocalTime.ofNanoOfDay(micros * 1000);
  }

  public static LocalDateTime timestamp(long micros) {
    return toLocal(instant(micros), ZoneOffset.UTC);
  }

  public static Instant instant(long micros) {
    if (micros == Long.MIN_VALUE || micros == Long.MAX_VALUE) {
      return micros < 0 ? Instant.MIN : Instant.MAX;
    }
    return check(Instant.ofEpochSecond(EPOCH_SECOND + micros / SECOND, micros % SECOND * 1000));
  }

  /** The start of a day. It may be beyond the range of timestamps. */
  public static LocalDateTime midnight(LocalDate date) {
    return date.equals(LocalDate.MAX) ? LocalDateTime.MAX : date.atStartOfDay();
  }

  /** The time on a zone's clocks. It may be just outside the range. */
  public static LocalDateTime toLocal(Instant instant, ZoneId zone) {
    if (!isFinite(instant)) {
      return instant.equals(Instant.MIN) ? LocalDateTime.MIN : LocalDateTime.MAX;
    }
    return LocalDateTime.ofInstant(instant, zone);
  }

  /**
   * Returns the moment at which a zone's clocks show a time. If they show it twice, because they
   * are set back, it is the later moment.
   */
  public static Instant toInstant(LocalDateTime timestamp, ZoneId zone) {
    if (!isFinite(timestamp)) {
      return timestamp.getYear() < 0 ? Instant.MIN : Instant.MAX;
    }
    return check(timestamp.atZone(zone).withLaterOffsetAtOverlap().toInstant());
  }

  /** Returns the date if it is in range. */
  public static LocalDate check(LocalDate date) {
    if (isFinite(date) && (toDays(date) < DAYS_MIN || toDays(date) > DAYS_MAX)) {
      throw outOfRange("date");
    }
    return date;
  }

  /** Returns the timestamp if it is in range. */
  public static LocalDateTime check(LocalDateTime timestamp) {
    if (isFinite(timestamp)) {
      checkTimestamp(toDays(timestamp.toLocalDate()));
    }
    return timestamp;
  }

  /** Returns a finite instant if it is in range. */
  public static Instant check(Instant instant) {
    checkTimestamp(Math.floorDiv(instant.getEpochSecond() - EPOCH_SECOND, DAY / SECOND));
    return instant;
  }

  private static void checkTimestamp(long days) {
    if (days < DAYS_MIN || days >= TIMESTAMP_DAYS_END) {
      throw outOfRange("timestamp");
    }
  }

  public static SqlException outOfRange(String type) {
    return SqlState.DATETIME_FIELD_OVERFLOW.error("%s out of range", type);
  }
}
