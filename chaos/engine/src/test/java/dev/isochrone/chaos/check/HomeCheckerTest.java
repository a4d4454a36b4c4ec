package dev.isochrone.chaos.check;

import static dev.isochrone.chaos.check.Verdicts.assertPassed;
import static dev.isochrone.chaos.check.Verdicts.shownOperations;
import static dev.isochrone.chaos.check.Verdicts.violations;
import static dev.isochrone.chaos.histories.TextHistory.history;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.history.HybridTime;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class HomeCheckerTest {
  private static final String OLD_HOME_WRITES_LAST =
      """
      0..10   p1 put x=a v1@1#1
      20..30  p2 put x=b v2@2#3
      40..50  p1 put y=c v3@1#1
      """;

  @Test
  void check_rowsMoveAndReturn_passesAndMeasuresPauses() {
    Verdict verdict =
        check(
            """
            0..1000000          p1 put x=a v1@1#1
            0..9000000          p3 put y=a v2@1#1
            1000000..4000000    p1 put x=b v3@2#3
            4000000..11000000   p1 put x=c v4@1#4
            """,
            4);

    assertPassed(verdict);
    assertThat(verdict.figures().values())
        .containsEntry("handovers", 2L)
        .containsEntry("pause_median_ms", 2L)
        .containsEntry("pause_max_ms", 3L);
  }

  @Test
  void check_oldHomeWritesAnotherRowAfterNewHome_fails() {
    Verdict verdict = check(OLD_HOME_WRITES_LAST, 3);

    assertThat(violations(verdict)).containsExactly(Violation.TWO_HOMES);
    assertThat(shownOperations(verdict)).containsExactly(1L, 2L);
  }

  @Test
  void check_twoRegionsInOneEpoch_fails() {
    assertThat(violations(check("0..10 p1 put x=a v1@1#3\n0..10 p2 put x=b v2@2#3", 3)))
        .containsExactly(Violation.TWO_HOMES);
  }

  @Test
  void check_lastHomeTakesNoWrite_fails() {
    assertThat(violations(check("0..10 p1 put x=a v1@1#1\n20..30 p1 put x=b v2@2#3", 4)))
        .containsExactly(Violation.UNAVAILABLE);
  }

  @Test
  void check_onlyOneRegionWrote_isInconclusive() {
    assertThat(check("0..10 p1 put x=a v1@1#1\n20..30 p1 put x=b v2@1#4", 4))
        .isInstanceOf(Verdict.Inconclusive.class);
  }

  @Test
  void check_failedRegionWritesBeforeItsFence_passesAndCounts() {
    Verdict verdict = check(OLD_HOME_WRITES_LAST, 3, failed(/* origin= */ 1, /* fenced= */ 41));

    assertPassed(verdict);
    assertThat(verdict.figures().values())
        .containsEntry("unfenced_writes", 1L)
        .doesNotContainKey("pause_max_ms");
  }

  @Test
  void check_regionIsFencedOrDidNotFail_fails() {
    for (FailedRegion region : List.of(failed(1, 40), failed(3, 41))) {
      assertThat(violations(check(OLD_HOME_WRITES_LAST, 3, region)))
          .containsExactly(Violation.TWO_HOMES);
    }
  }

  private static FailedRegion failed(int origin, long fenced) {
    return new FailedRegion(
        "a",
        origin,
        3,
        new FailedRegion.Preview(new HybridTime(0, 0), OptionalLong.empty(), Optional.empty()),
        15,
        fenced);
  }

  private static Verdict check(String lines, int lastEpoch, FailedRegion... failovers) {
    return HomeChecker.check("rows", history(lines), lastEpoch, List.of(failovers));
  }
}
