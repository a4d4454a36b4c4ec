package dev.isochrone.chaos.result;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.check.Figures;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TransactionFiguresTest {
  private static final CheckResult OF_ROWS = result("rows", true, "committed", 100);

  @Test
  void addTo_checksOfTransactions_sumsOnlyThem() {
    List<CheckResult> results =
        List.of(
            OF_ROWS,
            result("bank", false, "receipts", 5),
            result("bank", true, "in_doubt", 2),
            result("lists", true, "committed", 7),
            result("lists", false, "in_doubt", 0));

    assertThat(TransactionFigures.addTo(Figures.NONE, results).values())
        .isEqualTo(Map.of("transactions", 12L, "anomalies", 1L, "in_doubt", 2L));
  }

  @Test
  void addTo_noTransactions_addsNothing() {
    assertThat(TransactionFigures.addTo(Figures.NONE, List.of(OF_ROWS))).isEqualTo(Figures.NONE);
  }

  private static CheckResult result(String workload, boolean fails, String figure, long value) {
    Optional<String> problem = Optional.of("wrong").filter(any -> fails);
    return new CheckResult(
        workload,
        figure,
        Verdict.of(Violation.NO_ENDING, workload, problem, Figures.NONE.with(figure, value)));
  }
}
