package dev.isochrone.sql.budget;

import com.google.common.math.LongMath;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a role or a database can be limited in, at each node: connections, statements that run at
 * once, memory, and the size of temporary files. Each limit is a stored setting.
 */
public enum Limit {
  CONNECTIONS("isochrone.connection_limit"),
  STATEMENTS("isochrone.statement_limit"),
  MEMORY("isochrone.memory_limit"),
  FILES("isochrone.temp_file_limit");

  private static final String NONE = "-1";

  private static final List<String> UNITS = List.of("kB", "MB", "GB", "TB");
  private static final Pattern VALUE = Pattern.compile("([0-9]{1,9}) ?(kB|MB|GB|TB)?");

  private final String setting;

  Limit(String setting) {
    this.setting = setting;
  }

  public static Optional<Limit> named(String setting) {
    return Stream.of(values()).filter(limit -> limit.setting.equals(setting)).findAny();
  }

  public String setting() {
    return setting;
  }

  /** Its value among the settings of a role or database; {@code Long.MAX_VALUE} without one. */
  public long in(Map<String, String> settings) {
    return settings.containsKey(setting) ? parse(settings.get(setting)) : Long.MAX_VALUE;
  }

  /** The limits that differ between two versions of settings. */
  public static List<Limit> changed(Map<String, String> before, Map<String, String> after) {
    return Stream.of(values()).filter(limit -> limit.in(before) != limit.in(after)).toList();
  }

  /** These settings with another value of the limit. */
  public Map<String, String> set(Map<String, String> settings, String text) {
    Map<String, String> next = new LinkedHashMap<>(settings);
    if (text.equals(NONE)) {
      next.remove(setting);
    } else {
      long unusedCheck = parse(text);
      next.put(setting, text);
    }
    return next;
  }

  /** As in PostgreSQL, a size without a unit is in kilobytes. */
  private long parse(String text) {
    Matcher value = VALUE.matcher(text);
    boolean isSize = this == MEMORY || this == FILES;
    if (!value.matches() || (!isSize && value.group(2) != null)) {
      throw SqlState.INVALID_PARAMETER_VALUE
          .error("invalid value for parameter \"%s\": \"%s\"", setting, text)
          .withHint(
              "Use %s, or -1 for no limit."
                  .formatted(isSize ? "a size such as '64MB'" : "a number"));
    }
    int power = isSize ? 1 + UNITS.indexOf(Objects.requireNonNullElse(value.group(2), "kB")) : 0;
    return LongMath.saturatedMultiply(Long.parseLong(value.group(1)), 1L << (10 * power));
  }

  SqlException exceededBy(String holder) {
    SqlException error =
        switch (this) {
          case CONNECTIONS ->
              SqlState.TOO_MANY_CONNECTIONS.error("too many connections for %s", holder);
          case STATEMENTS ->
              SqlState.CONFIGURATION_LIMIT_EXCEEDED.error(
                  "too many statements of %s are running", holder);
          case MEMORY ->
              SqlState.OUT_OF_MEMORY.error("the sessions of %s have used up their memory", holder);
          case FILES ->
              SqlState.CONFIGURATION_LIMIT_EXCEEDED.error(
                  "the temporary files of %s are too large", holder);
        };
    return error.withHint("Try again later, or ask an administrator to raise " + setting + ".");
  }
}
