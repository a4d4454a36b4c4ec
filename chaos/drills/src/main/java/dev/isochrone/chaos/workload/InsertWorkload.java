package dev.isochrone.chaos.workload;

import dev.isochrone.chaos.check.ConvergenceChecker;
import dev.isochrone.chaos.check.RemovedRegion;
import dev.isochrone.chaos.check.ReplicaDump;
import dev.isochrone.chaos.check.SetChecker;
import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.client.Table;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A drill's workload that inserts rows which are never changed; their homes are distributed over
 * all regions. A row's key is its home and a new id, such as {@code eu-west/17}.
 *
 * <p>The drill records all operations in a <b>history</b>. There, the rows with the same home form
 * a set named after the region, and each insert adds its id to that set. The check compares these
 * sets with the rows that each region has in the end.
 */
final class InsertWorkload implements WorkloadDefinition {
  private static final Duration INTERVAL = Duration.ofMillis(50);

  private final WorkloadContext context;

  InsertWorkload(WorkloadContext context) {
    this.context = context;
  }

  @Override
  public TableSpec table() {
    return context.spec(
        new TableSpec.Placement(
            TableLocality.REGIONAL_BY_ROW,
            new HomeRule.ByRegionColumn(HomeRule.REGION_COLUMN),
            Partitioning.HASH),
        HomeRule.REGION_COLUMN,
        "id");
  }

  @Override
  public boolean hasHome(String key, Region region) {
    return key.equals(context.historyKey(region.name()));
  }

  @Override
  public String historyKeyOf(String row) {
    return row.substring(0, row.lastIndexOf('/'));
  }

  @Override
  public List<WorkerPool.Worker> workers() {
    return context.regions().stream()
        .map(context::newWorker)
        .map(worker -> new WorkerPool.Worker(INTERVAL, () -> insert(worker)))
        .toList();
  }

  /**
   * Inserts a new row. A refusal because the row exists proves that the insert was applied twice.
   */
  private void insert(WorkerContext worker) throws RefusedException {
    Table table = context.table(worker.region());
    String home = context.regions().get(worker.pick(context.regions().size())).name();
    String id = worker.newValue();
    KeyForm key = new KeyForm.Text(home + "/" + id);
    worker.write(
        home,
        new Action.Add(id),
        () -> table.put(key, AnswerConverter.document(id), Condition.Absent.ABSENT));
  }

  @Override
  public List<CheckResult> check(History history) throws RefusedException {
    List<CheckResult> checkResults = new ArrayList<>();
    List<ReplicaDump> dumps = new ArrayList<>();
    for (Region region : context.remainingRegions()) {
      ReplicaDump dump = FinalState.in(region, context).scanAll();
      dumps.add(dump);
      checkResults.add(
          context.checkResult(
              "no insert is lost in " + region, SetChecker.check(history, sets(dump))));
    }
    checkResults.add(context.checkResult("regions are identical", ConvergenceChecker.check(dumps)));
    for (RemovedRegion removed : context.removedRegions()) {
      String key = context.historyKey(removed.name());
      Set<String> present = Set.copyOf(sets(dumps.get(0)).getOrDefault(key, List.of()));
      checkResults.add(
          context.checkResult(
              "rows have one new home", removed.check(key, context.history(), present)));
    }
    return checkResults;
  }

  /** Converts rows to the sets of the history. */
  static Map<String, List<String>> sets(ReplicaDump dump) {
    Map<String, List<String>> sets = new TreeMap<>();
    for (ReplicaDump.Row row : dump.rows()) {
      int end = row.key().lastIndexOf('/');
      sets.computeIfAbsent(row.key().substring(0, end), none -> new ArrayList<>())
          .add(row.key().substring(end + 1));
    }
    return sets;
  }
}
