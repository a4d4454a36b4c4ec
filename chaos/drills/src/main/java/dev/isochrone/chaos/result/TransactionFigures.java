package dev.isochrone.chaos.result;

import dev.isochrone.chaos.check.Figures;
import dev.isochrone.chaos.check.Verdict;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Sums up the checks of the workloads that run transactions. */
public final class TransactionFigures {
  /** The figure by which a check says how many transactions were left. */
  public static final String IN_DOUBT = "in_doubt";

  private TransactionFigures() {}

  /**
   * Adds {@code transactions}, the committed ones that were checked, {@code anomalies} and {@code
   * in_doubt}; nothing if no workload ran transactions.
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
