package dev.isochrone.chaos.workload;

import com.google.common.collect.Lists;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.isochrone.chaos.check.Figures;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Checks a continuously refreshed materialized view of the bank's totals by region. During the
 * drill, the view must equal its query as of the view's moment. After the drill, it must catch up
 * with the table.
 */
final class BankView {
  private static final String QUERY =
      "SELECT region, count(*), sum(balance) FROM bank %s GROUP BY region";
  static final String CREATE =
      "CREATE MATERIALIZED VIEW totals WITH (refresh = 'continuous') AS " + QUERY.formatted("");
  static final String DROP = "DROP MATERIALIZED VIEW IF EXISTS totals";

  private static final Duration CATCH_UP_MAX = Duration.ofSeconds(90);
  private static final Duration INTERVAL = Duration.ofSeconds(3);

  private final WorkloadContext context;
  private final AtomicLong comparisons = new AtomicLong();
  private final AtomicReference<Optional<String>> difference =
      new AtomicReference<>(Optional.empty());

  BankView(WorkloadContext context) {
    this.context = context;
  }

  WorkerPool.Worker worker(Region region) {
    SqlSession sql = context.newSession(region);
    return new WorkerPool.Worker(INTERVAL, () -> compare(sql));
  }

  private void compare(SqlSession sql) throws RefusedException {
    sql.begin(SqlSession.Mode.AUTOCOMMIT);
    List<List<String>> rows = sql.execute("SELECT *, view_moment('totals') FROM totals ORDER BY 1");
    if (rows.isEmpty()) {
      return; // A failover has lost the first refresh.
    }
    String moment = rows.get(0).get(3);
    List<List<String>> expected =
        sql.execute(QUERY.formatted("AS OF SYSTEM TIME '" + moment + "'") + " ORDER BY 1");
    comparisons.incrementAndGet();
    if (!Lists.transform(rows, row -> row.subList(0, 3)).equals(expected)) {
      difference.set(Optional.of("the view has " + rows + ", but its query gave " + expected));
    }
  }

  CheckResult check() {
    SqlSession sql = context.newSession(context.remainingRegions().get(0));
    TimeLimit deadline = TimeLimit.in(CATCH_UP_MAX, Ticker.system());
    Optional<String> behind = findLag(sql);
    while (behind.isPresent() && !deadline.isExpired()) {
      Uninterruptibles.sleepUninterruptibly(INTERVAL);
      behind = findLag(sql);
    }
    Optional<String> problem = Objects.requireNonNull(difference.get());
    return context.checkResult(
        "the view equals its query",
        Verdict.of(
            Violation.VALUES_DIFFER,
            context.name(),
            problem.isPresent() ? problem : behind,
            Figures.NONE.with("comparisons", comparisons.get())));
  }

  private static Optional<String> findLag(SqlSession sql) {
    try {
      sql.begin(SqlSession.Mode.AUTOCOMMIT);
      List<List<String>> missing = sql.execute(QUERY.formatted("") + " EXCEPT TABLE totals");
      return Optional.of("the view lacks " + missing).filter(any -> !missing.isEmpty());
    } catch (RefusedException e) {
      return Optional.of(e.refusal().message());
    }
  }
}
