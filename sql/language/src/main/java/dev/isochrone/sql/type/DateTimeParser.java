package dev.isochrone.sql.type;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.base.Strings;
import com.google.common.primitives.Ints;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.Year;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoField;
import java.time.temporal.JulianFields;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads one date, time or timestamp by the rules of appendix B of PostgreSQL's manual. The fields
 * may come in almost any order; ambiguous numbers follow the session's {@link Styles}.
 */
final class DateTimeParser {
  private enum Field {
    YEAR,
    MONTH,
    DAY,
    DAY_OF_YEAR,
    MICROS,
    HALF_DAY_HOURS,
    ERA,
    WEEKDAY
  }

  private static final int LENGTH_MAX = 128;
  private static final Pattern TOKEN =
      Pattern.compile(
          """
          [\\s,]+
          | t?(?<hour>\\d+):(?<minute>\\d+)(?::(?<second>\\d+))?(?<fraction>\\.\\d*)?
          | (?<date>\\d+(?<mark>[-/])(?:\\d+|[a-z]+)\\k<mark>\\d+ | \\d+\\.\\d+\\.\\d+
              | [a-z]{3,9}[-/]\\d+[-/]\\d+ | \\d{4}[-.]\\d{3}\\b)
          | (?<sign>[+-])\\s*(?<offset>\\d+(?::\\d+){0,2})
          | (?<number>t?\\d+)(?<decimals>\\.\\d*)?
          | j(?<julian>\\d{1,9})
          | (?<word>[+-]?[a-z]+(?:[/_+\\-\\d][\\w/+:-]*)?)\\.?
          """,
          Pattern.COMMENTS);

  private final String text;
  private final String type;
  private final Environment environment;
  private final Map<Field, Long> fields = new EnumMap<>(Field.class);
  private @Nullable ZoneId zone;

  /**
   * The value of {@code infinity}, {@code -infinity} or {@code epoch}, if the text has such a word.
   */
  private @Nullable Instant special;

  private boolean hasMonthName;

  /** Whether the year had at most two digits, and so still needs its century. */
  private boolean hasShortYear;

  DateTimeParser(String text, String type, Environment environment) {
    this.text = text;
    this.type = type;
    this.environment = environment;
  }

  LocalDate date() {
    read();
    return special != null ? Times.toLocal(special, ZoneOffset.UTC).toLocalDate() : day();
  }

  LocalTime time() {
    read();
    require(special == null && has(Field.MICROS));
    if (has(Field.YEAR) || has(Field.MONTH) || has(Field.DAY)) {
      Times.check(day());
    }
    return Times.time(micros());
  }

  LocalDateTime timestamp() {
    read();
    return special != null
        ? Times.toLocal(special, ZoneOffset.UTC)
        : day().atStartOfDay().plusNanos(1000 * micros());
  }

  Instant instant() {
    LocalDateTime local = timestamp();
    return special != null
        ? special
        : Times.toInstant(local, zone != null ? zone : environment.timeZone());
  }

  private void read() {
    String lower = Ascii.toLowerCase(Input.SPACE.trimFrom(text));
    require(lower.length() <= LENGTH_MAX);
    Matcher token = TOKEN.matcher(lower);
    for (int at = 0; at < lower.length(); at = token.end()) {
      require(token.region(at, lower.length()).lookingAt());
      if (token.group("hour") != null) {
        readClock(token);
      } else if (token.group("date") != null) {
        readDate(token.group("date"));
      } else if (token.group("offset") != null) {
        setZone(Zones.inValue(token.group("sign") + token.group("offset")));
      } else if (token.group("number") != null) {
        readDigits(token.group("number"), token.group("decimals"));
      } else if (token.group("julian") != null) {
        setDate(LocalDate.EPOCH.with(JulianFields.JULIAN_DAY, number(token.group("julian"))));
      } else if (token.group("word") != null) {
        readWord(token.group("word"));
      }
    }
  }

  /**
   * Reads a time with colons. Two numbers are hours and minutes, but minutes and seconds if a
   * fraction follows.
   */
  private void readClock(Matcher token) {
    long first = number(token.group("hour"));
    long second = number(token.group("minute"));
    String fraction = token.group("fraction");
    if (token.group("second") != null) {
      setClock(first, second, number(token.group("second")), fraction);
    } else if (fraction != null) {
      setClock(0, first, second, fraction);
    } else {
      setClock(first, second, 0, null);
    }
  }

