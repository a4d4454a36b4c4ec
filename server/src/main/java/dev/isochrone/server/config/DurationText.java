package dev.isochrone.server.config;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses and formats durations such as {@code 250ms}, {@code 10s}, {@code 5m}, {@code 1h} and
 * {@code 7d}.
 */
public final class DurationText {
  private static final Pattern FORM = Pattern.compile("([0-9]{1,10}) ?(ms|s|m|h|d)");

  private DurationText() {}

  /**
   * Parses a whole number and a unit.
   *
   * @throws IllegalArgumentException if the text is invalid; the message describes the format
   */
  public static Duration parse(String text) {
    Matcher form = FORM.matcher(text);
    if (!form.matches()) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a duration: write a whole number and ms, s, m, h or d, as in 10s");
    }
    long number = Long.parseLong(form.group(1));
    return switch (form.group(2)) {
      case "ms" -> Duration.ofMillis(number);
      case "s" -> Duration.ofSeconds(number);
      case "m" -> Duration.ofMinutes(number);
      case "h" -> Duration.ofHours(number);
      case "d" -> Duration.ofDays(number);
      default -> throw new AssertionError(form.group(2));
    };
  }

  /** Formats in seconds if that is exact, else in milliseconds. Finer parts are dropped. */
  public static String of(Duration duration) {
    return duration.toMillis() % 1_000 == 0
        ? duration.toSeconds() + "s"
        : duration.toMillis() + "ms";
  }

  /** Formats in the largest unit that is exact. */
  public static String inLargestUnit(Duration duration) {
    if (duration.isZero() || duration.toMillis() % 60_000 != 0) {
      return of(duration);
    } else if (duration.toMinutesPart() != 0) {
      return duration.toMinutes() + "m";
    }
    return duration.toHoursPart() != 0 ? duration.toHours() + "h" : duration.toDays() + "d";
  }
}
