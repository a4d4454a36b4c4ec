package dev.isochrone.sql.type;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds time zones by their names, in any case. */
public final class Zones {
  private static final ImmutableMap<String, String> NAMES =
      Maps.uniqueIndex(ZoneId.getAvailableZoneIds(), Ascii::toLowerCase);

  /** The common abbreviations with their minutes east of Greenwich. */
  private static final Map<String, String> ABBREVIATIONS =
      Splitter.on(Input.SPACE)
          .omitEmptyStrings()
          .withKeyValueSeparator('=')
          .split(
              """
              z=0 zulu=0 ut=0 utc=0 uct=0 gmt=0 wet=0 bst=60 cet=60 cest=120 met=60 mest=120 mez=60
              mesz=120 eet=120 eest=180 wat=60 sast=120 eat=180 ist=120 idt=180 pkt=300 ict=420 hkt=480
              jst=540 kst=540 awst=480 acst=570 acdt=630 aest=600 aedt=660 nzst=720 nzdt=780 brt=-180
              nst=-210 ndt=-150 ast=-240 adt=-180 est=-300 edt=-240 cst=-360 cdt=-300 mst=-420 mdt=-360
              pst=-480 pdt=-420 akst=-540 akdt=-480 hst=-600
              """);

  /** A fixed offset in the notation of POSIX, which counts hours to the west. */
  private static final Pattern POSIX =
      Pattern.compile("(?:[a-z]*|<[^>]*>)([+-]?)(\\d{1,2})(?::([0-5]?\\d)(?::([0-5]?\\d))?)?");

  private static final Pattern ISO =
      Pattern.compile("([+-])(\\d{1,9})(?::(\\d{1,9})(?::(\\d{1,9}))?)?");

  private Zones() {}

  /** The zone for the setting {@code TimeZone}. Here {@code CET} has daylight saving time. */
  public static ZoneId named(String name) {
    String lower = Ascii.toLowerCase(name);
    return find(lower).or(() -> abbreviation(lower)).orElseThrow(() -> unknown(name));
  }

  /** The zone of {@code AT TIME ZONE}. Here {@code CET} is a fixed offset. */
  public static ZoneId abbreviatedOrNamed(String name) {
    return abbreviation(Ascii.toLowerCase(name)).orElseGet(() -> named(name));
  }

  /** The zone of a timestamp's text. Here {@code +02} is east of Greenwich, as in ISO 8601. */
  public static ZoneId inValue(String zone) {
    Matcher iso = ISO.matcher(zone);
    if (!iso.matches()) {
      return abbreviatedOrNamed(zone);
    }
    int sign = iso.group(1).equals("-") ? -1 : 1;
    long first = number(iso, 2);
    return iso.group(3) == null && iso.group(2).length() > 2
        ? displacement(sign, first / 100, first % 100, 0)
        : displacement(sign, first, number(iso, 3), number(iso, 4));
  }

  /** Checks the parts of an offset in a value. */
  public static ZoneId displacement(int sign, long hours, long minutes, long seconds) {
    if (hours < 0 || hours > 15 || minutes < 0 || minutes > 59 || seconds > 59) {
      throw SqlState.INVALID_TIME_ZONE_DISPLACEMENT_VALUE.error(
          "time zone displacement out of range");
    }
    return offset(sign * (3600 * hours + 60 * minutes + seconds));
  }

  private static long number(Matcher matcher, int group) {
    return Long.parseLong(Objects.requireNonNullElse(matcher.group(group), "0"));
  }

  static Optional<ZoneId> abbreviation(String lower) {
    return Optional.ofNullable(ABBREVIATIONS.get(lower))
        .map(minutes -> offset(60 * Long.parseLong(minutes)));
  }

  /** The zone's abbreviation at that time, if reading it gives the same offset. */
  static Optional<String> abbreviationAt(ZonedDateTime time) {
    String name = DateTimeFormatter.ofPattern("zzz", Locale.US).format(time);
    return abbreviation(Ascii.toLowerCase(name))
        .filter(offset -> offset.equals(time.getOffset()) && !name.equals("Z"))
        .map(any -> name);
  }

  static Optional<ZoneId> find(String lower) {
    Matcher posix = POSIX.matcher(lower);
    if (NAMES.containsKey(lower) || !posix.matches()) {
      return Optional.ofNullable(NAMES.get(lower)).map(ZoneId::of);
    }
    long seconds = 3600 * number(posix, 2) + 60 * number(posix, 3) + number(posix, 4);
    return Optional.of(offset(posix.group(1).equals("-") ? seconds : -seconds));
  }

  /** The zone that is some seconds east of Greenwich. */
  public static ZoneId offset(long seconds) {
    if (Math.abs(seconds) > ZoneOffset.MAX.getTotalSeconds()) {
      throw SqlException.notSupported("time zones that are more than 18 hours from UTC");
    }
    return ZoneOffset.ofTotalSeconds((int) seconds);
  }

  static SqlException unknown(String name) {
    return SqlState.INVALID_PARAMETER_VALUE.error("time zone \"%s\" not recognized", name);
  }
}
