package dev.isochrone.model.document;

import dev.isochrone.model.bytes.Bytes;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the text of single values. Keys, files, JSON strings and options all use these rules, so
 * that a text has the same meaning everywhere. They accept the spellings of common tools, but never
 * change a value: what a type can't hold exactly is refused.
 *
 * <p>Every method throws an {@link InvalidTextException} with the type and the cause. Blanks around
 * a value are ignored.
 */
public final class ScalarText {
  private static final Pattern NUMBER =
      Pattern.compile("[+-]?(?:[0-9]+\\.?[0-9]*|\\.[0-9]+)(?:[eE][+-]?[0-9]{1,5})?");
  private static final Pattern WHOLE_NUMBER = Pattern.compile("([+-]?[0-9]+)(?:\\.0*)?");
  private static final Pattern NO_NUMBER = Pattern.compile("NaN|[+-]?Infinity");

  /** A decimal has at most 64 bytes, which are 154 digits; parsing much longer ones is slow. */
  private static final int NUMBER_CHARACTERS_MAX = 400;

  /** Date, time and offset. Go writes {@code +0000 UTC}, BigQuery {@code UTC}. */
  private static final Pattern TIME =
      Pattern.compile(
          "(\\d{4}-\\d\\d-\\d\\d)[Tt ](\\d\\d:\\d\\d(?::\\d\\d(?:\\.\\d{1,9})?)?)"
              + " ?(?:(Z|z|UTC|GMT)|([+-]\\d\\d)(?::?(\\d\\d))?(?: UTC)?)?");

  private static final Pattern DATE =
      Pattern.compile("([+-]?\\d{4,9}-\\d\\d-\\d\\d)(?:[T ]00:00(?::00(?:\\.0+)?)?)?");

  private static final int QUOTED_MAX = 40;

  private ScalarText() {}

  /** Parses true or false, in any case; also PostgreSQL's t and f. */
  public static boolean bool(String text) {
    return switch (text.strip().toLowerCase(Locale.ROOT)) {
      case "true", "t" -> true;
      case "false", "f" -> false;
      default -> throw invalid(text, ValueType.BOOL, "write true or false");
    };
  }

  /** Parses a whole number. {@code 5.0} is 5, as in columns of pandas that have gaps. */
  public static long int64(String text) {
    Matcher number = WHOLE_NUMBER.matcher(text.strip());
    if (!number.matches()) {
      throw invalid(text, ValueType.INT64, "write a whole number, such as -12");
    }
    try {
      return Long.parseLong(number.group(1));
    } catch (NumberFormatException e) {
      throw invalid(text, ValueType.INT64, "it does not fit into 64 bits");
    }
  }

  /**
   * Parses a floating-point number. Fractions are rounded to the nearest double, but a whole number
   * must have an exact one, and no number becomes zero or infinite.
   */
  public static double float64(String text) {
    String word = text.strip();
    if (NO_NUMBER.matcher(word).matches()) {
      return Double.parseDouble(word);
    } else if (!isNumber(word)) {
      throw invalid(text, ValueType.DOUBLE, "write a number, such as 4.5e-3");
    }
    double number = Double.parseDouble(word);
    if (Double.isInfinite(number)) {
      throw invalid(text, ValueType.DOUBLE, "it is too large");
    } else if (number == 0 && new BigDecimal(word).signum() != 0) {
      throw invalid(text, ValueType.DOUBLE, "it is too close to zero");
    } else if (WHOLE_NUMBER.matcher(word).matches()
        && new BigDecimal(number).compareTo(new BigDecimal(word)) != 0) {
      throw invalid(
          text,
          ValueType.DOUBLE,
          "it would become " + new BigDecimal(number).toPlainString() + "; use int64 or decimal");
    }
    return number;
  }

  /** Parses an exact decimal number and keeps its scale. */
  public static Value.Decimal decimal(String text) {
    String word = text.strip();
    if (!isNumber(word)) {
      throw invalid(text, ValueType.DECIMAL, "write a number, such as 12.50");
    }
    try {
      return new Value.Decimal(new BigDecimal(word));
    } catch (IllegalArgumentException e) {
      throw invalid(text, ValueType.DECIMAL, "it has too many digits");
    }
  }

  private static boolean isNumber(String word) {
    return word.length() <= NUMBER_CHARACTERS_MAX && NUMBER.matcher(word).matches();
  }

  /** Parses hexadecimal digits, optionally after {@code \x} (PostgreSQL) or {@code 0x} (CQL). */
  public static Bytes bytes(String text) {
    String word = text.strip();
    boolean hasPrefix = word.startsWith("\\x") || word.startsWith("0x");
    try {
      return Bytes.wrap(HexFormat.of().parseHex(hasPrefix ? word.substring(2) : word));
    } catch (IllegalArgumentException e) {
      throw invalid(text, ValueType.BYTES, "write pairs of hexadecimal digits, such as 00ff");
    }
  }