  private void readDate(String date) {
    List<String> parts = Splitter.on(CharMatcher.anyOf("-/.")).splitToList(date);
    parts.stream().filter(part -> part.charAt(0) > '9').forEach(this::readWord);
    parts.stream().filter(part -> part.charAt(0) <= '9').forEach(this::readDatePart);
    require(hasDate());
  }

  /** Reads a part of the date, or a whole date or time without separators. */
  private void readDigits(String token, @Nullable String fraction) {
    String digits = token.replace("t", "");
    int length = digits.length();
    if (hasDate() || type.equals("time")) {
      require(length == 4 || length == 6);
      long clock = number(Strings.padEnd(digits, 6, '0'));
      setClock(clock / 10_000, clock / 100 % 100, clock % 100, fraction);
      return;
    }
    require(fraction == null && digits.equals(token));
    if (length >= 6 && !has(Field.MONTH)) {
      setYear(digits.substring(0, length - 4));
      set(Field.MONTH, number(digits.substring(length - 4, length - 2)));
      set(Field.DAY, number(digits.substring(length - 2)));
    } else {
      readDatePart(digits);
    }
  }

  /**
   * Decides which field a number is, from its length and the fields that are known so far. The
   * cases are, in order: the day of the year after a year, as in 1999.008; the month after a year
   * or day; a first number that is no year, which {@code DateStyle} makes a day or month; the year;
   * a long year that corrects an earlier guess; and otherwise the day.
   */
  private void readDatePart(String digits) {
    long value = number(digits);
    Styles.Order order = environment.styles().order();
    boolean looksLikeYear = digits.length() > 2 || order == Styles.Order.YMD;
    if (has(Field.YEAR)
        && !has(Field.MONTH)
        && digits.length() == 3
        && value >= 1
        && value <= 366) {
      set(Field.DAY_OF_YEAR, value);
    } else if (!has(Field.MONTH) && (has(Field.YEAR) || has(Field.DAY))) {
      set(Field.MONTH, value);
    } else if (!has(Field.MONTH) && !looksLikeYear) {
      set(order == Styles.Order.DMY ? Field.DAY : Field.MONTH, value);
    } else if (!has(Field.YEAR)
        && (!has(Field.MONTH) || has(Field.DAY) || (hasMonthName && looksLikeYear))) {
      setYear(digits);
    } else if (hasMonthName && hasShortYear && digits.length() > 2) {
      // The first number of 08-Jan-1999 was no year after all.
      set(Field.DAY, get(Field.YEAR));
      fields.remove(Field.YEAR);
      setYear(digits);
    } else {
      set(Field.DAY, value);
    }
  }

  private void readWord(String word) {
    switch (word) {
      case "infinity" -> setSpecial(Instant.MAX);
      case "-infinity" -> setSpecial(Instant.MIN);
      case "epoch" -> setSpecial(Instant.EPOCH);
      case "now" -> {
        setDate(now().toLocalDate());
        set(Field.MICROS, Times.toMicros(now().toLocalTime()));
        setZone(now().getOffset());
      }
      case "today" -> setDate(now().toLocalDate());
      case "tomorrow" -> setDate(now().toLocalDate().plusDays(1));
      case "yesterday" -> setDate(now().toLocalDate().minusDays(1));
      case "allballs" -> {
        set(Field.MICROS, 0);
        setZone(ZoneOffset.UTC);
      }
      case "am", "pm" -> set(Field.HALF_DAY_HOURS, word.equals("am") ? 0 : 12);
      case "bc", "ad" -> set(Field.ERA, word.equals("bc") ? -1 : 1);
      case "at", "on" -> {}
      default -> readName(word);
    }
  }

  private void readName(String word) {
    int month = numberOf(word.equals("sept") ? "sep" : word, Month.values());
    int weekday = numberOf(word, DayOfWeek.values());
    if (month > 0) {
      if (!hasMonthName && has(Field.MONTH) && !has(Field.DAY)) {
        // The number before the month's name was taken as the month, but is the day.
        set(Field.DAY, get(Field.MONTH));
        fields.remove(Field.MONTH);
      }
      hasMonthName = true;
      set(Field.MONTH, month);
    } else if (weekday > 0) {
      set(Field.WEEKDAY, weekday);
    } else {
      setZone(
          Zones.abbreviation(word)
              .or(() -> Zones.find(word))
              .orElseThrow(() -> word.contains("/") ? Zones.unknown(word) : invalid()));
    }
  }

