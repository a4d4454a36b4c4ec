package dev.isochrone.sql.type;

import com.google.common.base.Ascii;
import dev.isochrone.sql.error.SqlState;
import java.util.Arrays;

/** The fields that a type such as {@code interval day to minute} keeps, with PostgreSQL's masks. */
enum IntervalFields {
  ALL(0x7FFF, IntervalUnit.SECOND),
  YEAR(0x4, IntervalUnit.YEAR),
  MONTH(0x2, IntervalUnit.MONTH),
  DAY(0x8, IntervalUnit.DAY),
  HOUR(0x400, IntervalUnit.HOUR),
  MINUTE(0x800, IntervalUnit.MINUTE),
  SECOND(0x1000, IntervalUnit.SECOND),
  YEAR_TO_MONTH(0x6, IntervalUnit.MONTH),
  DAY_TO_HOUR(0x408, IntervalUnit.HOUR),
  DAY_TO_MINUTE(0xC08, IntervalUnit.MINUTE),
  DAY_TO_SECOND(0x1C08, IntervalUnit.SECOND),
  HOUR_TO_MINUTE(0xC00, IntervalUnit.MINUTE),
  HOUR_TO_SECOND(0x1C00, IntervalUnit.SECOND),
  MINUTE_TO_SECOND(0x1800, IntervalUnit.SECOND);

  final int mask;

  /** The smallest unit that the type names, such as the minute in {@code day to minute}. */
  final IntervalUnit last;

  IntervalFields(int mask, IntervalUnit last) {
    this.mask = mask;
    this.last = last;
  }

  static IntervalFields withMask(int mask) {
    return Arrays.stream(values())
        .filter(fields -> fields.mask == mask)
        .findFirst()
        .orElseThrow(
            () -> SqlState.INVALID_PARAMETER_VALUE.error("invalid INTERVAL type modifier"));
  }

  /** Drops what is smaller than the last field, unless that is the second. */
  Interval truncate(Interval value) {
    return last == IntervalUnit.SECOND ? value : last.truncate(value);
  }

  /** The words after {@code interval}, with a space before them. */
  String suffix() {
    return this == ALL ? "" : " " + Ascii.toLowerCase(name()).replace('_', ' ');
  }
}
