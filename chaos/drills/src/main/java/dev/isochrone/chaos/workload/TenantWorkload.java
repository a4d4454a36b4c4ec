package dev.isochrone.chaos.workload;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.chaos.check.Findings;
import dev.isochrone.chaos.check.SetChecker;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.workload.SqlSession.Mode;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Moves the tenants of the {@link Shop} between regions. Meanwhile clients in all regions place
 * orders for all tenants, race for unique ids and e-mail addresses, raise a price, and read. The
 * reads check that no row is missing or doubled; for example, a tenant's counter must equal the
 * number of its orders.
 */
final class TenantWorkload implements WorkloadDefinition {
  private static final Duration INTERVAL = Duration.ofMillis(300);
  private static final Duration MOVE_INTERVAL = Duration.ofSeconds(2);

  /** For moves and the final checks, which take longer than other requests. */
  private static final Duration STATEMENT_MAX = Duration.ofSeconds(30);

  private static final int ATTEMPTS_PER_VALUE = 4;
  private static final String ORDERS = "orders";

  /** Queries about one tenant. Each finds the tenant's rows in another way, and must return 0. */
  private static final List<String> DIFFERENCES =
      List.of(
          "SELECT count(*) - 1 FROM tenants WHERE id = ?",
          "SELECT count(*) - 1 FROM tenants WHERE id + 0 = ?",
          "SELECT count(*) - 1 FROM users WHERE email = ? || '@example.org'",
          "SELECT n - (SELECT count(*) FROM orders WHERE tenant_id = c.tenant_id) FROM counters c WHERE id = ?",
          """
          SELECT count(*) - 2 * n FROM counters JOIN orders o USING (tenant_id) JOIN lines ON order_id = o.id
          WHERE tenant_id = ? GROUP BY n\
          """);

  private final WorkloadContext context;
  private final Set<Long> orderIds = ConcurrentHashMap.newKeySet();

  /** The highest price that a write has returned. No read that begins later may see a lower one. */
  private final AtomicLong acknowledgedPrice = new AtomicLong();

  private final AtomicLong attempts = new AtomicLong();
  private final AtomicLong moves = new AtomicLong();
  private final AtomicLong reads = new AtomicLong();

  @GuardedBy("this") private final Findings findings = new Findings();

  TenantWorkload(WorkloadContext context) {
    this.context = context;
  }

  @Override
  public TableSpec table() {
    return context.transactionalSpec();
  }

  @Override
  public List<String> statements() {
    return Shop.statements(context.regions(), /* orders= */ 1);
  }

  @Override
  public List<WorkerPool.Worker> workers() {
    List<WorkerPool.Worker> workers = new ArrayList<>();
    for (Region region : context.regions()) {
      WorkerContext writer = context.newWorker(region);
      WorkerContext reader = context.newWorker(region);
      SqlSession writing = context.newSession(region);
      SqlSession reading = context.newSession(region);
      workers.add(new WorkerPool.Worker(INTERVAL, () -> write(writer, writing)));
      workers.add(
          new WorkerPool.Worker(
              INTERVAL, () -> read(reading, anyTenant(reader), pick(reader, DIFFERENCES))));
    }
    // On a slow machine, a mover for each region would keep all tenants locked.
    WorkerContext mover = context.newWorker(context.regions().get(0));
    List<SqlSession> moving =
        context.regions().stream()
            .map(region -> context.newSession(region, STATEMENT_MAX))
            .toList();
    workers.add(new WorkerPool.Worker(MOVE_INTERVAL, () -> move(mover, pick(mover, moving))));
    return workers;
  }

  private void move(WorkerContext worker, SqlSession sql) throws RefusedException {
    String home = pick(worker, context.regions()).name();
    sql.begin(Mode.AUTOCOMMIT);
    String move = "UPDATE tenants SET sql_home = ? WHERE id = ? AND sql_home <> ? RETURNING id";
    moves.addAndGet(sql.execute(move, home, anyTenant(worker), home).size());
  }

  private void write(WorkerContext worker, SqlSession sql) throws RefusedException {
    int tenant = anyTenant(worker);
    sql.begin(Mode.AUTOCOMMIT);
    switch (worker.pick(8)) {
      case 0 ->
          acknowledgedPrice.accumulateAndGet(
              sql.number("UPDATE products SET price = price + 1 WHERE id = 1 RETURNING price"),
              Math::max);
      case 1 -> sql.number("UPDATE projects SET name = 'other' WHERE id = ? RETURNING id", tenant);
      case 2, 3, 4 -> race(worker, sql, tenant);
      default -> {
        long id = sql.number("SELECT nextval('orders_id_seq')");
        if (!orderIds.add(id)) {
          report(Violation.ELEMENT_TWICE, ORDERS, "the sequence has repeated " + id);
        }
        Mode mode = pick(worker, List.of(Mode.READ_COMMITTED, Mode.SERIALIZABLE));
        worker.commit(
            ORDERS, new Action.Add(Long.toString(id)), () -> order(sql, mode, tenant, id));
      }
    }
  }

