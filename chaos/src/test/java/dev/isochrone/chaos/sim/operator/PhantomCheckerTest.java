package dev.isochrone.chaos.sim.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.check.Finding;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import java.util.List;
import org.junit.jupiter.api.Test;

class PhantomCheckerTest {
  @Test
  void check_rangeReachesLimit_passes() {
    assertThat(PhantomChecker.check(2, List.of(scan(), scan("a", "b"), scan("b"))))
        .isInstanceOf(Verdict.Passed.class);
  }

  @Test
  void check_rangeExceedsLimitForAWhile_fails() {
    assertThat(violations(PhantomChecker.check(2, List.of(scan("a", "b", "c"), scan("b", "c")))))
        .containsExactly(Violation.PHANTOM);
  }

  @Test
  void check_rowTwiceInOneScan_fails() {
    assertThat(violations(PhantomChecker.check(2, List.of(scan("a", "a")))))
        .containsExactly(Violation.ELEMENT_TWICE);
  }

  @Test
  void check_rangeNeverFull_isInconclusive() {
    assertThat(PhantomChecker.check(2, List.of(scan("a"))))
        .isInstanceOf(Verdict.Inconclusive.class);
  }

  private static List<Violation> violations(Verdict verdict) {
    return ((Verdict.Failed) verdict)
        .findings().stream().map(Finding::violation).distinct().toList();
  }

  private static PhantomChecker.Scan scan(String... keys) {
    return new PhantomChecker.Scan("reader", "range", List.of(keys));
  }
}
