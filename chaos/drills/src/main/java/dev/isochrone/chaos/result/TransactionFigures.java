package dev.isochrone.chaos.result;

import dev.isochrone.chaos.check.Figures;
import dev.isochrone.chaos.check.Verdict;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Adds up the figures of the workloads that run transactions. Such a workload is recognized by a
 * check that reports the figure {@code in_doubt}.
 */
public final class TransactionFigures {
  /** The name of the figure that counts the transactions which had not ended after the run. */
  public static final String IN_DOUBT = "in_doubt";

  private TransactionFigures() {}

  /**
   * Adds three figures, unless no workload ran transactions: {@code transactions} counts the
   * committed transactions that were checked, {@code in_doubt} those that had not ended, and {@code
   * anomalies} the findings of the workloads' other checks.
   */
  public static Figures addTo(Figures figures, List<CheckResult> results) {
    Set<String> workloads =
        results.stream()
            .filter(result -> result.verdict().figures().values().containsKey(IN_DOUBT))
            .map(CheckResult::workload)
            .collect(Collectors.toSet());
    List<Verdict> verdicts =
        results.stream()
            .filter(result -> workloads.contains(result.workload()))
            .map(CheckResult::verdict)
            .toList();
    long anomalies =
        verdicts.stream()
            .filter(verdict -> !verdict.figures().values().containsKey(IN_DOUBT))
            .mapToLong(each -> each instanceof Verdict.Failed failed ? failed.findings().size() : 0)
            .sum();
    // The bank workload reports its committed transactions as receipts.
    return workloads.isEmpty()
        ? figures
        : figures
            .with("transactions", sum(verdicts, "committed") + sum(verdicts, "receipts"))
            .with("anomalies", anomalies)
            .with(IN_DOUBT, sum(verdicts, IN_DOUBT));
  }

  private static long sum(List<Verdict> verdicts, String figure) {
    return verdicts.stream()
        .mapToLong(each -> each.figures().values().getOrDefault(figure, 0L))
        .sum();
  }
}
