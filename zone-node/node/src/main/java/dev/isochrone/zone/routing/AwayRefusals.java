package dev.isochrone.zone.routing;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.TableSpec;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The refusals for regions that can't be reached, and how long they are worth repeating. */
public final class AwayRefusals {
  /**
   * How long a request is repeated although its region is away. The region may just have returned,
   * and the next probe would show that.
   */
  private static final Duration REPEATS_MAX = Duration.ofMillis(600);

  private static final String AWAY =
      " is away: none of its nodes has answered for ten seconds or more; see 'isochrone status'";

  private AwayRefusals() {}

  public static Refusal of(Region away) {
    return Refusal.later(
        RefusalCode.HOME_UNREACHABLE, "region " + away + AWAY, Duration.ofMillis(100));
  }

  public static boolean isAway(Refusal refusal) {
    return refusal.code() == RefusalCode.HOME_UNREACHABLE && refusal.message().endsWith(AWAY);
  }

  /**
   * Wraps a test for repeating a request that begins now. The result also gives up after a short
   * time if the refusal says that the region is away.
   */
  public static Predicate<Refusal> impatient(Predicate<Refusal> isWorthRepeating, Ticker ticker) {
    TimeLimit limit = TimeLimit.in(REPEATS_MAX, ticker);
    return refusal -> isWorthRepeating.test(refusal) && !(isAway(refusal) && limit.isExpired());
  }

  /** Adds the table to a refusal with {@code HOME_UNREACHABLE}. Other outcomes stay as they are. */
  public static <T> Outcome<T> naming(TableSpec table, Outcome<T> outcome) {
    return naming(() -> "can't reach rows of " + table.label(), outcome);
  }

  /** The same with any words about what the request needed. */
  public static <T> Outcome<T> naming(Supplier<String> need, Outcome<T> outcome) {
    if (outcome instanceof Outcome.Refused<T> refused
        && refused.refusal().code() == RefusalCode.HOME_UNREACHABLE) {
      return Outcome.refused(naming(need.get(), refused.refusal()));
    }
    return outcome;
  }

  public static Refusal naming(String need, Refusal cause) {
    return Refusal.later(cause.code(), need + ": " + cause.message(), cause.retryAfter());
  }
}
