package dev.isochrone.sql.type;

import com.google.common.base.Ascii;
import com.google.common.base.Strings;
import com.google.common.collect.Lists;
import com.google.common.math.DoubleMath;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads one interval: {@code 1 year 2 mons 03:04:05 ago}, SQL's {@code 1-2 3 4:05}, or ISO 8601's
 * {@code P1Y2MT3H}. Fractions of months and days spill into the smaller parts.
 */
final class IntervalParser {
  private static final int LENGTH_MAX = 256;
  private static final Pattern TOKEN =
      Pattern.compile("[\\s,@]*+([a-z]+|[+-]?\\s*[\\d.][\\d.:]*+(?:-\\d++(?!-))?+)[\\s,]*+");
  private static final Pattern CLOCK =
      Pattern.compile("([+-]?)(\\d+):(\\d+)(?::(\\d+))?(\\.\\d*)?");
  private static final Pattern YEARS_MONTHS = Pattern.compile("([+-]?)(\\d+)-(\\d+)");
  private static final Pattern NUMBER = Pattern.compile("([+-]?)(\\d+|(?=\\.\\d))(\\.\\d*)?");
  private static final Pattern ISO =
      Pattern.compile(
          "P(?=.)(?:#Y)?(?:#M)?(?:#W)?(?:#D)?(?:T(?:#H)?(?:#M)?(?:#S)?)?"
              .replace("#", "(-?[\\d.]+)"));

  /** The form {@code P0001-02-03T04:05:06}. The empty group stands for the weeks. */
  private static final Pattern ISO_ALTERNATIVE =
      Pattern.compile("P(\\d+)-(\\d+)-()(\\d+)(?:T(\\d+):(\\d+):([\\d.]+))?");

  private static final List<IntervalUnit> ISO_UNITS =
      List.of(
          IntervalUnit.YEAR,
          IntervalUnit.MONTH,
          IntervalUnit.WEEK,
          IntervalUnit.DAY,
          IntervalUnit.HOUR,
          IntervalUnit.MINUTE,
          IntervalUnit.SECOND);

  private final String text;
  private final IntervalFields fields;

  /** The units that were read. Each may occur only once, so adding 0 of a unit uses it up. */
  private final Set<IntervalUnit> seen = EnumSet.noneOf(IntervalUnit.class);

  private int years;
  private int months;
  private int days;
  private long micros;

  IntervalParser(String text, IntervalFields fields) {
    this.text = text;
    this.fields = fields;
  }

  Interval parse() {
    require(text.length() <= LENGTH_MAX);
    try {
      if (text.startsWith("P")) {
        readIso();
      } else {
        readWords();
      }
    } catch (ArithmeticException | NumberFormatException e) {
      throw overflow();
    }
    return Interval.of(12L * years + months, days, micros);
  }

  private void readIso() {
    Matcher matcher = ISO.matcher(text);
    require(matcher.matches() || matcher.usePattern(ISO_ALTERNATIVE).matches());
    for (int i = 0; i < ISO_UNITS.size(); i++) {
      if (!Strings.isNullOrEmpty(matcher.group(i + 1))) {
        addNumber(matcher.group(i + 1), ISO_UNITS.get(i));
      }
    }
  }

  /**
   * Reads all forms but ISO's. It goes from the right, because a unit follows its number. A number
   * without a unit has the type's last field, or counts days if hours or a time follow it.
   */
  private void readWords() {
    List<String> tokens = tokens();
    IntervalUnit unit = fields.last;
    for (String token : Lists.reverse(tokens)) {
      Matcher matcher = CLOCK.matcher(token);
      if (matcher.matches()) {
        addClock(matcher);
        unit = IntervalUnit.DAY;
      } else if (matcher.usePattern(YEARS_MONTHS).matches()) {
        long count =
            Math.addExact(
                Math.multiplyExact(Long.parseLong(matcher.group(2)), 12),
                below(12, matcher.group(3)));
        unit = IntervalUnit.MONTH;
        add(matcher.group(1).equals("-") ? -count : count, 0, unit);
        // A number: signs, digits and the point sort before the letters.
      } else if (token.charAt(0) < 'a') {
        addNumber(token, unit);
        unit = unit == IntervalUnit.HOUR ? IntervalUnit.DAY : unit;
      } else if (!token.equals("ago")) {
        unit = IntervalUnit.named(token).orElseThrow(this::invalid);
      }
    }
    require(!seen.isEmpty());
    if (tokens.contains("ago")) {
      years = Math.negateExact(years);
      months = Math.negateExact(months);
      days = Math.negateExact(days);
      micros = Math.negateExact(micros);
    }
  }

