package dev.isochrone.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.Answer;
import dev.isochrone.chaos.history.Client;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Level;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.history.OperationOutcome;
import dev.isochrone.chaos.history.Provenance;
import dev.isochrone.chaos.result.CheckResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class WaitTimeCheckerTest {
  private static final long SECOND = 1_000_000_000L;
  private static final long FAULTS_FROM = 10 * SECOND;

  private final List<Operation> operations = new ArrayList<>();

  private void addAnswered(String region, Action action, long atSeconds) {
    addAnswered(region, "registers/1", action, atSeconds);
  }

  private void addAnswered(String region, String key, Action action, long atSeconds) {
    Answer answer =
        action.isRead()
            ? new Answer.ReadResult(List.of(), OptionalLong.empty())
            : new Answer.Written(Optional.empty());
    operations.add(
        new Operation(
            operations.size(),
            new Client(1, "", region),
            key,
            action,
            atSeconds * SECOND,
            new OperationOutcome.Ok(atSeconds * SECOND + 1, answer)));
  }

  private WaitTimeChecker checker() {
    History history = new History(new Provenance("x", 1, "x"), operations, List.of());
    return new WaitTimeChecker(history, FAULTS_FROM);
  }

  private Map<String, Boolean> check(int limitSeconds) {
    return checker()
        .check(new TreeMap<>(Map.of("registers", Duration.ofSeconds(limitSeconds))))
        .stream()
        .collect(
            Collectors.toMap(
                CheckResult::name, checkResult -> checkResult.verdict() instanceof Verdict.Passed));
  }

  @Test
  void check_gapInOneRegion_failsOnlyForThatRegion() {
    for (int second = 0; second <= 30; second++) {
      addAnswered("here", new Action.Write("v" + second), second);
      if (second <= 12 || second >= 25) {
        addAnswered("there", new Action.Write("w" + second), second);
      }
    }

    assertThat(check(5)).isEqualTo(Map.of("answered in here", true, "answered in there", false));
    assertThat(check(12))
        .containsEntry("answered in there", true); // 13 s, minus 1 s as before the faults.
  }

  @Test
  void checkKinds_longWait_countsUnlessItIsOverBeforeTheFaults() {
    List.of(0, 8, 9, 12).forEach(at -> addAnswered("here", "shop/over", new Action.Write("a"), at));
    List.of(0, 4, 12).forEach(at -> addAnswered("here", "shop/going", new Action.Write("b"), at));

    assertThat(
            checker()
                .checkKinds("shop", List.of("over", "going"), Optional.of(Duration.ofSeconds(5))))
        .filteredOn(result -> result.verdict() instanceof Verdict.Passed)
        .extracting(CheckResult::name)
        .containsExactly("over answered in here");
  }

  @Test
  void findWaiting_oneKindHasOnlyEarlierAnswers_namesItUntilItIsAnswered() {
    List<String> kinds = List.of("order", "lock");
    addAnswered("here", "shop/lock", new Action.Write("a"), 9);
    addAnswered("here", "shop/order", new Action.Write("b"), 11);
    addAnswered("there", "shop/lock", new Action.Write("c"), 11);

    assertThat(checker().findWaiting("shop", kinds)).contains("shop/lock in here");
    assertThat(checker().findWaiting("shop", /* kinds= */ List.of())).isEmpty();

    addAnswered("here", "shop/lock", new Action.Write("d"), 12);

    assertThat(checker().findWaiting("shop", kinds)).isEmpty();
  }

  @Test
  void findWaiting_lastRequestIsRefused_namesIt() {
    addAnswered("here", new Action.Write("a"), 11);
    operations.add(
        new Operation(
            operations.size(),
            new Client(1, "", "here"),
            "registers/1",
            new Action.Write("b"),
            12 * SECOND,
            new OperationOutcome.Failed(13 * SECOND, "NOT_READY")));

    assertThat(checker().findWaiting("registers", /* kinds= */ List.of()))
        .contains("registers in here");
  }

  @Test
  void check_readsOfAnyReplica_doNotEndAGap() {
    addAnswered("here", new Action.Write("a"), 0);
    for (int second = 1; second < 30; second++) {
      addAnswered("here", new Action.Read(Level.EVENTUAL), second);
    }
    addAnswered("here", new Action.Write("b"), 30);

    assertThat(check(5)).containsEntry("answered in here", false);
  }
}
