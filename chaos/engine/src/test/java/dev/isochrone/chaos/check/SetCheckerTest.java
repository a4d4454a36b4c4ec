package dev.isochrone.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.histories.TextHistory;
import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.Answer;
import dev.isochrone.chaos.history.Client;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.history.OperationOutcome;
import dev.isochrone.chaos.history.Provenance;
import dev.isochrone.testing.ForSeeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that acknowledged elements must be present, present elements must have been attempted, and
 * none may occur twice.
 */
class SetCheckerTest {
  private static final String HISTORY =
      """
      0..10  p1 add s=acked
      0..?   p2 add s=maybe
      0..!10 p3 add s=refused
      20..30 p1 add s=other
      """;

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      value = {
        "an acknowledged element is lost      | ELEMENT_LOST         | other",
        "all acknowledged elements are lost   | ELEMENT_LOST         | -",
        "an unknown element instead of another | ELEMENT_LOST         | maybe acked",
        "a refused element is present         | ELEMENT_OF_A_REFUSAL | acked other refused",
        "an element that no client added      | ELEMENT_OF_NOBODY    | acked other ghost",
        "an element with different case       | ELEMENT_OF_NOBODY    | acked other Acked",
        "an acknowledged element is present twice | ELEMENT_TWICE      | acked other acked",
        "an unknown element is present twice  | ELEMENT_TWICE        | acked other maybe maybe",
        "an element is present three times    | ELEMENT_TWICE        | acked acked acked other",
        "a refused element is present twice   | ELEMENT_OF_A_REFUSAL, ELEMENT_TWICE | acked other refused refused",
        "one element lost, another one added  | ELEMENT_LOST, ELEMENT_OF_NOBODY | acked othe"
      })
  void check_invalidFinalSet_fails(String name, String expected, String present) {
    Verdict verdict = SetChecker.check(TextHistory.history(HISTORY), finalElements(present));

    assertThat(Verdicts.violations(verdict)).isEqualTo(Verdicts.violations(expected));
  }

  @ParameterizedTest
  @CsvSource({"acked other", "other acked", "acked other maybe", "maybe other acked"})
  void check_validFinalSet_passesInAnyOrder(String present) {
    Verdicts.assertPassed(SetChecker.check(TextHistory.history(HISTORY), finalElements(present)));
  }

  @Test
  void check_elementOfAnotherKey_fails() {
    History history =
        TextHistory.history(
            """
            0..10  p1 add s=a
            0..10  p1 add t=b
            """);

    assertThat(
            Verdicts.violations(
                SetChecker.check(history, Map.of("s", List.of("a", "b"), "t", List.of()))))
        .containsExactly(Violation.ELEMENT_LOST, Violation.ELEMENT_OF_NOBODY);
  }

  @Test
  void check_duplicateInEarlierRead_failsAndShowsTheRead() {
    Verdict verdict =
        SetChecker.check(
            TextHistory.history(
                """
                0..10  p1 add s=a
                20..30 p2 see s=a,a
                """),
            Map.of("s", List.of("a")));

    assertThat(Verdicts.violations(verdict)).containsExactly(Violation.ELEMENT_TWICE);
    assertThat(Verdicts.shownOperations(verdict)).containsExactly(1L);
  }

  @Test
  void check_refusedThenAcknowledged_mustBePresent() {
    History history =
        TextHistory.history(
            """
            0..!10 p1 add s=a
            20..30 p1 add s=a
            """);

    Verdicts.assertPassed(SetChecker.check(history, Map.of("s", List.of("a"))));
    assertThat(Verdicts.violations(SetChecker.check(history, Map.of())))
        .containsExactly(Violation.ELEMENT_LOST);
  }

  @Test
  void check_emptyHistory_isInconclusive() {
    assertThat(SetChecker.check(TextHistory.history(""), Map.of()))
        .isInstanceOf(Verdict.Inconclusive.class);
  }

  @ForSeeds(200)
  void check_randomAdditionsWithOneLost_fails(long seed) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    List<Operation> operations = new ArrayList<>();
    Map<String, List<String>> present = new TreeMap<>();
    for (int i = 0; i < 100; i++) {
      String key = "k" + random.nextInt(3);
      int outcome = i == 0 ? 0 : random.nextInt(3);
      if (outcome == 0 || (outcome == 1 && random.nextBoolean())) {
        present.computeIfAbsent(key, _ -> new ArrayList<>()).add("e" + i);
      }
      operations.add(operation(i, key, outcome));
    }
    History history = new History(new Provenance("", seed, ""), operations, List.of());
    Verdicts.assertPassed(SetChecker.check(history, present));

    String lost =
        operations.stream()
            .filter(Operation::isAcknowledgedWrite)
            .map(operation -> "e" + operation.id())
            .skip(random.nextInt(10))
            .findFirst()
            .orElse("e0");
    present.values().forEach(elements -> elements.remove(lost));
    Verdict verdict = SetChecker.check(history, present);
    assertThat(Verdicts.violations(verdict)).containsExactly(Violation.ELEMENT_LOST);
    assertThat(Verdicts.shownOperations(verdict))
        .containsExactly(Long.parseLong(lost.substring(1)));
  }

  private static Operation operation(int id, String key, int outcome) {
    List<OperationOutcome> outcomes =
        List.of(
            new OperationOutcome.Ok(id + 5, new Answer.Written(Optional.empty())),
            new OperationOutcome.Unknown(id + 5, "TIMEOUT"),
            new OperationOutcome.Failed(id + 5, "OVERLOADED"));
    return new Operation(
        id, new Client(0, "", ""), key, new Action.Add("e" + id), id, outcomes.get(outcome));
  }

  private static Map<String, List<String>> finalElements(String present) {
    return present.equals("-") ? Map.of() : Map.of("s", Arrays.asList(present.split(" ")));
  }
}
