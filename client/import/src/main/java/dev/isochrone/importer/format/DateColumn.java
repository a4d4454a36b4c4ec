package dev.isochrone.importer.format;

import dev.isochrone.importer.format.FieldDialect.DateOrder;
import dev.isochrone.model.document.ScalarText;
import dev.isochrone.model.document.ValueType;
import java.time.LocalDate;
import java.time.Month;
import java.time.YearMonth;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rewrites the dates of one column as ISO 8601.
 *
 * <p>A date such as 03/04/2020 has two readings. Unless the user gives the order, the column's
 * other dates with the same separator decide: 25/04/2020 proves that the day comes first. If they
 * prove both orders or neither, the date is refused. So the caller shows fields to {@code observe}
 * before it calls {@code normalize}.
 */
final class DateColumn {
  private static final String CLOCK =
      "(?<hour>\\d\\d?)(?<rest>:[\\d:.]++)(?:\\h?(?<half>[AaPp])[Mm])?";

  /** Groups 1, 3 and 4 are the parts of a date as they are written; group 2 is the separator. */
  private static final Pattern DATE =
      Pattern.compile(
          "(\\d{1,4}|[A-Za-z]{3,9})([-./ ]) ?(\\d\\d?|[A-Za-z]{3,9})[.,]?[-./ ](\\d{1,4})(?:(?:T|,? )"
              + CLOCK
              + "(?<zone>.*))?");

  private static final Pattern TIME = Pattern.compile(CLOCK);
  private static final Pattern ISO = Pattern.compile("\\d{4}-\\d\\d-\\d\\d(?:.\\d\\d[^AaPp]*)?");

  private final String name;
  private final Optional<DateOrder> given;
  private final Detections detections;
  private final Map<String, Set<DateOrder>> ordersBySeparator = new HashMap<>();
  private boolean hasExample;

  DateColumn(String name, Optional<DateOrder> given, Detections detections) {
    this.name = name;
    this.given = given;
    this.detections = detections;
  }

  static boolean isLikeDate(String text) {
    return DATE.matcher(text).matches();
  }

  /** Notes the order that a field proves. Returns whether its reading depends on other rows. */
  boolean observe(String text) {
    Matcher parts = DATE.matcher(text.strip());
    if (ISO.matcher(text.strip()).matches() || !parts.matches()) {
      return false;
    }
    Map<LocalDate, DateOrder> readings = readings(parts);
    if (readings.size() == 1
        && isSwappable(parts)
        && month(parts.group(1)) != month(parts.group(3))) {
      orders(parts).addAll(readings.values());
    }
    return readings.size() > 1;
  }

  /** Returns the field with an ISO date and a 24-hour time. Other texts stay as they are. */
  String normalize(ValueType type, String text) throws InvalidLineException {
    Matcher parts = DATE.matcher(text.strip());
    if (ISO.matcher(text.strip()).matches() || !parts.matches()) {
      return text;
    }
    Map<LocalDate, DateOrder> readings = readings(parts);
    if (readings.isEmpty()) {
      throw FieldDialect.ambiguous(
          type,
          text,
          "there is no such date"
              + (given.isPresent() ? " with this --date-order" : "")
              + "; a year needs four digits, and a month a number or its English name");
    } else if (readings.size() > 1) {
      readings.values().retainAll(orders(parts));
    }
    if (readings.size() != 1) {
      throw FieldDialect.ambiguous(
          type,
          text,
          "day and month could be swapped, and the column shows "
              + (readings.isEmpty() ? "neither order" : "both orders")
              + "; use --date-order dmy or --date-order mdy");
    }
    LocalDate date = readings.keySet().iterator().next();
    // Reports an example for the summary, preferably one that shows the order of day and month.
    if (date.getDayOfMonth() != date.getMonthValue() || !hasExample) {
      detections.add("dates", name, text.strip().substring(0, parts.end(4)) + " is " + date);
      hasExample = true;
    }
    return parts.group("hour") == null
        ? date.toString()
        : date + " " + time(parts) + parts.group("zone");
  }

  private Set<DateOrder> orders(Matcher parts) {
    return ordersBySeparator.computeIfAbsent(parts.group(2), separator -> new HashSet<>());
  }

  /** Whether the first two parts are short numbers, so that either could be the day. */
  private static boolean isSwappable(Matcher parts) {
    return parts.group(1).length() <= 2 && parts.group(3).length() <= 2;
  }

  /** The valid dates that a field can mean, each with an order that gives it. */
  private Map<LocalDate, DateOrder> readings(Matcher parts) {
    Map<LocalDate, DateOrder> readings = new HashMap<>();
    for (DateOrder order : DateOrder.values()) {
      if (!isSwappable(parts) || given.orElse(order) == order) {
        Optional<LocalDate> date =
            switch (order) {
              case YMD -> date(parts.group(1), parts.group(3), parts.group(4));
              case DMY -> date(parts.group(4), parts.group(3), parts.group(1));
              case MDY -> date(parts.group(4), parts.group(1), parts.group(3));
            };
        date.ifPresent(valid -> readings.put(valid, order));
      }
    }
    return readings;
  }

  private static Optional<LocalDate> date(String year, String month, String day) {
    int number = month(month);
    if (year.length() != 4 || !isNumber(year) || !isNumber(day) || number < 1 || number > 12) {
      return Optional.empty();
    }
    YearMonth within = YearMonth.of(Integer.parseInt(year), number);
    return Optional.of(Integer.parseInt(day)).filter(within::isValidDay).map(within::atDay);
  }

  /** Returns the number of a month, or 0 for an unknown name. */
  private static int month(String part) {
    for (Month month : Month.values()) {
      if (month.name().regionMatches(/* ignoreCase= */ true, 0, part, 0, part.length())) {
        return month.getValue();
      }
    }
    return isNumber(part) ? Integer.parseInt(part) : 0;
  }

  private static boolean isNumber(String part) {
    return Character.isDigit(part.charAt(0));
  }

  static long microsOfDay(String text) throws InvalidLineException {
    Matcher parts = TIME.matcher(text.strip());
    try {
      return ScalarText.timestamp("1970-01-01T" + (parts.matches() ? time(parts) : "") + "Z");
    } catch (IllegalArgumentException e) {
      if (text.strip().matches("24:00(:00)?")) {
        return TimeUnit.DAYS.toMicros(1);
      }
      throw new InvalidLineException(
          ScalarText.quote(text) + " is not a time of day, such as 14:30:00");
    }
  }

  private static String time(Matcher parts) throws InvalidLineException {
    int hour = Integer.parseInt(parts.group("hour"));
    if (parts.group("half") != null) {
      if (hour < 1 || hour > 12) {
        throw new InvalidLineException("an hour with AM or PM must be from 1 to 12");
      }
      hour = hour % 12 + (parts.group("half").equalsIgnoreCase("p") ? 12 : 0);
    }
    return (hour < 10 ? "0" : "") + hour + parts.group("rest");
  }
}
