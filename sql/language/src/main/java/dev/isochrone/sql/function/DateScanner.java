package dev.isochrone.sql.function;

import com.google.common.base.CharMatcher;
import com.google.common.math.LongMath;
import com.google.common.primitives.Ints;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Times;
import dev.isochrone.sql.type.Zones;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The functions {@code to_date} and {@code to_timestamp} with a template. They are as lenient as
 * PostgreSQL's: spaces are skipped, any separator matches any other, and the input may end early.
 *
 * <p>The constructor walks the template and the input together, and collects fields such as the
 * year. {@code timestamp} and {@code zone} then build the result from those fields.
 */
final class DateScanner {
  private enum Field {
    YEAR,
    IS_BC,
    MONTH,
    DAY,
    WEEKDAY,
    HOUR,
    IS_PM,
    MINUTE,
    SECOND,
    MILLIS,
    MICROS,
    ZONE_HOUR,
    ZONE_MINUTE
  }

  private static final Pattern INTEGER = Pattern.compile("[+-]?[0-9]+");

  /** The patterns whose input does not begin with a digit, such as month names and {@code AM}. */
  private static final Pattern WORD_PATTERN = Pattern.compile("MON.*|DAY|DY|[ABP].*|TZH");

  private static final CharMatcher SEPARATOR =
      CharMatcher.inRange(' ', '~')
          .and(CharMatcher.forPredicate(Character::isLetterOrDigit).negate());

  private final String text;
  private final Map<Field, Integer> fields = new EnumMap<>(Field.class);
  private int at;

  /**
   * How many more characters of the input were skipped since the last pattern than the template has
   * literals there. It is negative if the template has more.
   */
  private int surplus;

  /** Whether the template counts hours from 1 to 12. */
  private boolean hasHalfDays;

  /** The sign of the input's offset from UTC, or 0 if the input has no offset. */
  private int zoneSign;

  private DateScanner(String text, String template) {
    this.text = text;
    List<DateTemplate.Item> items = DateTemplate.parse(template);
    for (int i = 0; i < items.size() && at < text.length(); i++) {
      DateTemplate.Item item = items.get(i);
      if (i == 0 || !item.pattern().isEmpty()) {
        skipSpaces();
      }
      if (item.pattern().isEmpty()) {
        skipLiteral(item);
      } else {
        boolean isLast = i + 1 == items.size();
        // A number has a fixed width if digits follow it directly, as in YYYYMMDD. The prefix FM or
        // a suffix such as TH lifts that limit.
        read(
            item,
            !isLast
                && !item.isMarked()
                && item.suffix().isEmpty()
                && startsWithDigit(items.get(i + 1)));
        surplus = 0;
        skipSpaces();
      }
    }
  }

  static void define(Overloads overloads) {
    overloads.add(
        "to_date(text, text) date",
        (String text, String template) ->
            new DateScanner(text, template).timestamp().toLocalDate());
    overloads.scalar(
        "to_timestamp(text, text) timestamptz",
        call -> {
          DateScanner scanner = new DateScanner(call.text(0), call.text(1));
          return Times.toInstant(scanner.timestamp(), scanner.zone(call.environment().timeZone()));
        });
  }

  private static boolean startsWithDigit(DateTemplate.Item item) {
    return item.pattern().isEmpty()
        ? INTEGER.matcher(item.text()).matches()
        : !WORD_PATTERN.matcher(item.pattern()).matches();
  }

  private void skipSpaces() {
    for (; at < text.length() && Character.isWhitespace(text.charAt(at)); at++) {
      surplus++;
    }
  }

  /**
   * Passes one literal of the template. A space or punctuation mark outside quotes skips one
   * separator of the input, if one is there. Any other literal skips any one character, unless a
   * space that was already skipped counts for it.
   */
  private void skipLiteral(DateTemplate.Item item) {
    boolean isSeparator = !item.isMarked() && SEPARATOR.matchesAllOf(item.text());
    if (at < text.length() && (isSeparator ? SEPARATOR.matches(text.charAt(at)) : surplus <= 0)) {
      at = text.offsetByCodePoints(at, 1);
    } else {
      surplus--;
    }
  }

