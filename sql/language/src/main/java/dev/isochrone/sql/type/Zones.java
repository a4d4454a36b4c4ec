package dev.isochrone.sql.type;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.time.ZoneId;
import java.time.ZoneOffset;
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

  private Zones() {}

  /** The zone for the setting {@code TimeZone}. Here {@code CET} has daylight saving time. */
  public static ZoneId named(String name) {
    String lower = Ascii.toLowerCase(name);
    return find(lower).or(() -> abbreviation(lower)).orElseThrow(() -> unknown(name));
  }

  /** The zone in a value or in {@code AT TIME ZONE}. Here {@code CET} is a fixed offset. */
  public static ZoneId abbreviatedOrNamed(String name) {
    return abbreviation(Ascii.toLowerCase(name)).orElseGet(() -> named(name));
  }

  static Optional<ZoneId> abbreviation(String lower) {
    return Optional.ofNullable(ABBREVIATIONS.get(lower))
        .map(minutes -> offset(60 * Long.parseLong(minutes)));
  }

  static Optional<ZoneId> find(String lower) {
    Matcher posix = POSIX.matcher(lower);
    if (NAMES.containsKey(lower) || !posix.matches()) {
      return Optional.ofNullable(NAMES.get(lower)).map(ZoneId::of);
    }
    long seconds = 0;
    for (int group = 2; group <= 4; group++) {
      seconds = 60 * seconds + Long.parseLong(Objects.requireNonNullElse(posix.group(group), "0"));
    }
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
