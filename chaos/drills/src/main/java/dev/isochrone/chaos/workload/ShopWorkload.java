package dev.isochrone.chaos.workload;

import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Uses the {@link Shop} with {@code survive = 'region'} from all regions. Each region has one
 * client for each kind of request, which serves that region's tenant from any node that answers.
 */
final class ShopWorkload implements WorkloadDefinition {
  private static final String MORE_TABLES =
      """
      CREATE TABLE receipts (id bigserial PRIMARY KEY, kind text, token text, amount int,
        tenant_id bigint NOT NULL REFERENCES tenants);
      CREATE INDEX ON receipts (tenant_id);
      CREATE TABLE jobs (id int PRIMARY KEY, runs int);
      INSERT INTO jobs VALUES (1, 0);
      INSERT INTO products VALUES (3, 30)\
      """;

  private static final List<String> TABLES =
      List.of("products", "tenants", "users", "counters", "orders", "lines", "receipts", "jobs");

  /** As in a pool, a connection is replaced now and then, and so returns to its own region. */
  private static final int REQUESTS_PER_CONNECTION = 50;

  private final WorkloadContext context;
  private final ShopChecks checks;

  ShopWorkload(WorkloadContext context) {
    this.context = context;
    this.checks = new ShopChecks(context);
  }

  @Override
  public TableSpec table() {
    return context.transactionalSpec();
  }

  @Override
  public List<String> statements() {
    List<Region> homes = new ArrayList<>(context.regions());
    homes.addAll(context.regions());
    List<String> statements = new ArrayList<>(Shop.statements(homes, /* orders= */ 0));
    statements.add(MORE_TABLES);
    statements.add("ALTER TABLE receipts SET (home_of = 'tenant_id')");
    TABLES.forEach(table -> statements.add("ALTER TABLE " + table + " SET (survive = 'region')"));
    statements.add("NOTIFY orders"); // The first one creates a table.
    return statements;
  }

  @Override
  public List<String> kinds() {
    return Arrays.stream(ShopClient.Kind.values()).map(ShopClient.Kind::text).toList();
  }

  @Override
  public List<WorkerPool.Worker> workers() {
    List<WorkerPool.Worker> workers = new ArrayList<>();
    for (Region region : context.regions()) {
      for (ShopClient.Kind kind : ShopClient.Kind.values()) {
        workers.add(worker(region, kind));
      }
    }
    return workers;
  }

  private WorkerPool.Worker worker(Region region, ShopClient.Kind kind) {
    WorkerContext worker = context.newWorker(region);
    SqlSession sql = context.newRoamingSession(region, ShopClient.TIMEOUT);
    var client =
        new ShopClient(
            sql, context.regions().indexOf(region) + 1, context.regions().size(), checks);
    return new WorkerPool.Worker(
        kind.interval,
        () -> {
          String token = worker.newValue();
          worker.commit(kind.text(), new Action.Write(token), () -> client.send(kind, token));
          if (worker.pick(REQUESTS_PER_CONNECTION) == 0) {
            sql.close();
          }
        });
  }

  @Override
  public List<CheckResult> check(History history) throws RefusedException {
    return checks.run(history);
  }
}
