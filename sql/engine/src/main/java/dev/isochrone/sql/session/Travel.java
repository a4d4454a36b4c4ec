package dev.isochrone.sql.session;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.sql.bind.PlannedQuery;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.CallSite;
import dev.isochrone.sql.plan.Command;
import java.time.Duration;
import java.util.Optional;

/**
 * Says whether a plan should <b>travel</b>: be forwarded to the node that leads its region's
 * partitions, so that its lookups need no further calls. All sessions that use the plan share this
 * object. Thread-safe.
 */
final class Travel {
  static final Travel NEVER = new Travel(/* isSuitable= */ false);

  private static final Duration PAUSE = Duration.ofSeconds(10);

  private final boolean isSuitable;
  private volatile Optional<TimeLimit> pause = Optional.empty();

  private Travel(boolean isSuitable) {
    this.isSuitable = isSuitable;
  }

  /**
   * Decides for a command. A query travels if it looks up rows with several requests, and has no
   * side effects. Scans stay, because they send fragments of their plan to the partitions instead.
   * Writes stay, because only their own node can learn the outcome of a commit whose leader has
   * died.
   */
  static Travel of(Command command) {
    return new Travel(
        command instanceof PlannedQuery query
            && !query.isWrite()
            && !query.isOneRead()
            && query.callEffect() == CallSite.Effect.NONE
            && !query.scans().all().isEmpty()
            && query.scans().all().stream().allMatch(Travel::isLookup)
            && !query.node().isVolatile());
  }

  /**
   * Whether a scan of a transactional table goes by an index, or may decide to when it runs (it has
   * {@code trials}).
   */
  private static boolean isLookup(TableScan scan) {
    return scan.table().spec().attributes().isTransactional()
        && (!scan.isWhole() || !scan.trials().isEmpty());
  }

  boolean isWorthTrying() {
    return isSuitable && pause.stream().allMatch(TimeLimit::isExpired);
  }

  /**
   * Keeps the plan at its gateway for a while. The leader has not answered it, for example because
   * it needs its session, other regions or more time.
   */
  void onHandedBack(Ticker ticker) {
    pause = Optional.of(TimeLimit.in(PAUSE, ticker));
  }
}
