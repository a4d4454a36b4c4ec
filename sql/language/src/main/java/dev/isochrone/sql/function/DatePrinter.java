package dev.isochrone.sql.function;

import com.google.common.base.Ascii;
import com.google.common.base.Strings;
import com.google.common.math.LongMath;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.type.Interval;
import dev.isochrone.sql.type.Times;
import dev.isochrone.sql.type.Types;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.IsoFields;
import java.time.temporal.JulianFields;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The function {@code to_char} for timestamps and intervals. An instance prints one pattern of the
 * template, such as {@code DD}. A pattern is "marked" if it has the prefix {@code FM}, which turns
 * padding off.
 */
final class DatePrinter {
  private final DateTemplate.Item item;

  private DatePrinter(DateTemplate.Item item) {
    this.item = item;
  }

  static void define(Overloads overloads) {
    for (String type : List.of("timestamp", "timestamptz")) {
      overloads.scalar(
          "to_char(" + type + ", text) text",
          call -> {
            if (!TimeArithmetic.isFinite(call.get(0))) {
              return null;
            }
            ZonedDateTime time = TimeFunctions.zoned(call.get(0), call.environment().timeZone());
            return print(
                call.text(1),
                printer -> printer.ofTimestamp(time, call.type(0).is(Types.TIMESTAMPTZ)));
          });
    }
    overloads.add(
        "to_char(interval, text) text",
        (Interval span, String template) -> print(template, printer -> printer.ofInterval(span)));
  }

  private static @Nullable String print(String template, Function<DatePrinter, String> pattern) {
    StringBuilder text = new StringBuilder();
    for (DateTemplate.Item item : DateTemplate.parse(template)) {
      text.append(item.pattern().isEmpty() ? item.text() : pattern.apply(new DatePrinter(item)));
    }
    return template.isEmpty() ? null : text.toString();
  }

  private String ofTimestamp(ZonedDateTime time, boolean hasZone) {
    int offset = time.getOffset().getTotalSeconds();
    String offsetSign = offset < 0 ? "-" : "+";
    int offsetMinutes = Math.abs(offset) / 60;
    int weekday = time.getDayOfWeek().getValue();
    int isoWeek = time.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
    return switch (item.pattern()) {
      case "YYYY", "YYY", "YY", "Y" -> year(time.getYear());
      case "IYYY", "IYY", "IY", "I" -> year(time.get(IsoFields.WEEK_BASED_YEAR));
      case "CC" -> number(Extraction.ordinal(time.getYear(), 100), 2);
      case "AD", "BC", "A.D.", "B.C." -> marker(time.getYear() > 0 ? "AD" : "BC");
      case "Q" -> number(time.get(IsoFields.QUARTER_OF_YEAR), 1);
      case "MM" -> number(time.getMonthValue(), 2);
      case "MONTH", "MON" -> name(time.getMonth().name());
      case "WW" -> number((time.getDayOfYear() + 6) / 7, 2);
      case "W" -> number((time.getDayOfMonth() + 6) / 7, 1);
      case "IW" -> number(isoWeek, 2);
      case "DDD" -> number(time.getDayOfYear(), 3);
      case "IDDD" -> number(7 * (isoWeek - 1) + weekday, 3);
      case "DD" -> number(time.getDayOfMonth(), 2);
      case "D" -> number(weekday % 7 + 1, 1);
      case "ID" -> number(weekday, 1);
      case "DAY", "DY" -> name(time.getDayOfWeek().name());
      case "J" -> number(time.getLong(JulianFields.JULIAN_DAY), 1);
      case "TZ" -> hasZone ? zoneName(time.getZone()) : "";
      case "TZH" -> offsetSign + pad(offsetMinutes / 60, 2);
      case "TZM" -> pad(offsetMinutes % 60, 2);
      case "OF" ->
          offsetSign
              + pad(offsetMinutes / 60, item.isMarked() ? 0 : 2)
              + (offset % 3600 == 0 ? "" : ":" + pad(offsetMinutes % 60, 2));
      default -> ofClock(Times.toMicros(time.toLocalTime()));
    };
  }

