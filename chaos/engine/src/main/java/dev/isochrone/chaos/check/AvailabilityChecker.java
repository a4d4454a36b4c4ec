package dev.isochrone.chaos.check;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Measures the longest time without an answer for each partition, and the slowest single operation.
 * The time is measured from the partition's first request to its last outcome. Only answers count,
 * refusals do not. The result is only meaningful if the workload sends requests all the time.
 * CockroachDB's failover tests measure the same way.
 *
 * <p>Figures: {@code gap_ns}, {@code operation_ns}, {@code answered}, {@code refused}, {@code
 * unknown}, {@code open}.
 */
public final class AvailabilityChecker {
  private final AvailabilityLimits limits;
  private final Findings findings = new Findings();
  private long longestGap;

  private AvailabilityChecker(AvailabilityLimits limits) {
    this.limits = limits;
  }

  /**
   * Measures the history and checks it against the limits.
   *
   * @param partitionOf returns the partition of a key
   */
  public static Verdict check(
      History history, Function<String, String> partitionOf, AvailabilityLimits limits) {
    AvailabilityChecker checker = new AvailabilityChecker(limits);
    List<Operation> all = history.operations();
    Map<String, List<Operation>> byPartition =
        all.stream()
            .collect(
                Collectors.groupingBy(
                    operation -> partitionOf.apply(operation.key()),
                    TreeMap::new,
                    Collectors.toList()));
    byPartition.forEach(checker::checkGaps);
    checker.checkOperations(all);
    checker.findings.setFigure("gap_ns", checker.longestGap);
    checker.findings.setFigure("answered", all.stream().filter(Operation::isAnswered).count());
    checker.findings.setFigure("refused", all.stream().filter(Operation::isRefused).count());
    checker.findings.setFigure("unknown", all.stream().filter(Operation::isUnknown).count());
    return checker.findings.verdict(all.size(), "operations");
  }

  private void checkGaps(String partition, List<Operation> operations) {
    List<Long> instants = new ArrayList<>();
    long end = operations.get(0).invokedNanos();
    instants.add(end);
    for (Operation operation : operations) {
      end = Math.max(end, operation.endedNanos().orElse(operation.invokedNanos()));
      if (operation.isAnswered()) {
        instants.add(operation.endedNanos().orElseThrow());
      }
    }
    instants.add(end);
    instants.sort(Comparator.naturalOrder());
    for (int i = 1; i < instants.size(); i++) {
      checkGap(partition, operations, instants.get(i - 1), instants.get(i));
    }
  }

  private void checkGap(String partition, List<Operation> operations, long from, long to) {
    longestGap = Math.max(longestGap, to - from);
    if (to - from > limits.gapNanosMax()) {
      long first = operations.get(0).invokedNanos();
      List<Operation> around =
          operations.stream()
              .filter(Operation::isAnswered)
              .filter(operation -> isAt(operation, from) || isAt(operation, to))
              .toList();
      findings.add(
          new Finding(
              Violation.UNAVAILABLE,
              partition,
              "no operation was answered for %s ms, starting %s ms after the first request"
                  .formatted(NANOSECONDS.toMillis(to - from), NANOSECONDS.toMillis(from - first)),
              around));
    }
  }

  private static boolean isAt(Operation answered, long instant) {
    return answered.endedNanos().orElseThrow() == instant;
  }

  private void checkOperations(List<Operation> operations) {
    long slowest = 0;
    List<Operation> open = new ArrayList<>();
    for (Operation operation : operations) {
      if (operation.endedNanos().isEmpty()) {
        open.add(operation);
        continue;
      }
      long nanos = operation.endedNanos().getAsLong() - operation.invokedNanos();
      slowest = Math.max(slowest, nanos);
      if (nanos > limits.operationNanosMax()) {
        findings.add(
            Violation.OPERATION_TOO_LONG,
            operation.key(),
            "took " + NANOSECONDS.toMillis(nanos) + " ms",
            operation);
      }
    }
    if (open.size() > limits.openMax()) {
      findings.add(
          new Finding(Violation.NO_ENDING, "", open.size() + " operations have no outcome", open));
    }
    findings.setFigure("operation_ns", slowest);
    findings.setFigure("open", open.size());
  }
}
