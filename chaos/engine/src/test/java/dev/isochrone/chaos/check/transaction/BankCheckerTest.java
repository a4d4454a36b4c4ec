package dev.isochrone.chaos.check.transaction;

import static dev.isochrone.chaos.check.Verdicts.assertPassed;
import static dev.isochrone.chaos.check.Verdicts.violations;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class BankCheckerTest {
  @Test
  void check_sameTotalInAllAudits_passes() {
    assertPassed(BankChecker.check(10, List.of(audit(5, 5), audit(0, 10))));
  }

  @Test
  void check_oneAuditWithHalfATransfer_fails() {
    assertThat(violations(BankChecker.check(10, List.of(audit(5, 5), audit(2, 5), audit(2, 8)))))
        .containsExactly(Violation.TOTAL_WRONG);
  }

  @Test
  void check_negativeBalance_fails() {
    assertThat(violations(BankChecker.check(10, List.of(audit(-1, 11)))))
        .containsExactly(Violation.OVERDRAWN);
  }

  @Test
  void check_noAudits_isInconclusive() {
    assertThat(BankChecker.check(10, List.of())).isInstanceOf(Verdict.Inconclusive.class);
  }

  private static BankChecker.Audit audit(long first, long second) {
    return new BankChecker.Audit("reader", new TreeMap<>(Map.of("a", first, "b", second)));
  }
}
