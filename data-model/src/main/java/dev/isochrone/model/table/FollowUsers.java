package dev.isochrone.model.table;

import java.time.Duration;

/**
 * Whether and when the rows of a table move to the region that writes them. Start from {@link
 * #OFF}, which has the default thresholds.
 *
 * @param unit which rows move together
 * @param period for how long one other region must have the majority; 2 s to 24 h
 * @param majorityPercent the share of the writes that is a majority; 60 to 100
 * @param writesMin the number of writes that this region must make in a period
 * @param coolDown for how long rows stay after any move; at most a week
 * @param movesPerHourMax limits the moves of the table, by spacing them evenly; 1 to 3,600
 */
public record FollowUsers(
    Mode mode,
    Unit unit,
    Duration period,
    int majorityPercent,
    int writesMin,
    Duration coolDown,
    int movesPerHourMax) {
  public static final Duration COOL_DOWN_MAX = Duration.ofDays(7);

  public static final FollowUsers OFF =
      new FollowUsers(
          Mode.OFF,
          Unit.HOME_VALUE,
          Duration.ofMinutes(10),
          /* majorityPercent= */ 80,
          /* writesMin= */ 100,
          Duration.ofHours(1),
          /* movesPerHourMax= */ 60);

  /** What happens to rows that another region writes. */
  public enum Mode {
    OFF(1),
    /** The controllers say what they would move, and move nothing. */
    DRY_RUN(2),
    ON(3);

    private final int number;

    Mode(int number) {
      this.number = number;
    }

    /** The number in stored bytes and messages. */
    public int number() {
      return number;
    }
  }

  /** The rows that move together. */
  public enum Unit {
    /**
     * All rows with the same value in the column that decides their home, such as all rows of
     * {@code DE}. If no single column decides it, the rows of one partition key.
     */
    HOME_VALUE(1),
    PARTITION_KEY(2);

    private final int number;

    Unit(int number) {
      this.number = number;
    }

    /** The number in stored bytes and messages. */
    public int number() {
      return number;
    }
  }

  public FollowUsers {
    require(
        isBetween(period, Duration.ofSeconds(2), Duration.ofDays(1)),
        "the period must be 2s to 24h");
    require(majorityPercent >= 60 && majorityPercent <= 100, "the majority must be 60 to 100");
    require(writesMin >= 1, "the writes must be at least 1");
    require(isBetween(coolDown, Duration.ZERO, COOL_DOWN_MAX), "the cool-down must be 0s to 168h");
    require(
        movesPerHourMax >= 1 && movesPerHourMax <= 3_600, "the moves per hour must be 1 to 3600");
    period = Duration.ofMillis(period.toMillis());
    coolDown = Duration.ofMillis(coolDown.toMillis());
  }

  /** Whether nodes count who writes the rows. */
  public boolean isObserved() {
    return mode != Mode.OFF;
  }

  public FollowUsers with(Mode other) {
    return new FollowUsers(
        other, unit, period, majorityPercent, writesMin, coolDown, movesPerHourMax);
  }

  public FollowUsers with(Unit other) {
    return new FollowUsers(
        mode, other, period, majorityPercent, writesMin, coolDown, movesPerHourMax);
  }

  public FollowUsers withPeriod(Duration other) {
    return new FollowUsers(
        mode, unit, other, majorityPercent, writesMin, coolDown, movesPerHourMax);
  }

  public FollowUsers withMajorityPercent(int other) {
    return new FollowUsers(mode, unit, period, other, writesMin, coolDown, movesPerHourMax);
  }

  public FollowUsers withWritesMin(int other) {
    return new FollowUsers(mode, unit, period, majorityPercent, other, coolDown, movesPerHourMax);
  }

  public FollowUsers withCoolDown(Duration other) {
    return new FollowUsers(mode, unit, period, majorityPercent, writesMin, other, movesPerHourMax);
  }

  public FollowUsers withMovesPerHourMax(int other) {
    return new FollowUsers(mode, unit, period, majorityPercent, writesMin, coolDown, other);
  }

  private static boolean isBetween(Duration duration, Duration min, Duration max) {
    return duration.compareTo(min) >= 0 && duration.compareTo(max) <= 0;
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException("follow-users: " + message);
    }
  }
}
