package dev.isochrone.sql.type;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.base.Strings;
import dev.isochrone.model.bytes.ByteWriter;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoField;

/** The types of dates and times. They print in the session's {@link Styles}. */
final class TimeCodecs {
  private TimeCodecs() {}

  /** The type {@code date}. */
  static final class Date implements Codec<LocalDate> {
    @Override
    public LocalDate parse(String text, Environment environment) {
      return Times.check(new DateTimeParser(text, "date", environment).date());
    }

    @Override
    public String format(LocalDate value, Environment environment) {
      return withDate(value, "", "", environment.styles());
    }

    @Override
    public LocalDate decode(ByteBuffer in, Environment environment) {
      return Times.date(in.getInt());
    }

    @Override
    public void encode(LocalDate value, ByteWriter out, Environment environment) {
      out.u32(Times.toDays(value));
    }

    @Override
    public int compare(LocalDate left, LocalDate right) {
      return left.compareTo(right);
    }
  }

  /** The type {@code time}. */
  static final class Time implements Codec<LocalTime> {
    @Override
    public LocalTime parse(String text, Environment environment) {
      return new DateTimeParser(text, "time", environment).time();
    }

    @Override
    public String format(LocalTime value, Environment environment) {
      return clock(Times.toMicros(value));
    }

    @Override
    public LocalTime decode(ByteBuffer in, Environment environment) {
      return Times.time(in.getLong());
    }

    @Override
    public void encode(LocalTime value, ByteWriter out, Environment environment) {
      out.u64(Times.toMicros(value));
    }

    @Override
    public int compare(LocalTime left, LocalTime right) {
      return left.compareTo(right);
    }
  }

  /** The type {@code timestamp}, which ignores a zone in its input. */
  static final class Timestamp implements Codec<LocalDateTime> {
    @Override
    public LocalDateTime parse(String text, Environment environment) {
      return Times.check(new DateTimeParser(text, "timestamp", environment).timestamp());
    }

    @Override
    public String format(LocalDateTime value, Environment environment) {
      return withDate(
          value.toLocalDate(),
          " " + clock(Times.toMicros(value.toLocalTime())),
          "",
          environment.styles());
    }

    @Override
    public LocalDateTime decode(ByteBuffer in, Environment environment) {
      return Times.timestamp(in.getLong());
    }

    @Override
    public void encode(LocalDateTime value, ByteWriter out, Environment environment) {
      out.u64(Times.toMicros(value));
    }

    @Override
    public int compare(LocalDateTime left, LocalDateTime right) {
      return left.compareTo(right);
    }
  }

  /** The type {@code timestamptz}, which prints in the session's zone. */
  static final class Timestamptz implements Codec<Instant> {
    @Override
    public Instant parse(String text, Environment environment) {
      return new DateTimeParser(text, "timestamp with time zone", environment).instant();
    }

    @Override
    public String format(Instant value, Environment environment) {
      if (!Times.isFinite(value)) {
        return withDate(Times.toLocal(value, ZoneOffset.UTC).toLocalDate(), "", "", Styles.DEFAULT);
      }
      ZonedDateTime local = value.atZone(environment.timeZone());
      String time = clock(Times.toMicros(local.toLocalTime()));
      Styles styles = environment.styles();
      String zone =
          styles.dates() == Styles.Dates.ISO
              ? offset(local.getOffset())
              : " " + Zones.abbreviationAt(local).orElseGet(() -> offset(local.getOffset()));
      return withDate(local.toLocalDate(), " " + time, zone, styles);
    }

    @Override
    public Instant decode(ByteBuffer in, Environment environment) {
      return Times.instant(in.getLong());
    }

    @Override
    public void encode(Instant value, ByteWriter out, Environment environment) {
      out.u64(Times.toMicros(value));
    }

    @Override
    public int compare(Instant left, Instant right) {
      return left.compareTo(right);
    }
  }

  private static String withDate(LocalDate date, String time, String zone, Styles styles) {
    if (!Times.isFinite(date)) {
      return date.getYear() < 0 ? "-infinity" : "infinity";
    }
    String year = pad(date.get(ChronoField.YEAR_OF_ERA), 4);
    String era = date.getYear() > 0 ? "" : " BC";
    String month = pad(date.getMonthValue(), 2);
    String day = pad(date.getDayOfMonth(), 2);
    String end = time + zone + era;
    return switch (styles.dates()) {
      case ISO -> year + "-" + month + "-" + day + end;
      case GERMAN -> day + "." + month + "." + year + end;
      case SQL -> inOrder(month, "/", day, styles) + "/" + year + end;
      case POSTGRES ->
          time.isEmpty()
              ? inOrder(month, "-", day, styles) + "-" + year + era
              : "%s %s%s %s%s%s"
                  .formatted(
                      shortName(date.getDayOfWeek()),
                      inOrder(shortName(date.getMonth()), " ", day, styles),
                      time,
                      year,
                      zone,
                      era);
    };
  }

  private static String inOrder(String month, String separator, String day, Styles styles) {
    return styles.order() == Styles.Order.DMY ? day + separator + month : month + separator + day;
  }

  private static String shortName(Enum<?> value) {
    return value.name().charAt(0) + Ascii.toLowerCase(value.name().substring(1, 3));
  }

  /** Prints microseconds as {@code 01:02:03.5}, without their sign. */
  static String clock(long micros) {
    long fraction = micros % Times.SECOND;
    return pad(micros / Times.HOUR, 2)
        + ":"
        + pad(micros / Times.MINUTE % 60, 2)
        + ":"
        + pad(micros / Times.SECOND % 60, 2)
        + (fraction == 0 ? "" : "." + CharMatcher.is('0').trimTrailingFrom(pad(fraction, 6)));
  }

  private static String offset(ZoneOffset offset) {
    int seconds = offset.getTotalSeconds();
    return seconds % 3600 != 0
        ? offset.getId()
        : (seconds < 0 ? "-" : "+") + pad(seconds / 3600, 2);
  }

  private static String pad(long number, int digits) {
    return Strings.padStart(Long.toString(Math.abs(number)), digits, '0');
  }
}