  /**
   * Tries to insert or delete a unique value for which all writers compete. After a few attempts
   * they move on to the next value, so damage from a race is not overwritten before the check.
   */
  private void race(WorkerContext worker, SqlSession sql, int tenant) throws RefusedException {
    // The factor spreads the ids, so that their arbiters are in all regions.
    long value = 1_000 * (1 + attempts.getAndIncrement() / ATTEMPTS_PER_VALUE);
    List<String> statements =
        List.of(
            "INSERT INTO users (tenant_id, email) VALUES (?, ?::text)",
            "INSERT INTO users (tenant_id, email) VALUES (?, ?::text) ON CONFLICT (email) DO UPDATE SET tenant_id = excluded.tenant_id",
            "INSERT INTO projects (tenant_id, id) VALUES (?, ?)",
            "INSERT INTO projects (tenant_id, id) VALUES (?, ?) ON CONFLICT DO NOTHING",
            "DELETE FROM projects WHERE tenant_id <> ? AND id = ?");
    sql.execute(pick(worker, statements), tenant, value);
  }

  private void order(SqlSession sql, Mode mode, int tenant, long id) throws RefusedException {
    sql.begin(mode);
    try {
      sql.execute("INSERT INTO orders (id, tenant_id) VALUES (?, ?)", id, tenant);
      Shop.insertLines(sql, id);
    } catch (RefusedException e) {
      if (e.refusal().code() == RefusalCode.CONSTRAINT_VIOLATED) {
        report(Violation.ROW_MISSING, "tenant " + tenant, e.refusal().message());
      }
      throw e;
    }
    sql.number("UPDATE counters SET n = n + 1 WHERE tenant_id = ? RETURNING n", tenant);
    sql.commit();
  }

  private void read(SqlSession sql, int tenant, String query) throws RefusedException {
    sql.begin(Mode.AUTOCOMMIT);
    long acknowledged = acknowledgedPrice.get();
    long price = sql.number("SELECT price FROM products WHERE id = 1");
    if (price < acknowledged) {
      report(Violation.STALE_READ, "products", "the price was " + price + " after " + acknowledged);
    }
    long difference = sql.number(query, tenant);
    if (difference != 0) {
      report(Violation.TOTAL_WRONG, "tenant " + tenant, query + " returned " + difference);
    }
    reads.incrementAndGet();
  }

  @Override
  public synchronized List<CheckResult> check(History history) throws RefusedException {
    CheckResult left = LeftTransactions.check(context);
    Region region = context.remainingRegions().get(0);
    SqlSession sql = context.newSession(region, STATEMENT_MAX);
    for (int tenant = 1; tenant <= tenants(); tenant++) {
      for (String query : DIFFERENCES) {
        read(sql, tenant, query);
      }
    }
    requireUnique(sql, "tenants", "id");
    requireUnique(sql, "users", "email");
    for (String table : List.of("users", "projects", "counters", ORDERS, "lines")) {
      requireUnique(sql, table, "id");
      String orphans = "SELECT sql_home, %s_id FROM %s EXCEPT SELECT sql_home, id FROM %1$ss";
      sql.execute(orphans.formatted(table.equals("lines") ? "order" : "tenant", table))
          .forEach(
              parent -> report(Violation.ORPHAN, table, "the parent " + parent + " is missing"));
    }
    findings.setFigure("moves", moves.get());
    findings.setFigure("reads", reads.get());
    return List.of(
        left,
        context.checkResult(
            "rows are unique, complete and fresh", findings.verdict(moves.get(), "moves")),
        context.checkResult("no order is lost", checkOrders(history, sql, region)));
  }

  /**
   * Reports each value that a unique column has twice. The cast hides the unique constraint from
   * the planner, which could otherwise rely on it.
   */
  private void requireUnique(SqlSession sql, String table, String column) throws RefusedException {
    sql.execute(
            "SELECT %s::varchar(99) FROM %s GROUP BY 1 HAVING count(*) > 1"
                .formatted(column, table))
        .forEach(value -> report(Violation.ELEMENT_TWICE, table, column + " repeats " + value));
  }

  /**
   * Checks that each acknowledged order exists. If a failover has lost an order, it must be in the
   * conflict log instead.
   */
  private Verdict checkOrders(History history, SqlSession sql, Region region)
      throws RefusedException {
    Set<String> ids = new TreeSet<>();
    sql.execute("SELECT id FROM orders").forEach(row -> ids.add(row.get(0)));
    String orders = context.table().namespace() + "." + ORDERS;
    new FinalState(context, region, context.client(region).table(orders))
        .lateWrites(context::tableKey)
        .forEach(lost -> ids.add(SqlSession.id(lost.key())));
    ids.removeIf(id -> Long.parseLong(id) <= tenants()); // The shop began with these.
    return SetChecker.check(history, Map.of(context.historyKey(ORDERS), List.copyOf(ids)));
  }

  private synchronized void report(Violation violation, String subject, String description) {
    findings.add(violation, subject, description);
  }

  private int tenants() {
    return context.regions().size();
  }

  private int anyTenant(WorkerContext worker) {
    return 1 + worker.pick(tenants());
  }

  private static <T> T pick(WorkerContext worker, List<T> choices) {
    return choices.get(worker.pick(choices.size()));
  }
}
