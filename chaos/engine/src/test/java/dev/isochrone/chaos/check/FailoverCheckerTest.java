package dev.isochrone.chaos.check;

import static dev.isochrone.chaos.check.Verdicts.assertPassed;
import static dev.isochrone.chaos.check.Verdicts.violations;
import static dev.isochrone.chaos.histories.TextHistory.history;
import static dev.isochrone.chaos.histories.TextHistory.version;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.check.FailoverChecker.LateWrite;
import dev.isochrone.chaos.check.linear.LinearizabilityChecker;
import dev.isochrone.chaos.check.linear.SearchLimits;
import dev.isochrone.chaos.history.FaultEvent;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.HybridTime;
import dev.isochrone.chaos.history.Level;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailoverCheckerTest {
  private static final FailedRegion REGION =
      new FailedRegion(
          "a",
          1,
          3,
          new FailedRegion.Preview(new HybridTime(1, 0), OptionalLong.empty(), Optional.empty()),
          /* orderedNanos= */ 100,
          /* fencedNanos= */ 200);
  private static final History INSERTS =
      history(
          """
          0..10    p1 add s=early v1
          20..30   p1 add s=arrived v2
          40..50   p1 add s=late v3
          60..?    p1 add s=unknown
          60..!70  p2 add s=refused
          60..120  p3 add s=repeated v9@2#3
          """);
  private static final LateWrite LATE = record("v3", "late");

  @Test
  void check_recordsOfLostAndUnansweredWrites_passesAndCounts() {
    Verdict verdict =
        checker(LATE, record("v4", "unknown"), record("v5", "repeated")).check(INSERTS);

    assertPassed(verdict);
    assertThat(verdict.figures().values())
        .containsEntry("named", 2L)
        .containsEntry("lost", 1L)
        .containsEntry("records", 3L);
  }

  @ParameterizedTest
  @CsvSource({
    "v1, early, LOSS_UNANNOUNCED",
    "v9@2#3, repeated, LOSS_UNANNOUNCED",
    "v4, refused, RECORDED_OF_NOBODY",
    "v4, invented, RECORDED_OF_NOBODY",
    "v4, late, RECORDED_OF_NOBODY",
    "v3, late, RECORDED_TWICE"
  })
  void check_wrongRecord_fails(String version, String value, Violation violation) {
    assertThat(violations(checker(LATE, record(version, value)).check(INSERTS)))
        .containsExactly(violation);
  }

  @ParameterizedTest
  @CsvSource({"0, false", "1, true", "2, true", "3, false"})
  void check_previewHasCount_mustFitHistory(long count, boolean fits) {
    FailedRegion.Preview preview =
        new FailedRegion.Preview(
            new HybridTime(1, 0), OptionalLong.of(count), Optional.of(new HybridTime(3, 0)));
    FailoverChecker checker =
        new FailoverChecker(
            new FailedRegion("a", 1, 3, preview, 100, 200),
            new TreeMap<>(Map.of("b", List.of(LATE, record("v4", "unknown")))));

    assertThat(checker.check(INSERTS) instanceof Verdict.Passed).isEqualTo(fits);
  }

  @Test
  void check_regionLacksRecord_fails() {
    FailoverChecker checker =
        new FailoverChecker(REGION, new TreeMap<>(Map.of("a", List.of(), "b", List.of(LATE))));

    assertThat(violations(checker.check(INSERTS))).containsExactly(Violation.RECORDS_DIFFER);
  }

  @Test
  void check_heirIsSlowOrSilent_failsUnlessServerWasKilledOrOldHomeServes() {
    History slow = history("0..11000000000 p1 add s=a v9@2#3");
    History disturbed =
        new History(
            slow.provenance(), slow.operations(), List.of(new FaultEvent(101, "kill", "b", true)));

    FailoverChecker fenced =
        new FailoverChecker(
            new FailedRegion("a", 1, 3, REGION.preview(), 100, 100), new TreeMap<>());

    assertThat(violations(fenced.check(slow))).containsExactly(Violation.UNAVAILABLE);
    assertThat(violations(checker().check(history("0..10 p1 add s=a v1"))))
        .containsExactly(Violation.UNAVAILABLE);
    assertPassed(fenced.check(disturbed));
    assertPassed(checker().check(slow));
  }

  @Test
  void survivors_missingElements_mustBeExactlyTheRecords() {
    assertPassed(checkSet(checker(LATE), "early", "arrived", "repeated"));
    assertThat(violations(checkSet(checker(), "early", "arrived", "repeated")))
        .containsExactly(Violation.ELEMENT_LOST);
    assertThat(violations(checkSet(checker(LATE), "early", "arrived", "late", "repeated")))
        .containsExactly(Violation.ELEMENT_OF_A_REFUSAL);
  }

  @Test
  void survivors_failedRegionServesUntilItsFence_areLinearizable() {
    String lines =
        """
        0..10     p1 put s=early v1
        20..30    p1 put s=late v3
        40..50    p1 get s=late v3
        60..70    p1 cas s=b if v1 miss v3
        110..120  p2 get s=early v1
        130..140  p2 put s=new v9@2#3
        150..160  p1 get s=early v1
        """;

    assertPassed(checkRegister(checker(LATE), lines));
    assertThat(violations(LinearizabilityChecker.ofRegisters(history(lines), SearchLimits.DEFAULT)))
        .contains(Violation.NOT_LINEARIZABLE);
    assertThat(violations(checkRegister(checker(LATE), lines + "210..220 p1 get s=early v1")))
        .contains(Violation.NOT_LINEARIZABLE);
  }

  @ParameterizedTest
  @CsvSource({
    "get s=early v8@2#3, put s=new v9@2#3, true",
    "get s=early v8@2#3, cas s=new if v8@2#3 v9@2#3, true",
    "get s=early v8@2#3, cas s=new if v2 v9@2#3, true",
    "cas s=b if v1 miss v8@2#3, put s=new v9@2#3, true",
    "cas s=b if v2 miss v8@2#3, put s=new v9@2#3, false",
    "cas s=a if v8@2#3 v9@2#3, get s=early v8@2#3, false",
    "get s=early v8@2#3, cas s=b if v8@2#3 miss v8@2#3, false",
    "get s=first v8@2#3, put s=new v9@2#3, false",
    "get s=late v8@2#3, put s=new v9@2#3, false",
    "get s deleted v8@2#3, put s=new v9@2#3, false",
    "get s=early v8@2#3, get s=early v9@2#3, false",
    "put s=new v9@2#3, get s=early v8@2#3, false"
  })
  void survivors_heirRewritesTheRow_mustKeepItsValue(String first, String second, boolean isRight) {
    String lines =
        """
        0..5      p1 put s=first v1
        6..10     p1 put s=early v2
        20..30    p1 put s=late v3
        210..220  p2 %s
        230..240  p2 %s
        """
            .formatted(first, second);

    assertThat(checkRegister(checker(LATE), lines) instanceof Verdict.Passed).isEqualTo(isRight);
  }

  @Test
  void survivors_twoConditionsOnTheRewriteHold_isALostUpdate() {
    String lines =
        """
        0..10     p1 put s=early v1
        210..220  p2 get s=early v7@2#3
        230..240  p2 cas s=a if v7@2#3 v8@2#3
        250..260  p2 cas s=b if v7@2#3 v9@2#3
        """;

    assertThat(violations(checkRegister(checker(LATE), lines)))
        .contains(Violation.NOT_LINEARIZABLE);
  }

  @Test
  void survivors_firstWriteOfTheHeirGotNoAnswer_keepsItsVersion() {
    History history =
        history(
            """
            0..10     p1 put s=early v1
            210..?    p2 put s=new
            230..240  p2 get s=new v8@2#3
            """);

    assertThat(checker(LATE).survivors(history)).isEqualTo(history);
  }

  @Test
  void survivors_valueGetsASecondVersion_needsALateWrite() {
    History history =
        history(
            """
            0..10     p1 put s=early v1
            210..220  p2 get s=early v8@2#3
            """);
    Set<Level> strong = Set.of(Level.STRONG);

    assertPassed(StrongReadChecker.check(checker(LATE).survivors(history), strong));
    assertThat(violations(StrongReadChecker.check(checker().survivors(history), strong)))
        .containsExactly(Violation.WRITE_TWICE);
  }

  private static Verdict checkSet(FailoverChecker checker, String... elements) {
    return SetChecker.check(checker.survivors(INSERTS), Map.of("s", List.of(elements)));
  }

  private static Verdict checkRegister(FailoverChecker checker, String lines) {
    return LinearizabilityChecker.ofRegisters(
        checker.survivors(history(lines)), SearchLimits.DEFAULT);
  }

  private static FailoverChecker checker(LateWrite... records) {
    return new FailoverChecker(REGION, new TreeMap<>(Map.of("b", List.of(records))));
  }

  private static LateWrite record(String version, String value) {
    return new LateWrite("s", version(version), Optional.of(value));
  }
}
