package dev.isochrone.cli.row;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.server.config.DurationText;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and prints moments of the past. */
public final class MomentText {
  private static final Pattern HLC = Pattern.compile("([0-9]{10,15})\\.([0-9]{1,5})");
  private static final DateTimeFormatter MILLIS =
      new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

  private MomentText() {}

  /**
   * Parses {@code -10m}, a time with its offset, or a timestamp as answers print it.
   *
   * @throws IllegalArgumentException the message lists the forms
   */
  public static HlcTimestamp parse(String text, PhysicalClock clock) {
    Matcher hlc = HLC.matcher(text);
    if (hlc.matches()) {
      return HlcTimestamp.of(Long.parseLong(hlc.group(1)), Long.parseLong(hlc.group(2)));
    } else if (text.startsWith("-")) {
      long ago = DurationText.parse(text.substring(1)).toMillis();
      return HlcTimestamp.endOf(Math.max(0, clock.millis() - ago));
    }
    try {
      return HlcTimestamp.endOf(OffsetDateTime.parse(text).toInstant().toEpochMilli());
    } catch (DateTimeException | ArithmeticException e) {
      throw new IllegalArgumentException(
          "not a time: write -10m, 2030-01-31T12:00:00Z, or the moment that a read printed", e);
    }
  }

  /** The time in UTC, to the millisecond. */
  public static String time(HlcTimestamp moment) {
    return MILLIS.format(Instant.ofEpochMilli(moment.millis()));
  }

  /** The exact moment for {@code --as-of}, and its time for people. */
  static String describe(HlcTimestamp moment) {
    return moment + " (" + time(moment) + ")";
  }
}
