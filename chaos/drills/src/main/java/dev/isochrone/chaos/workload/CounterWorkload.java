package dev.isochrone.chaos.workload;

import dev.isochrone.chaos.check.Findings;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.client.Table;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.Patch;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.MergeType;
import dev.isochrone.model.table.TableSpec;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Increments a few counters in all regions at once. */
final class CounterWorkload implements WorkloadDefinition {
  private static final Duration INTERVAL = Duration.ofMillis(60);
  private static final List<String> KEYS = List.of("first", "second", "third");
  private static final String COUNTER = "n";
  private static final Patch INCREMENT = Patch.EMPTY.add(COUNTER, 1);

  private final WorkloadContext context;

  CounterWorkload(WorkloadContext context) {
    this.context = context;
  }

  @Override
  public TableSpec table() {
    return context.spec(
        TableSpec.Placement.multiMaster(ConflictPolicy.MERGE),
        List.of(Column.merging(COUNTER, MergeType.COUNTER)),
        "id");
  }

  @Override
  public List<WorkerPool.Worker> workers() {
    return context.regions().stream()
        .map(context::newWorker)
        .map(worker -> new WorkerPool.Worker(INTERVAL, () -> increment(worker)))
        .toList();
  }

  private void increment(WorkerContext worker) throws RefusedException {
    Table table = context.table(worker.region());
    String key = KEYS.get(worker.pick(KEYS.size()));
    worker.write(key, new Action.Add(worker.newValue()), () -> table.patch(key, INCREMENT));
  }

  @Override
  public List<CheckResult> check(History history) throws RefusedException {
    Findings findings = new Findings();
    for (String key : KEYS) {
      List<Operation> increments =
          history.filter(each -> each.key().equals(context.historyKey(key))).operations();
      long acknowledged = increments.stream().filter(Operation::isAcknowledgedWrite).count();
      long possible = increments.stream().filter(each -> !each.isRefused()).count();
      SortedMap<Region, Long> sums = new TreeMap<>();
      for (Region region : context.remainingRegions()) {
        sums.put(
            region,
            context
                .table(region)
                .get(key, Consistency.REGION_STRONG)
                .document()
                .map(row -> row.getLong(COUNTER))
                .orElse(0L));
      }
      String found =
          "the sums are " + sums + ", after " + acknowledged + " to " + possible + " increments";
      long sum = sums.values().iterator().next();
      if (Set.copyOf(sums.values()).size() > 1) {
        findings.add(Violation.VALUES_DIFFER, key, found);
      } else if (sum < acknowledged || sum > possible) {
        findings.add(
            sum < acknowledged ? Violation.ELEMENT_LOST : Violation.ELEMENT_TWICE, key, found);
      }
    }
    return List.of(
        context.checkResult(
            "each increment counts once",
            findings.verdict(history.operations().size(), "increments")));
  }
}
