package dev.isochrone.sql.catalog;

import dev.isochrone.sql.type.Interval;
import java.time.Instant;
import java.time.ZoneId;
import java.time.zone.ZoneRules;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** The rows of {@code pg_settings} and {@code pg_timezone_names}. */
final class SettingRows {
  private SettingRows() {}

  static void settings(Visible visible, Rows rows) {
    visible
        .context()
        .settings()
        .forEach((name, value) ->
            rows.add().set("name", name).set("setting", value).set("vartype", typeOf(value)));
  }

  /** Monitoring programs parse a value by this type, so a value with a unit is a string. */
  private static String typeOf(String value) {
    if (value.equals("on") || value.equals("off")) {
      return "bool";
    }
    return value.matches("-?\\d+") ? "integer" : value.matches("\\d+\\.\\d+") ? "real" : "string";
  }

  static void timeZones(Visible visible, Rows rows) {
    Instant now = visible.context().transactionStart();
    for (String name : new TreeSet<>(ZoneId.getAvailableZoneIds())) {
      ZoneRules rules = ZoneId.of(name).getRules();
      long micros = TimeUnit.SECONDS.toMicros(rules.getOffset(now).getTotalSeconds());
      rows.add()
          .set("name", name)
          .set("utc_offset", new Interval(0, 0, micros))
          .set("is_dst", rules.isDaylightSavings(now));
    }
  }
}
