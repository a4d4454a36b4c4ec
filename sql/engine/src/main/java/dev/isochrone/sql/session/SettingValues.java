package dev.isochrone.sql.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.base.Preconditions;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.FixedContext;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.type.Interval;
import dev.isochrone.sql.type.SearchConfigs;
import dev.isochrone.sql.type.Times;
import dev.isochrone.sql.type.Types;
import dev.isochrone.sql.type.Zones;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the values of settings, as in {@code SET}. A method that returns a string gives the value
 * in the form in which the setting is kept and shown. An invalid value throws {@link
 * IllegalArgumentException}, whose message is the hint; a value that only PostgreSQL can honor
 * throws 0A000 (feature not supported).
 */
final class SettingValues {
  private static final Pattern SIZE = Pattern.compile("\\s*(\\d{1,9})\\s*(kB|MB|GB|)\\s*");
  private static final Pattern INTERVAL = Pattern.compile("(?i)interval\\s*'([^']*)'");
  private static final Pattern DURATION =
      Pattern.compile("\\s*(\\d{1,10}(?:\\.\\d{1,9})?)\\s*([a-z]*)\\s*");

  /** The next name of a comma-separated list: in double quotes (group 1), or bare (group 2). */
  private static final Pattern LISTED_NAME =
      Pattern.compile(
          "\\G\\s*+(?:\"((?:[^\"]|\"\")*+)\"|([^\\s,\"][^\\s,]*+))\\s*+(?:,(?!\\s*$)|$)");

  /** The largest first. */
  private static final List<Map.Entry<String, Long>> UNIT_MILLIS =
      List.of(
          Map.entry("d", 86_400_000L),
          Map.entry("h", 3_600_000L),
          Map.entry("min", 60_000L),
          Map.entry("s", 1_000L),
          Map.entry("ms", 1L));

  private SettingValues() {}

  static String searchConfig(String value) {
    return "pg_catalog."
        + SearchConfigs.find(value)
            .map(SearchConfigs::nameOf)
            .orElseThrow(
                () -> new IllegalArgumentException("pg_ts_config lists the configurations."));
  }

  static boolean flag(String value) {
    return switch (Ascii.toLowerCase(value)) {
      case "on", "true", "t", "yes", "y", "1" -> true;
      case "off", "false", "f", "no", "n", "0" -> false;
      default -> throw new IllegalArgumentException("Write on or off.");
    };
  }

  /** A number from 0 to 1. */
  static String share(String value) {
    double number = Double.parseDouble(value);
    Preconditions.checkArgument(number >= 0 && number <= 1, "Use a number from 0 to 1.");
    return BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
  }

  static String applicationName(String value) {
    String bytes = new String(Names.truncate(value, Names.BYTES_MAX).getBytes(UTF_8), ISO_8859_1);
    return CharMatcher.inRange(' ', '~').negate().replaceFrom(bytes, '?');
  }

  static String intervalStyle(String value) {
    String style = Ascii.toLowerCase(value);
    return switch (style) {
      case "postgres", "iso_8601" -> style;
      case "sql_standard", "postgres_verbose" ->
          throw SqlException.notSupported("IntervalStyle " + style);
      default -> throw new IllegalArgumentException("Write postgres or iso_8601.");
    };
  }

  /** Accepts the weaker levels, too. Every commit is durable, which keeps their promises. */
  static String synchronousCommit(String value) {
    String level = Ascii.toLowerCase(value);
    return switch (level) {
      case "local", "remote_write" -> level;
      case "remote_apply" ->
          throw SqlException.notSupported("synchronous_commit = remote_apply")
              .withHint("Set isochrone.write_concern.");
      default -> flag(value) ? "on" : "off";
    };
  }

  /** All positive values mean the shortest text that is exact. */
  static String floatDigits(String value) {
    if (value.matches("0|-[1-9]|-1[0-5]")) {
      throw SqlException.notSupported("extra_float_digits below 1");
    } else if (!value.matches("[123]")) {
      throw new IllegalArgumentException("Write 1, 2 or 3.");
    }
    return value;
  }

