package dev.isochrone.sql.type;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/** The units of intervals, from the smallest, with all their spellings. */
public enum IntervalUnit {
  MICROSECOND(0, 0, 1, "us usec usecs usecond useconds microsecon"),
  MILLISECOND(0, 0, 1000, "ms msec msecs msecond mseconds millisecon"),
  SECOND(0, 0, Times.SECOND, "s sec secs seconds"),
  MINUTE(0, 0, Times.MINUTE, "m min mins minutes"),
  HOUR(0, 0, Times.HOUR, "h hr hrs hours"),
  DAY(0, 1, 0, "d days"),
  WEEK(0, 7, 0, "w weeks"),
  MONTH(1, 0, 0, "mon mons months"),
  QUARTER(3, 0, 0, "qtr"),
  YEAR(12, 0, 0, "y yr yrs years"),
  DECADE(120, 0, 0, "dec decs decades"),
  CENTURY(1200, 0, 0, "c cent centuries"),
  MILLENNIUM(12_000, 0, 0, "mil mils millennia");

  private static final ImmutableMap<String, IntervalUnit> BY_WORD =
      Arrays.stream(values())
          .flatMap(unit -> unit.words.stream().map(word -> Map.entry(word, unit)))
          .collect(ImmutableMap.toImmutableMap(Map.Entry::getKey, Map.Entry::getValue));

  private final int months;
  private final int days;
  private final long micros;
  private final ImmutableSet<String> words;

  IntervalUnit(int months, int days, long micros, String words) {
    this.months = months;
    this.days = days;
    this.micros = micros;
    this.words =
        ImmutableSet.copyOf(Splitter.on(' ').split(Ascii.toLowerCase(name()) + " " + words));
  }

  /** Finds the unit for a word in lower case. Only its first ten letters count. */
  public static Optional<IntervalUnit> named(String word) {
    return Optional.ofNullable(BY_WORD.get(Ascii.truncate(word, 10, "")));
  }

  /** One of this unit. Exactly one part of it is not zero. */
  public Interval length() {
    return new Interval(months, days, micros);
  }

  /** Drops what is smaller than this unit. Weeks count as days. */
  public Interval truncate(Interval value) {
    if (months != 0) {
      return new Interval(value.months() / months * months, 0, 0);
    }
    return new Interval(
        value.months(), value.days(), micros == 0 ? 0 : value.micros() / micros * micros);
  }
}