  /**
   * Reads the input for one pattern.
   *
   * @param isFixed whether a number must have exactly the pattern's width
   */
  private void read(DateTemplate.Item item, boolean isFixed) {
    int start = at;
    hasHalfDays |= Set.of("HH", "HH12", "AM", "PM", "A.M.", "P.M.").contains(item.pattern());
    switch (item.pattern()) {
      case "YYYY" -> set(Field.YEAR, number(4, isFixed));
      case "YYY", "YY", "Y" -> {
        int year = number(item.pattern().length(), isFixed);
        set(Field.YEAR, at - start < 4 ? nearestYear(year) : year);
      }
      case "MM" -> set(Field.MONTH, number(2, isFixed));
      case "DD" -> set(Field.DAY, number(2, isFixed));
      case "HH", "HH12", "HH24" -> set(Field.HOUR, number(2, isFixed));
      case "MI" -> set(Field.MINUTE, number(2, isFixed));
      case "SS" -> set(Field.SECOND, number(2, isFixed));
      case "MS" -> set(Field.MILLIS, fraction(3, isFixed));
      case "US", "FF6" -> set(Field.MICROS, fraction(6, isFixed));
      case "MONTH", "MON" -> set(Field.MONTH, 1 + word(names(Month.values(), item)));
      case "DAY", "DY" -> set(Field.WEEKDAY, 1 + word(names(DayOfWeek.values(), item)));
      case "AM", "PM" -> set(Field.IS_PM, word(List.of("AM", "PM")));
      case "A.M.", "P.M." -> set(Field.IS_PM, word(List.of("A.M.", "P.M.")));
      case "AD", "BC" -> set(Field.IS_BC, word(List.of("AD", "BC")));
      case "TZH" -> readZoneHour(isFixed);
      case "TZM" -> {
        zoneSign = zoneSign == 0 ? 1 : zoneSign;
        set(Field.ZONE_MINUTE, number(2, isFixed));
      }
      default -> throw DateTemplate.notSupported(item);
    }
    at = Math.min(text.length(), at + item.suffix().length());
  }

  /**
   * Reads the sign and hours of an offset. If no sign follows, a minus that was just skipped as a
   * surplus separator counts as the sign.
   */
  private void readZoneHour(boolean isFixed) {
    boolean hasSign = text.startsWith("+", at) || text.startsWith("-", at);
    at += hasSign ? 1 : 0;
    zoneSign = (hasSign || surplus > 0) && text.startsWith("-", at - 1) ? -1 : 1;
    set(Field.ZONE_HOUR, number(2, isFixed));
  }

  /** Completes a short year to the one that is nearest to 2020. */
  private static int nearestYear(int year) {
    return year + (year < 70 ? 2000 : year < 100 ? 1900 : year < 520 ? 2000 : 1000);
  }

  private int number(int width, boolean isFixed) {
    Matcher matcher =
        INTEGER
            .matcher(text)
            .region(at, isFixed ? Math.min(text.length(), at + width) : text.length());
    if (!matcher.lookingAt() || (isFixed && matcher.end() < at + width)) {
      throw invalid();
    }
    at = matcher.end();
    try {
      return Integer.parseInt(matcher.group());
    } catch (NumberFormatException e) {
      throw outOfRange();
    }
  }

  /**
   * Reads digits after a decimal point, and pads them to the width: with width 3, {@code 5} is 500.
   */
  private int fraction(int width, boolean isFixed) {
    int start = at;
    int digits = number(width, isFixed);
    return digits * (int) LongMath.pow(10, Math.max(0, width - (at - start)));
  }

  private static List<String> names(Enum<?>[] values, DateTemplate.Item item) {
    boolean isShort = item.pattern().equals("MON") || item.pattern().equals("DY");
    return Arrays.stream(values)
        .map(value -> isShort ? value.name().substring(0, 3) : value.name())
        .toList();
  }

  /** Reads one of the words, in any letter case, and returns its index. */
  private int word(List<String> words) {
    for (String word : words) {
      if (text.regionMatches(/* ignoreCase= */ true, at, word, 0, word.length())) {
        at += word.length();
        return words.indexOf(word);
      }
    }
    throw invalid();
  }

  private LocalDateTime timestamp() {
    int hour = get(Field.HOUR);
    if (hasHalfDays) {
      if (hour < 1 || hour > 12) {
        throw invalid();
      }
      hour = hour % 12 + 12 * get(Field.IS_PM);
    }
    long year = get(Field.IS_BC) == 1 ? -(long) get(Field.YEAR) : get(Field.YEAR);
    int month = get(Field.MONTH);
    int day = get(Field.DAY);
    LocalDate date =
        TimeFunctions.date(year < 0 ? year + 1 : year, month == 0 ? 1 : month, day == 0 ? 1 : day);
    int nanos = Ints.saturatedCast(get(Field.MILLIS) * 1_000_000L + get(Field.MICROS) * 1000L);
    try {
      return date.atTime(hour, get(Field.MINUTE), get(Field.SECOND), nanos);
    } catch (DateTimeException e) {
      throw outOfRange();
    }
  }

  private ZoneId zone(ZoneId otherwise) {
    return zoneSign == 0
        ? otherwise
        : Zones.displacement(zoneSign, get(Field.ZONE_HOUR), get(Field.ZONE_MINUTE), 0);
  }

  /**
   * Sets a field, and throws if it already has another value. As in PostgreSQL, a field that is 0
   * counts as missing.
   */
  private void set(Field field, int value) {
    if (get(field) != 0 && get(field) != value) {
      throw invalid();
    }
    fields.put(field, value);
  }

  private int get(Field field) {
    return fields.getOrDefault(field, 0);
  }

  private SqlException invalid() {
    return SqlState.INVALID_DATETIME_FORMAT.error("value \"%s\" does not match the template", text);
  }

  private SqlException outOfRange() {
    return SqlState.DATETIME_FIELD_OVERFLOW.error(
        "date/time field value out of range: \"%s\"", text);
  }
}