  private String ofInterval(Interval span) {
    if (span.months() < 0 || span.days() < 0 || span.micros() < 0) {
      throw SqlException.notSupported("to_char of a negative interval");
    }
    return switch (item.pattern()) {
      case "YYYY" -> number(span.months() / 12, 4);
      case "MM" -> number(span.months() % 12, 2);
      case "DD" -> number(span.days(), 2);
      default -> ofClock(span.micros());
    };
  }

  private String ofClock(long micros) {
    long hour = micros / Times.HOUR;
    return switch (item.pattern()) {
      case "HH24" -> number(hour, 2);
      case "HH", "HH12" -> number((hour + 11) % 12 + 1, 2);
      case "AM", "PM", "A.M.", "P.M." -> marker(hour % 24 < 12 ? "AM" : "PM");
      case "MI" -> number(micros / Times.MINUTE % 60, 2);
      case "SS" -> number(micros / Times.SECOND % 60, 2);
      case "SSSS", "SSSSS" -> number(micros / Times.SECOND, 1);
      case "MS" -> fraction(micros, 3);
      case "US" -> fraction(micros, 6);
      case "FF1", "FF2", "FF3", "FF4", "FF5", "FF6" ->
          fraction(micros, item.pattern().charAt(2) - '0');
      case "FX" -> "";
      default -> throw DateTemplate.notSupported(item);
    };
  }

  /**
   * Prints a year without its era; Java's year 0 is 1 BC. A pattern shorter than four letters gets
   * only the last digits.
   */
  private String year(int year) {
    int ofEra = year > 0 ? year : 1 - year;
    int digits = item.pattern().length();
    return number(digits == 4 ? ofEra : ofEra % LongMath.pow(10, digits), digits);
  }

  private String number(long value, int digits) {
    return withSuffix((value < 0 ? "-" : "") + pad(Math.abs(value), item.isMarked() ? 0 : digits));
  }

  private String fraction(long micros, int digits) {
    return withSuffix(pad(micros % Times.SECOND, 6).substring(0, digits));
  }

  /**
   * Appends the English ordinal suffix, as in {@code 2nd}, if the pattern ends in {@code th} or
   * {@code TH}.
   */
  private String withSuffix(String digits) {
    if (item.suffix().isEmpty()) {
      return digits;
    }
    long lastTwo = Math.abs(Long.parseLong(digits)) % 100;
    int last = (int) (lastTwo % 10);
    String suffix =
        lastTwo / 10 == 1 || last > 3 ? "th" : List.of("th", "st", "nd", "rd").get(last);
    return digits + (item.suffix().equals("TH") ? Ascii.toUpperCase(suffix) : suffix);
  }

  /** Prints the name of a month or weekday. Full names are padded to the length of the longest. */
  private String name(String upper) {
    if (item.pattern().equals("MON") || item.pattern().equals("DY")) {
      return inCaseOfPattern(upper.substring(0, 3));
    }
    return inCaseOfPattern(Strings.padEnd(upper, item.isMarked() ? 0 : "SEPTEMBER".length(), ' '));
  }

  /** Prints two letters such as {@code AM} or {@code BC}, with dots if the pattern has dots. */
  private String marker(String letters) {
    return inCaseOfPattern(
        item.pattern().contains(".") ? letters.charAt(0) + "." + letters.charAt(1) + "." : letters);
  }

  /**
   * Prints the zone's abbreviation. Only UTC is supported, because the JDK lacks the abbreviations
   * of the time zone database.
   */
  private String zoneName(ZoneId zone) {
    if (!Set.of("UTC", "Etc/UTC", "Z").contains(zone.getId())) {
      throw DateTemplate.notSupported(item);
    }
    return inCaseOfPattern("UTC");
  }

  /**
   * Spells a word as the pattern is spelled: {@code MON} gives {@code JAN}, {@code Mon} gives
   * {@code Jan}, and {@code mon} gives {@code jan}.
   */
  private String inCaseOfPattern(String upper) {
    if (item.text().equals(item.pattern())) {
      return upper;
    }
    int kept = Ascii.isUpperCase(item.text().charAt(0)) ? 1 : 0;
    return upper.substring(0, kept) + Ascii.toLowerCase(upper.substring(kept));
  }

  private static String pad(long value, int digits) {
    return Strings.padStart(Long.toString(value), digits, '0');
  }
}
