package dev.isochrone.chaos.run;

import dev.isochrone.chaos.check.Figures;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.result.CheckResult;

/**
 * The least number of commits that a run of fault drills needs; with fewer, its checks prove too
 * little and the run is inconclusive. A commit is an acknowledged write among the recorded
 * operations, such as a transfer. Reads don't count, nor does anything from before the faults.
 * Pure.
 */
record CommitMinimum(int commitsMin, long faultsFromNanos) {
  boolean isReached(History history) {
    return count(history) >= commitsMin;
  }

  CheckResult check(History history) {
    long commits = count(history);
    Figures figures = Figures.NONE.with("commits", commits);
    String shortfall =
        "only %s of %s commits; use a smaller cluster or a less busy machine"
            .formatted(commits, commitsMin);
    return new CheckResult(
        CheckResult.CLUSTER,
        "enough commits",
        commits >= commitsMin
            ? new Verdict.Passed(figures)
            : new Verdict.Inconclusive(shortfall, figures));
  }

  long count(History history) {
    return history.operations().stream()
        .filter(each -> each.isAcknowledgedWrite() && each.invokedNanos() >= faultsFromNanos)
        .count();
  }
}
