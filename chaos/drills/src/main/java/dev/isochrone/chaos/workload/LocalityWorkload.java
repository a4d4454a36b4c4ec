package dev.isochrone.chaos.workload;

import dev.isochrone.chaos.check.Findings;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.result.FaultSpan;
import dev.isochrone.chaos.workload.SqlSession.Mode;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import java.time.Duration;
import java.util.List;

/**
 * Tests that a region serves its own tenants of the {@link Shop} without other regions. One client
 * in region B repeats all local requests, which are those with a limit of 0 round trips between
 * regions. Each pass is one operation of the history. No local request may fail or ask another
 * region, whatever happens outside B. Afterwards the check counts the round trips of the remote
 * requests, too.
 *
 * <p>A node counts round trips by user, so no other client of SQL may run in B meanwhile.
 */
final class LocalityWorkload implements WorkloadDefinition {
  private static final Duration INTERVAL = Duration.ofMillis(500);

  /**
   * How often the final check measures each request. It judges the least count, because a node
   * repeats calls that went to a former leader.
   */
  private static final int MEASUREMENTS = 3;

  /** The tenants 1 and 2 live in B, and 3 in A. */
  private static final List<Request> REQUESTS =
      List.of(
          new Request("connect", 0, LocalityWorkload::connect),
          Request.of("login", 0, "SELECT * FROM users WHERE email = '1@example.org' LIMIT 1"),
          Request.of("get", 0, "SELECT * FROM projects WHERE id = 1"),
          new Request("newest_orders", 0, LocalityWorkload::listOrders),
          Request.of("insert", 0, "INSERT INTO projects (tenant_id) VALUES (1) RETURNING id"),
          Request.of("product", 0, "SELECT * FROM products WHERE id = 1"),
          new Request("order", 0, LocalityWorkload::order),
          Request.of("update", 0, "UPDATE projects SET name = now() WHERE id = 1 RETURNING id"),
          Request.of("counter", 0, "UPDATE counters SET n = n + 1 WHERE id = 1 RETURNING n"),
          new Request("delete", 0, LocalityWorkload::deleteOrder),
          Request.of("nextval", 0, "SELECT max(nextval('invoices')) FROM generate_series(1, 1000)"),
          new Request("sign_up", 3, LocalityWorkload::signUp),
          Request.of("remote_get", 1, "SELECT * FROM projects WHERE id = 3"),
          Request.of(
              "remote_update", 1, "UPDATE projects SET name = 'other' WHERE id = 3 RETURNING id"),
          new Request("transfer", 3, LocalityWorkload::transfer),
          Request.of("count", 2, "SELECT count(*) FROM counters"));

  private final WorkloadContext context;
  private final Region here;
  private final SqlSession sql;

  /**
   * The failures of local requests. Only the worker adds to them, and the check runs after its end.
   */
  private final Findings failures = new Findings();

  private interface Statements {
    void send(SqlSession sql) throws RefusedException;
  }

  private record Request(String name, int roundTripsMax, Statements statements) {
    /** A single statement that returns one row. */
    static Request of(String name, int roundTripsMax, String statement) {
      return new Request(name, roundTripsMax, sql -> sql.number(statement));
    }

    void check(long roundTrips, Findings findings) {
      if (roundTrips > roundTripsMax) {
        findings.add(
            Violation.OPERATION_TOO_LONG,
            name,
            "took %s round trips between regions instead of %s"
                .formatted(roundTrips, roundTripsMax));
      }
    }
  }

  LocalityWorkload(WorkloadContext context) {
    this.context = context;
    this.here = context.regions().get(1 % context.regions().size());
    this.sql = context.newSession(here);
  }

  @Override
  public TableSpec table() {
    return context.transactionalSpec();
  }

  @Override
  public List<String> statements() {
    return Shop.statements(List.of(here, here, context.regions().get(0)), /* orders= */ 20);
  }

