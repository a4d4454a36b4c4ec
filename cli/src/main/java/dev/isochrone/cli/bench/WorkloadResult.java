package dev.isochrone.cli.bench;

import dev.isochrone.model.refusal.RefusalCode;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The repeated runs of one workload at one concurrency level.
 *
 * @param outstanding the concurrency level: how many requests are under way at once
 * @param runs at least one run, in the order of time
 */
record WorkloadResult(Workload workload, int outstanding, List<RunResult> runs) {
  WorkloadResult {
    runs = List.copyOf(runs);
    if (runs.isEmpty()) {
      throw new IllegalArgumentException("no runs");
    }
  }

  /**
   * Returns the run with the median rate; of an even number, the slower of the two in the middle.
   */
  RunResult median() {
    return byRate().get((runs.size() - 1) / 2);
  }

  RunResult slowest() {
    return byRate().get(0);
  }

  RunResult fastest() {
    return byRate().get(runs.size() - 1);
  }

  /** Returns the number of refused requests by code, over all runs. */
  SortedMap<RefusalCode, Long> refused() {
    SortedMap<RefusalCode, Long> all = new TreeMap<>();
    runs.forEach(run -> run.refused().forEach((code, count) -> all.merge(code, count, Long::sum)));
    return all;
  }

  /** Returns a result for each run, in the order of time. */
  List<WorkloadResult> eachRun() {
    return runs.stream()
        .map(run -> new WorkloadResult(workload, outstanding, List.of(run)))
        .toList();
  }

  private List<RunResult> byRate() {
    return runs.stream().sorted(Comparator.comparingDouble(RunResult::rate)).toList();
  }
}