  /** Returns the position, from 1, of the name that the word spells or abbreviates, or 0. */
  private static int numberOf(String word, Enum<?>[] names) {
    for (int i = 0; i < names.length; i++) {
      String name = Ascii.toLowerCase(names[i].name());
      if (word.equals(name) || word.equals(name.substring(0, 3))) {
        return i + 1;
      }
    }
    return 0;
  }

  private LocalDate day() {
    require(hasDate());
    long year = get(Field.YEAR);
    if (hasShortYear && get(Field.ERA) >= 0) {
      year += year < 70 ? 2000 : 1900;
    }
    requireInRange(year > 0 && year < Year.MAX_VALUE && micros() <= Times.DAY);
    LocalDate first = LocalDate.of((int) (get(Field.ERA) < 0 ? 1 - year : year), 1, 1);
    if (has(Field.DAY_OF_YEAR)) {
      return first.plusDays(get(Field.DAY_OF_YEAR) - 1);
    }
    try {
      return first.withMonth((int) get(Field.MONTH)).withDayOfMonth((int) get(Field.DAY));
    } catch (DateTimeException e) {
      throw get(Field.MONTH) > 12 || get(Field.DAY) > 31
          ? outOfRange()
              .withHint("Set the order of day, month and year, as in SET datestyle = DMY.")
          : outOfRange();
    }
  }

  private long micros() {
    long micros = get(Field.MICROS);
    if (!has(Field.HALF_DAY_HOURS)) {
      return micros;
    }
    requireInRange(micros < 13 * Times.HOUR);
    return micros % (12 * Times.HOUR) + get(Field.HALF_DAY_HOURS) * Times.HOUR;
  }

  private ZonedDateTime now() {
    return environment.transactionStart().atZone(environment.timeZone());
  }

  private void setClock(long hour, long minute, long second, @Nullable String fraction) {
    requireInRange(hour <= 24 && minute < 60 && second <= 60);
    long micros = hour * Times.HOUR + minute * Times.MINUTE + second * Times.SECOND;
    if (fraction != null) {
      micros += (long) Math.rint(Double.parseDouble("0" + fraction) * Times.SECOND);
    }
    requireInRange(micros <= Times.DAY);
    set(Field.MICROS, micros);
  }

  private void setDate(LocalDate date) {
    set(Field.YEAR, date.get(ChronoField.YEAR_OF_ERA));
    set(Field.ERA, date.getYear() > 0 ? 1 : -1);
    set(Field.DAY_OF_YEAR, date.getDayOfYear());
  }

  private void setYear(String digits) {
    set(Field.YEAR, number(digits));
    hasShortYear = digits.length() <= 2;
  }

  private void setZone(ZoneId value) {
    require(zone == null);
    zone = value;
  }

  private void setSpecial(Instant value) {
    require(special == null);
    special = value;
  }

  private void set(Field field, long value) {
    require(fields.put(field, value) == null);
    require(!(has(Field.DAY_OF_YEAR) && has(Field.MONTH)));
  }

  private long get(Field field) {
    return fields.getOrDefault(field, 0L);
  }

  private boolean has(Field field) {
    return fields.containsKey(field);
  }

  private boolean hasDate() {
    return has(Field.YEAR) && (has(Field.DAY_OF_YEAR) || (has(Field.MONTH) && has(Field.DAY)));
  }

  private long number(String digits) {
    Integer value = Ints.tryParse(digits);
    if (value == null) {
      throw outOfRange();
    }
    return value;
  }

  private void require(boolean condition) {
    if (!condition) {
      throw invalid();
    }
  }

  private void requireInRange(boolean condition) {
    if (!condition) {
      throw outOfRange();
    }
  }

  private SqlException invalid() {
    return SqlState.INVALID_DATETIME_FORMAT.error(
        "invalid input syntax for type %s: \"%s\"", type, text);
  }

  private SqlException outOfRange() {
    return SqlState.DATETIME_FIELD_OVERFLOW.error(
        "date/time field value out of range: \"%s\"", text);
  }
}
