package dev.isochrone.chaos.workload;

import dev.isochrone.chaos.check.FailedRegion;
import dev.isochrone.chaos.check.Figures;
import dev.isochrone.chaos.check.RemovedRegion;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.history.HybridTime;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.client.Schema;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.RegionEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;

/** A workload on a single table; runs a {@link WorkloadDefinition}. */
final class TableWorkload implements DrillWorkload {
  /** Servers that have just started on a busy machine may miss the short timeout of the clients. */
  private static final int PREPARE_ATTEMPTS_MAX = 10;

  private final WorkloadContext context;
  private final WorkloadDefinition definition;
  private final WorkerPool pool;
  private final HomeChecks homes;
  private boolean closed;

  TableWorkload(WorkloadContext context, WorkloadDefinition definition) {
    this.context = context;
    this.definition = definition;
    this.homes = new HomeChecks(context, definition);
    this.pool = new WorkerPool(context.name(), definition.workers(), Ticker.system());
  }

  @Override
  public String name() {
    return context.name();
  }

  @Override
  public void prepare() throws RefusedException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        createTable(schema());
        return;
      } catch (RefusedException e) {
        if (e.refusal().kind() == RefusalKind.NEVER || attempt == PREPARE_ATTEMPTS_MAX) {
          throw e;
        }
      }
    }
  }

  private void createTable(Schema schema) throws RefusedException, InterruptedException {
    drop(schema); // A killed run or an earlier attempt may have left the table.
    int id = schema.createTable(definition.table()).id();
    // Nodes that are down receive the table when they start again.
    SortedSet<NodeId> unused =
        schema.awaitPropagation(directory -> directory.table(id).isPresent());
  }

  @Override
  public void start() {
    pool.start();
  }

  @Override
  public void setIntensity(int factor) {
    pool.setIntensity(factor);
  }

  @Override
  public void onRemoved(RegionEntry region, Map<TableName, HlcTimestamp> lostAfter) {
    context.onRemoved(
        new RemovedRegion(
            region.region().name(),
            region.origin().number(),
            Optional.ofNullable(lostAfter.get(context.table()))
                .map(time -> HybridTime.parse(time.toString()))));
  }

  @Override
  public TableSpec table() {
    return definition.table();
  }

  @Override
  public void onMoved(Region ruleHome, int epoch) {
    homes.onMoved(ruleHome, epoch);
  }

  @Override
  public void onFailoverEnded(FailedRegion region) {
    homes.onFailoverEnded(region);
  }

  @Override
  public void stop() throws InterruptedException {
    pool.stop();
  }

  @Override
  public List<CheckResult> check() {
    List<CheckResult> results = new ArrayList<>();
    results.add(
        context.checkResult("every operation has an outcome", context.executor().verdict()));
    try {
      results.addAll(definition.check(homes.check(context.excusedHistory(), results::add)));
    } catch (RefusedException e) {
      String reason = e.refusal().code() + ", " + e.refusal().message();
      results.add(
          context.checkResult(
              "the final state is readable",
              new Verdict.Inconclusive("refused: " + reason, Figures.NONE)));
    }
    return results;
  }

  @Override
  public void close() {
    if (closed) {
      return; // Dropping the table again would reconnect the clients.
    }
    closed = true;
    pool.close();
    if (!context.keepsTable()) {
      try {
        drop(schema());
      } catch (RefusedException e) {
        // The next run drops it.
      }
    }
    context.close();
  }

  private Schema schema() throws RefusedException {
    return context.client(context.remainingRegions().get(0)).schema();
  }

  private void drop(Schema schema) throws RefusedException {
    try {
      schema.dropTable(context.table());
    } catch (RefusedException e) {
      if (e.refusal().code() != RefusalCode.NO_SUCH_TABLE) {
        throw e;
      }
    }
  }
}
