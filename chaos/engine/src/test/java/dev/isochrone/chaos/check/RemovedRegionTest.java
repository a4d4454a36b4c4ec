package dev.isochrone.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.Answer;
import dev.isochrone.chaos.history.Client;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.HybridTime;
import dev.isochrone.chaos.history.ObservedVersion;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.history.OperationOutcome;
import dev.isochrone.chaos.history.Provenance;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RemovedRegionTest {

  private static final int GONE = 1;
  private static final int HEIR = 2;
  private final RemovedRegion region =
      new RemovedRegion("gone", GONE, Optional.of(new HybridTime(10, 0)));

  @Test
  void check_onlyNamedInsertsAreLost_passesAndCountsThem() {
    History history = history(add(10, GONE), add(20, GONE), add(30, GONE), add(40, HEIR));

    Verdict verdict = region.check("set", history, Set.of("10", "20", "40"));

    assertThat(verdict).isInstanceOf(Verdict.Passed.class);
    assertThat(verdict.figures().values()).containsEntry("named", 2L).containsEntry("lost", 1L);
    assertThat(region.excuse(history).operations())
        .extracting(Operation::isUnknown)
        .containsExactly(false, true, true, false);
  }

  @Test
  void check_earlierInsertIsLost_fails() {
    assertFails(history(add(10, GONE), add(40, HEIR)), Set.of("40"), Violation.ELEMENT_LOST);
  }

  @Test
  void check_noHeir_fails() {
    assertFails(history(add(10, GONE)), Set.of("10"), Violation.UNAVAILABLE);
  }

  @Test
  void check_writeAfterTheHeir_fails() {
    assertFails(history(add(40, HEIR), add(50, GONE)), Set.of("40", "50"), Violation.TWO_HOMES);
  }

  private void assertFails(History history, Set<String> elements, Violation violation) {
    assertThat(region.check("set", history, elements))
        .isInstanceOfSatisfying(
            Verdict.Failed.class,
            failed ->
                assertThat(failed.findings())
                    .extracting(Finding::violation)
                    .containsExactly(violation));
  }

  private static History history(Operation... operations) {
    return new History(new Provenance("test", 1, ""), List.of(operations), List.of());
  }

  private static Operation add(long time, int origin) {
    Answer written =
        new Answer.Written(Optional.of(new ObservedVersion(1, new HybridTime(time, 0), origin)));
    return new Operation(
        time,
        new Client(1, "", "any"),
        "set",
        new Action.Add(Long.toString(time)),
        time,
        new OperationOutcome.Ok(time + 1, written));
  }
}