  @Override
  public List<WorkerPool.Worker> workers() {
    WorkerContext worker = context.newWorker(here);
    return List.of(
        new WorkerPool.Worker(
            INTERVAL,
            () ->
                worker.commit(
                    "requests", new Action.Write(worker.newValue()), this::sendLocalRequests)));
  }

  private void sendLocalRequests() throws RefusedException {
    for (Request request : REQUESTS) {
      try {
        if (request.roundTripsMax() == 0) {
          request.check(countRoundTrips(request), failures);
        }
      } catch (RefusedException e) {
        failures.add(Violation.UNAVAILABLE, request.name(), e.refusal().message());
        throw e;
      }
    }
  }

  private long countRoundTrips(Request request) throws RefusedException {
    long before = roundTripsSoFar();
    request.statements().send(sql);
    return roundTripsSoFar() - before;
  }

  private long roundTripsSoFar() throws RefusedException {
    sql.begin(Mode.AUTOCOMMIT);
    return sql.number("SELECT coalesce(sum(round_trips), 0) FROM pg_stat_statements");
  }

  @Override
  public List<CheckResult> check(History history) throws RefusedException {
    return List.of(
        context.checkResult("local requests need no other region", checkLocalRequests(history)),
        context.checkResult("round trips are within their limits", checkRoundTrips()));
  }

  private Verdict checkLocalRequests(History history) {
    List<Operation> answered = history.filter(Operation::isAnswered).operations();
    for (FaultSpan fault : FaultSpan.of(history.faults(), Long.MAX_VALUE)) {
      if (answered.stream().noneMatch(operation -> isDuring(fault, operation))) {
        return failures.failedOrInconclusive(
            "not all requests were sent during '" + fault.name() + "'");
      }
    }
    return failures.verdict(answered.size(), "requests");
  }

  private static boolean isDuring(FaultSpan fault, Operation operation) {
    return operation.invokedNanos() > fault.fromNanos()
        && operation.endedNanos().orElseThrow() < fault.toNanos();
  }

  private Verdict checkRoundTrips() throws RefusedException {
    Findings findings = new Findings();
    for (Request request : REQUESTS) {
      long least = Long.MAX_VALUE;
      for (int i = 0; i < MEASUREMENTS; i++) {
        least = Math.min(least, countRoundTrips(request));
      }
      findings.setFigure(request.name(), least);
      request.check(least, findings);
    }
    return findings.verdict();
  }

  private static void connect(SqlSession sql) throws RefusedException {
    sql.close();
    sql.begin(Mode.AUTOCOMMIT);
  }

  private static void listOrders(SqlSession sql) throws RefusedException {
    sql.numbers(
        20, "SELECT * FROM orders WHERE tenant_id = ? ORDER BY created_at DESC LIMIT 20", 1);
  }

  private static void order(SqlSession sql) throws RefusedException {
    sql.begin(Mode.READ_COMMITTED);
    Shop.insertLines(sql, sql.number("INSERT INTO orders (tenant_id) VALUES (?) RETURNING id", 1));
    sql.commit();
  }

  private static void deleteOrder(SqlSession sql) throws RefusedException {
    long oldest = sql.number("SELECT min(id) FROM orders WHERE tenant_id = 1");
    sql.number("DELETE FROM orders WHERE id = ? RETURNING id", oldest);
  }

  private static void signUp(SqlSession sql) throws RefusedException {
    sql.begin(Mode.READ_COMMITTED);
    long tenant = sql.number("INSERT INTO tenants (name) VALUES ('new') RETURNING id");
    sql.execute(
        "INSERT INTO users (tenant_id, email) VALUES (?, ?)", tenant, tenant + "@example.org");
    sql.commit();
  }

  private static void transfer(SqlSession sql) throws RefusedException {
    sql.begin(Mode.READ_COMMITTED);
    sql.number("UPDATE tenants SET balance = balance - 1 WHERE id = 2 RETURNING id");
    sql.number("UPDATE tenants SET balance = balance + 1 WHERE id = 3 RETURNING id");
    sql.commit();
  }
}