  /** Parses a UUID of 36 characters; UUID.fromString accepts shorter ones. */
  public static UUID uuid(String text) {
    String word = text.strip();
    try {
      UUID uuid = UUID.fromString(word);
      if (uuid.toString().equalsIgnoreCase(word)) {
        return uuid;
      }
    } catch (IllegalArgumentException e) {
      // The message below says more.
    }
    throw invalid(
        text, ValueType.UUID, "write 36 characters, such as 6b1d0c1e-1f43-4f0f-9f3c-0d5f0e4d2a11");
  }

  /**
   * Parses a point in time, in microseconds since 1970-01-01 UTC. It needs an offset from UTC;
   * without one it would mean different times on different machines.
   */
  public static long timestamp(String text) {
    Matcher parts = TIME.matcher(text.strip());
    boolean isUsualForm = parts.matches();
    try {
      // Instant's own form has years of more than four digits.
      return micros(text, isUsualForm ? instant(text, parts) : Instant.parse(text.strip()));
    } catch (DateTimeException e) {
      throw invalid(
          text,
          ValueType.TIMESTAMP,
          isUsualForm
              ? "there is no such date or time"
              : "write date, time and offset from UTC, such as 2026-11-22T08:00:00.5Z");
    }
  }

  /**
   * Parses a date, in days since 1970-01-01. A time of midnight without an offset from UTC is
   * ignored; many tools have no type for dates alone.
   */
  public static int date(String text) {
    Matcher parts = DATE.matcher(text.strip());
    if (!parts.matches()) {
      throw invalid(text, ValueType.DATE, "write year, month and day, such as 2026-11-22");
    }
    try {
      return Math.toIntExact(LocalDate.parse(parts.group(1)).toEpochDay());
    } catch (DateTimeException e) {
      throw invalid(text, ValueType.DATE, "there is no such date");
    } catch (ArithmeticException e) {
      throw invalid(text, ValueType.DATE, "it is out of range");
    }
  }

  /** Whether the text is a date and a time without an offset from UTC. */
  public static boolean isTimeWithoutOffset(String text) {
    Matcher parts = TIME.matcher(text.strip());
    return parts.matches() && parts.group(3) == null && parts.group(4) == null;
  }

  private static Instant instant(String text, Matcher parts) {
    LocalDateTime time = LocalDate.parse(parts.group(1)).atTime(LocalTime.parse(parts.group(2)));
    if (parts.group(3) != null) {
      return time.toInstant(ZoneOffset.UTC);
    } else if (parts.group(4) == null) {
      throw invalid(text, ValueType.TIMESTAMP, "it lacks its offset from UTC, such as Z or +01:00");
    }
    String minutes = parts.group(5) == null ? "00" : parts.group(5);
    return time.toInstant(ZoneOffset.of(parts.group(4) + ":" + minutes));
  }

  private static long micros(String text, Instant instant) {
    if (!instant.truncatedTo(ChronoUnit.MICROS).equals(instant)) {
      throw invalid(text, ValueType.TIMESTAMP, "it is finer than microseconds");
    }
    try {
      return micros(instant);
    } catch (ArithmeticException e) {
      throw invalid(text, ValueType.TIMESTAMP, "it is out of range");
    }
  }

  /**
   * The microseconds since 1970. {@code ChronoUnit.MICROS.between} is not used because it overflows
   * in the year 2262. For times before 1970, this counts down from the next second, or
   * Long.MIN_VALUE would overflow.
   */
  static long micros(Instant instant) {
    long seconds = instant.getEpochSecond();
    long micros = instant.getNano() / 1_000;
    return seconds < 0
        ? Math.addExact(Math.multiplyExact(seconds + 1, 1_000_000), micros - 1_000_000)
        : Math.addExact(Math.multiplyExact(seconds, 1_000_000), micros);
  }

  /** The exception for a text that is not a value of this type. */
  public static InvalidTextException invalid(String text, ValueType type, String cause) {
    return new InvalidTextException(text, type, cause);
  }

  /** Quotes a text for a message: its beginning, with control characters escaped. */
  public static String quote(String text) {
    int end = Math.min(text.length(), QUOTED_MAX);
    if (end > 0 && end < text.length() && Character.isHighSurrogate(text.charAt(end - 1))) {
      end--; // Don't split a surrogate pair.
    }
    String beginning = ControlCharacters.escape(text.substring(0, end));
    return "'" + beginning + (end < text.length() ? "..." : "") + "'";
  }
}