  private List<String> tokens() {
    List<String> tokens = new ArrayList<>();
    Matcher token = TOKEN.matcher(Ascii.toLowerCase(text));
    for (int at = 0; at < text.length(); at = token.end()) {
      require(token.region(at, text.length()).lookingAt());
      tokens.add(Input.SPACE.removeFrom(token.group(1)));
    }
    return tokens;
  }

  /**
   * Adds a time with colons. Two numbers are hours and minutes, but minutes and seconds if a
   * fraction follows or the type is {@code MINUTE TO SECOND}. A time uses up all units from hours
   * down.
   */
  private void addClock(Matcher clock) {
    int sign = clock.group(1).equals("-") ? -1 : 1;
    String seconds = clock.group(4);
    double fraction = sign * fraction(clock.group(5));
    if (seconds == null && (clock.group(5) != null || fields == IntervalFields.MINUTE_TO_SECOND)) {
      add(0, 0, IntervalUnit.HOUR);
      add(sign * below(60, clock.group(2)), 0, IntervalUnit.MINUTE);
      seconds = clock.group(3);
    } else {
      add(sign * Long.parseLong(clock.group(2)), 0, IntervalUnit.HOUR);
      add(sign * below(60, clock.group(3)), 0, IntervalUnit.MINUTE);
    }
    add(seconds == null ? 0 : sign * below(61, seconds), 0, IntervalUnit.SECOND);
    micros = Math.addExact(micros, (long) Math.rint(fraction * Times.SECOND));
    require(seen.add(IntervalUnit.MILLISECOND) && seen.add(IntervalUnit.MICROSECOND));
  }

  private void addNumber(String token, IntervalUnit unit) {
    Matcher number = NUMBER.matcher(token);
    require(number.matches());
    double fraction = fraction(number.group(3));
    add(
        Long.parseLong(number.group(1) + "0" + number.group(2)),
        token.startsWith("-") ? -fraction : fraction,
        unit);
    if (unit == IntervalUnit.SECOND && fraction != 0) {
      require(seen.add(IntervalUnit.MILLISECOND) && seen.add(IntervalUnit.MICROSECOND));
    }
  }

  /**
   * Adds a number of a unit. The fraction of a year rounds to whole months. That of a month, week
   * or day spills into days and the time.
   */
  private void add(long count, double fraction, IntervalUnit unit) {
    require(unit != IntervalUnit.QUARTER && seen.add(unit));
    Interval length = unit.length();
    if (length.months() >= 12) {
      int unitYears = length.months() / 12;
      years = Math.addExact(years, Math.multiplyExact(Math.toIntExact(count), unitYears));
      months = Math.addExact(months, (int) Math.rint(fraction * unitYears * 12));
    } else if (length.micros() == 0) {
      months = Math.addExact(months, Math.toIntExact(count) * length.months());
      days = Math.addExact(days, Math.multiplyExact(Math.toIntExact(count), length.days()));
      double extraDays = fraction * (length.months() * Interval.MONTH_DAYS + length.days());
      days = Math.addExact(days, (int) extraDays);
      addMicros(extraDays % 1 * Times.DAY);
    } else {
      micros = Math.addExact(micros, Math.multiplyExact(count, length.micros()));
      addMicros(fraction * length.micros());
    }
  }

  /** Rounds halves toward zero, as PostgreSQL does here. */
  private void addMicros(double amount) {
    micros = Math.addExact(micros, DoubleMath.roundToLong(amount, RoundingMode.HALF_DOWN));
  }

  private static double fraction(@Nullable String digits) {
    return digits == null ? 0 : Double.parseDouble("0" + digits);
  }

  private long below(int end, String digits) {
    long value = Long.parseLong(digits);
    if (value >= end) {
      throw overflow();
    }
    return value;
  }

  private void require(boolean condition) {
    if (!condition) {
      throw invalid();
    }
  }

  private SqlException invalid() {
    return SqlState.INVALID_DATETIME_FORMAT.error(
        "invalid input syntax for type interval: \"%s\"", text);
  }

  private SqlException overflow() {
    return SqlState.INTERVAL_FIELD_OVERFLOW.error(
        "interval field value out of range: \"%s\"", text);
  }
}