  /** A bare number of hours, or an interval, is the offset east of Greenwich. */
  static String timeZone(String value) {
    Matcher interval = INTERVAL.matcher(value);
    if (value.matches("[+-]?\\d{1,2}(\\.\\d*)?")) {
      return posixZone((long) (Double.parseDouble(value) * 3600));
    } else if (interval.matches()) {
      Interval offset =
          (Interval) Types.INTERVAL.parse(interval.group(1), FixedContext.UNCANCELLED);
      if (offset.months() != 0 || offset.days() != 0) {
        throw new IllegalArgumentException("Write an interval without months and days.");
      }
      return posixZone(offset.micros() / Times.SECOND);
    }
    ZoneId zone = Zones.named(value);
    return Ascii.equalsIgnoreCase(zone.getId(), value) ? zone.getId() : value;
  }

  /**
   * Writes an offset as a POSIX time zone, such as {@code <+02>-02}. POSIX counts offsets to the
   * west, so the sign is inverted.
   */
  private static String posixZone(long secondsEast) {
    String east = Zones.offset(secondsEast).getId().replace("Z", "+00").replaceFirst(":00$", "");
    return "<" + east + ">" + (east.startsWith("+") ? "-" : "+") + east.substring(1);
  }

  static String searchPath(String value) {
    var _ = names(value);
    return value;
  }

  /** Splits a list of names, and folds those without quotes. */
  static List<String> names(String list) {
    List<String> names = new ArrayList<>();
    Matcher name = LISTED_NAME.matcher(list);
    int end = 0;
    while (name.find()) {
      names.add(
          name.group(1) != null
              ? name.group(1).replace("\"\"", "\"")
              : Ascii.toLowerCase(name.group(2)));
      end = name.end();
    }
    if (!list.substring(end).isBlank()) {
      throw new IllegalArgumentException("Write names with commas between them.");
    }
    return names;
  }

  /** Prints a duration in the largest unit that divides it: {@code 120000} becomes {@code 2min}. */
  static String timeout(String value) {
    long millis = duration(value).toMillis();
    return UNIT_MILLIS.stream()
        .filter(unit -> millis > 0 && millis % unit.getValue() == 0)
        .map(unit -> millis / unit.getValue() + unit.getKey())
        .findFirst()
        .orElse("0");
  }

  static String staleness(String value) {
    var _ = ReadLevel.within(duration(value));
    return timeout(value);
  }

  static Duration duration(String value) {
    Matcher form = DURATION.matcher(value);
    if (form.matches()) {
      String written = form.group(2).isEmpty() ? "ms" : form.group(2);
      for (Map.Entry<String, Long> unit : UNIT_MILLIS) {
        double millis = Math.rint(Double.parseDouble(form.group(1)) * unit.getValue());
        if (unit.getKey().equals(written) && millis <= Integer.MAX_VALUE) {
          return Duration.ofMillis((long) millis);
        }
      }
    }
    throw new IllegalArgumentException("Write up to 24 days, as a number with ms, s, min, h or d.");
  }

  static String workMemory(String value) {
    long kilobytes = workBytes(value) >> 10;
    return kilobytes % 1_024 == 0 ? kilobytes / 1_024 + "MB" : kilobytes + "kB";
  }

  /**
   * Parses a value of {@code work_mem}, whose default unit is kB. A value above a statement's
   * maximum counts as that maximum.
   */
  static long workBytes(String value) {
    Matcher form = SIZE.matcher(value);
    long bytes =
        form.matches()
            ? Long.parseLong(form.group(1))
                << (form.group(2).equals("MB") ? 20 : form.group(2).equals("GB") ? 30 : 10)
            : 0;
    if (bytes < 1) {
      throw new IllegalArgumentException("Write 1kB to 32MB.");
    }
    return Math.min(bytes, Memory.BYTES_MAX);
  }
}
