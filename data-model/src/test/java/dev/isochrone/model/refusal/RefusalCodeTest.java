package dev.isochrone.model.refusal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RefusalCodeTest {
  private static final Region EU_WEST = new Region("eu-west");

  @Test
  void message_tooLong_isCutBetweenCharacters() {
    String globes = "\ud83c\udf0d".repeat(5_000);

    String cut = Refusal.of(RefusalCode.NO_HOME, globes).message();
    String shifted = Refusal.of(RefusalCode.NO_HOME, "x" + globes).message();

    assertThat(cut).hasSizeBetween(400, Refusal.MESSAGE_CHARACTERS_MAX).endsWith("\udf0d...");
    assertThat(shifted).hasSizeBetween(400, Refusal.MESSAGE_CHARACTERS_MAX).endsWith("\udf0d...");
    assertThat(Refusal.of(RefusalCode.NO_HOME, "short").message()).isEqualTo("short");
  }

  @Test
  void numbers_areUnique() {
    assertThat(RefusalCode.values()).extracting(RefusalCode::number).doesNotHaveDuplicates();
    assertThat(RefusalKind.values()).extracting(RefusalKind::number).containsExactly(1, 2, 3, 4, 5);
  }

  @ParameterizedTest
  @EnumSource
  void number_isInHundredOfItsKind(RefusalCode code) {
    assertThat(code.number() / 100).isEqualTo(code.kind().number());
    assertThat(RefusalCode.numbered(code.number())).contains(code);
  }

  /**
   * A request that is refused because of the server's state can succeed later or elsewhere. Clients
   * give up after {@code NEVER}, and an import skips the row.
   */
  @ParameterizedTest
  @EnumSource
  void kind_reasonIsStateOfServer_isNotNever(RefusalCode code) {
    boolean isStateOfServer =
        switch (code) {
          case NOT_LEADER,
              NOT_HOME,
              RULE_CHANGED,
              CORRUPT,
              NOT_TRUSTED,
              NOT_CAUGHT_UP,
              NO_LEADER,
              OVERLOADED,
              CLOCK_STALLED,
              NOT_READY,
              NOT_CONFIRMED,
              HOME_UNREACHABLE,
              WROTE_TOO_LATE,
              DEADLINE_PASSED,
              DISK_FULL,
              CLOCK_BEHIND,
              STALE,
              CHANGES_LOST,
              DIRECTORY_REVERTED,
              REGIONS_UNREACHABLE,
              HOME_MOVED,
              HOME_MOVING,
              REGION_BUSY,
              LOCKED ->
              true;
          // The request asks for something that does not exist, or that its sender ended or used
          // up.
          case INVALID_REQUEST,
              INVALID_KEY,
              INVALID_DOCUMENT,
              NO_SUCH_TABLE,
              NO_HOME,
              TOO_LARGE,
              NOT_SUPPORTED,
              WRONG_CLUSTER,
              NEWER_FORMAT,
              SESSION_EXPIRED,
              ANSWER_FORGOTTEN,
              SEQUENCE_REUSED,
              NO_SINGLE_HOME,
              NOT_RESIDENT,
              REGION_REMOVED,
              NOT_AUTHENTICATED,
              NOT_PERMITTED,
              SUBJECT_ERASED,
              TRANSACTION_ENDED,
              CONSTRAINT_VIOLATED,
              HISTORY_GONE ->
              false;
          case CONDITION_FAILED,
              UNREAD,
              TRANSACTION_CONFLICT,
              DEADLOCK,
              OUTCOME_UNKNOWN,
              TOO_FEW_REGIONS,
              COMMITTED_NOT_APPLIED ->
              false;
        };

    assertThat(code.kind() == RefusalKind.LATER || code.kind() == RefusalKind.ELSEWHERE)
        .isEqualTo(isStateOfServer);
  }

  @ParameterizedTest
  @EnumSource
  void meaningAndNextStep_areWholeSentences(RefusalCode code) {
    assertThat(code.meaning()).matches("[A-Z].*\\.").doesNotContain("|", "\n");
    assertThat(code.nextStep()).matches("[A-Z].*\\.").doesNotContain("|", "\n");
  }

  @ParameterizedTest
  @EnumSource(
      names = {
        "NO_LEADER",
        "HOME_UNREACHABLE",
        "CONDITION_FAILED",
        "TOO_LARGE",
        "NOT_RESIDENT",
        "OUTCOME_UNKNOWN"
      })
  void nextStep_codeThatAlsoRefusesChangesOfTheCluster_assumesNoRowsOrElections(RefusalCode code) {
    assertThat(code.nextStep()).doesNotContainPattern("(?i)\\b(row|read|split|election)\\b");
  }

  @Test
  void numbered_unknownNumber_isEmpty() {
    assertThat(RefusalCode.numbered(199)).isEmpty();
    assertThat(RefusalCode.numbered(0)).isEmpty();
  }

  @Test
  void notLeader_namesTheLeaderOrARetryDelay() {
    Endpoint leader = new Endpoint(new NodeId("n1"), "localhost", 7400);

    Refusal elsewhere = Refusal.notLeader(EU_WEST, Optional.of(leader));
    Refusal later = Refusal.notLeader(EU_WEST, Optional.empty());

    assertThat(elsewhere.code()).isEqualTo(RefusalCode.NOT_LEADER);
    assertThat(elsewhere.endpoint()).contains(leader);
    assertThat(elsewhere.region()).contains(EU_WEST);
    assertThat(later.code()).isEqualTo(RefusalCode.NO_LEADER);
    assertThat(later.kind()).isEqualTo(RefusalKind.LATER);
    assertThat(later.retryAfter()).isPositive();
  }

  @Test
  void notHome_namesHomeRegionAndEpoch() {
    Refusal refusal = Refusal.notHome(EU_WEST, 3);

    assertThat(refusal.kind()).isEqualTo(RefusalKind.ELSEWHERE);
    assertThat(refusal.region()).contains(EU_WEST);
    assertThat(refusal.homeEpoch()).isEqualTo(3);
  }

  @Test
  void refusal_invalidDelayOrEpoch_isRejected() {
    assertThatIllegalArgumentException().isThrownBy(() -> later(Duration.ofMillis(-1)));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> later(Refusal.RETRY_AFTER_MAX.plusMillis(1)));
    assertThat(later(Refusal.RETRY_AFTER_MAX).retryAfter()).isEqualTo(Refusal.RETRY_AFTER_MAX);
    assertThatIllegalArgumentException().isThrownBy(() -> Refusal.notHome(EU_WEST, -1));
  }

  private static Refusal later(Duration retryAfter) {
    return Refusal.later(RefusalCode.OVERLOADED, "queues are full", retryAfter);
  }
}
