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
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the longest time without an answer is measured and checked against the limits. */
class AvailabilityCheckerTest {
  private static final AvailabilityLimits LIMITS = new AvailabilityLimits(50, 40, 0);

  @ParameterizedTest(name = "{0}")
  @MethodSource("wrong")
  void check_limitExceeded_fails(
      String name, String expected, List<Long> operations, String lines) {
    Verdict verdict = AvailabilityChecker.check(TextHistory.history(lines), key -> key, LIMITS);

    assertThat(Verdicts.violations(verdict)).isEqualTo(Verdicts.violations(expected));
    assertThat(Verdicts.shownOperations(verdict)).isEqualTo(operations);
  }

  @Test
  void check_gap_isDatedFromTheFirstRequest() {
    String lines =
        """
        7000000000..7002000000 p1 put x=a
        7003000000..7009000000 p1 put x=b
        """;
    Verdict verdict = AvailabilityChecker.check(TextHistory.history(lines), key -> key, LIMITS);

    assertThat(((Verdict.Failed) verdict).findings())
        .extracting(Finding::description)
        .contains("no operation was answered for 7 ms, starting 2 ms after the first request");
  }

  static Stream<Arguments> wrong() {
    return Stream.of(wrongFirst(), wrongLast()).flatMap(arguments -> arguments);
  }

  private static Stream<Arguments> wrongFirst() {
    return Stream.of(
        wrong(
            "no answer for too long",
            "UNAVAILABLE",
            List.of(0L, 1L),
            """
            0..10  p1 put x=a
            30..61 p1 put x=b
            """),
        wrong(
            "refused writes do not count as answers",
            "UNAVAILABLE",
            List.of(0L, 2L),
            """
            0..10   p1 put x=a
            30..!35 p1 put x=b
            60..70  p1 put x=c
            """),
        wrong(
            "refused reads do not count as answers",
            "UNAVAILABLE",
            List.of(0L, 2L),
            """
            0..10   p1 put x=a
            30..!35 p1 get x none
            60..70  p1 put x=c
            """),
        wrong(
            "unknown outcomes do not count as answers",
            "UNAVAILABLE",
            List.of(0L, 2L),
            """
            0..10  p1 put x=a
            30..?  p1 put x=b
            60..70 p1 put x=c
            """),
        wrong(
            "answers of another partition do not count",
            "UNAVAILABLE",
            List.of(0L, 2L),
            """
            0..10  p1 put x=a
            20..30 p2 put y=b
            60..70 p1 put x=c
            """),
        wrong(
            "no answer at the beginning",
            "UNAVAILABLE",
            List.of(2L),
            """
            0..!10  p1 put x=a
            20..!30 p1 put x=b
            40..60  p1 put x=c
            """));
  }

  private static Stream<Arguments> wrongLast() {
    return Stream.of(
        wrong(
            "no answer at the end",
            "UNAVAILABLE",
            List.of(0L),
            """
            0..10   p1 put x=a
            20..!30 p1 put x=b
            60..!70 p1 put x=c
            """),
        wrong(
            "no answer at all",
            "UNAVAILABLE",
            List.of(),
            """
            0..!10  p1 put x=a
            60..!70 p1 put x=c
            """),
        wrong(
            "one slow operation while others are answered",
            "OPERATION_TOO_LONG",
            List.of(0L),
            """
            0..41  p1 put x=a
            0..10  p2 put x=b
            20..30 p2 put x=c
            """),
        wrong(
            "one slow refusal",
            "OPERATION_TOO_LONG",
            List.of(1L),
            """
            0..40  p1 put x=a
            0..!42 p2 put x=b
            """),
        wrong(
            "one slow operation and no other",
            "UNAVAILABLE, OPERATION_TOO_LONG",
            List.of(0L),
            """
            0..90  p1 put x=a
            """));
  }

  private static Arguments wrong(
      String name, String expected, List<Long> operations, String lines) {
    return Arguments.of(name, expected, operations, lines);
  }

  @Test
  void check_operationWithoutOutcome_fails() {
    Operation open =
        new Operation(
            0, new Client(0, "", ""), "x", new Action.Write("a"), 0, OperationOutcome.Open.OPEN);
    History history = new History(new Provenance("", 0, ""), List.of(open), List.of());

    Verdict verdict = AvailabilityChecker.check(history, key -> key, LIMITS);

    assertThat(Verdicts.violations(verdict)).containsExactly(Violation.NO_ENDING);
    assertThat(Verdicts.shownOperations(verdict)).containsExactly(0L);
  }

  @Test
  void check_withinLimits_passesWithFigures() {
    Verdict verdict =
        AvailabilityChecker.check(
            TextHistory.history(
                """
                0..10   p1 put x=a
                5..30   p2 get x=a
                30..60  p1 put x=b
                20..!25 p3 put x=c
                61..?   p3 put x=c
                """),
            key -> key,
            LIMITS);

    Verdicts.assertPassed(verdict);
    assertThat(verdict.figures().values())
        .containsEntry("gap_ns", 30L)
        .containsEntry("operation_ns", 30L)
        .containsEntry("answered", 3L)
        .containsEntry("refused", 1L)
        .containsEntry("unknown", 1L);
  }

  /**
   * Compares the result with a simple model that computes the time since the last answer at every
   * instant.
   */
  @ForSeeds(200)
  void check_randomHistory_gapMatchesModel(long seed) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    List<Operation> operations = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      long invoked = random.nextInt(500);
      long ended = invoked + random.nextInt(40);
      OperationOutcome outcome =
          random.nextInt(3) > 0
              ? new OperationOutcome.Ok(ended, new Answer.Written(Optional.empty()))
              : new OperationOutcome.Failed(ended, "OVERLOADED");
      operations.add(
          new Operation(
              i, new Client(i, "", ""), "x", new Action.Write("v" + i), invoked, outcome));
    }
    History history = new History(new Provenance("", seed, ""), operations, List.of());
    long first = operations.stream().mapToLong(Operation::invokedNanos).min().orElseThrow();
    long last =
        operations.stream()
            .mapToLong(operation -> operation.endedNanos().orElseThrow())
            .max()
            .orElseThrow();
    long longest = 0;
    long lastAnswer = first;
    for (long now = first; now <= last; now++) {
      longest = Math.max(longest, now - lastAnswer);
      long instant = now;
      boolean isAnswered =
          operations.stream()
              .anyMatch(operation ->
                  operation.isAnswered() && operation.endedNanos().orElseThrow() == instant);
      lastAnswer = isAnswered ? now : lastAnswer;
    }

    Verdict verdict = AvailabilityChecker.check(history, key -> "p", AvailabilityLimits.NONE);

    Verdicts.assertPassed(verdict);
    assertThat(verdict.figures().get("gap_ns")).isEqualTo(longest);
  }
}
