package dev.isochrone.chaos.workload;

import dev.isochrone.chaos.check.FailedRegion;
import dev.isochrone.chaos.check.FailoverChecker;
import dev.isochrone.chaos.check.HomeChecker;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Remembers the moves and failovers of a workload's rows during a drill. Afterwards checks that the
 * rows had one home at a time, and that a failover's lost writes were announced and recorded. Not
 * thread-safe.
 */
final class HomeChecks {
  private final WorkloadContext context;
  private final WorkloadDefinition definition;

  /**
   * The home epoch after the last move, by the region that the table's rule makes the rows' home.
   */
  private final SortedMap<Region, Integer> lastEpochs = new TreeMap<>();

  private final List<FailedRegion> failovers = new ArrayList<>();

  HomeChecks(WorkloadContext context, WorkloadDefinition definition) {
    this.context = context;
    this.definition = definition;
  }

  void onMoved(Region ruleHome, int epoch) {
    lastEpochs.put(ruleHome, epoch);
  }

  void onFailoverEnded(FailedRegion region) {
    failovers.add(region);
  }

  /** Reports the results, and returns the history without what failovers have lost. */
  History check(History history, Consumer<CheckResult> results) throws RefusedException {
    lastEpochs.forEach((region, epoch) ->
        results.accept(
            context.checkResult(
                "one home at a time",
                HomeChecker.check(region.name(), rowsOf(region, history), epoch, failovers))));
    if (failovers.isEmpty()) {
      return history;
    }
    SortedMap<String, List<FailoverChecker.LateWrite>> logs = new TreeMap<>();
    for (Region region : context.remainingRegions()) {
      logs.put(region.name(), FinalState.in(region, context).lateWrites(definition::historyKeyOf));
    }
    // A drill has one failover.
    FailedRegion failed = failovers.get(0);
    FailoverChecker checker = new FailoverChecker(failed, logs);
    results.accept(
        context.checkResult(
            "lost writes are named and recorded",
            checker.check(rowsOf(new Region(failed.name()), history))));
    return checker.survivors(history);
  }

  private History rowsOf(Region region, History history) {
    return history.filter(operation -> definition.hasHome(operation.key(), region));
  }
}
