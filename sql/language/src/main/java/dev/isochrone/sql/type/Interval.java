package dev.isochrone.sql.type;

/** A span of time. Months and days stay apart, because their lengths vary. */
public record Interval(int months, int days, long micros) {
  public static final Interval ZERO = new Interval(0, 0, 0);
}
