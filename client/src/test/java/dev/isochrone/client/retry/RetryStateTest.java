package dev.isochrone.client.retry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.testing.ForSeeds;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;

class RetryStateTest {
  private static final Region EU = new Region("eu-west");
  private static final Endpoint A = endpoint("a");
  private static final Endpoint B = endpoint("b");
  private static final Endpoint C = endpoint("c");
  private static final Endpoint NO_CANDIDATE = endpoint("d");
  private static final List<Endpoint> ALL = List.of(A, B, C);
  private static final RetryLimits LIMITS =
      new RetryLimits(3, 5, Duration.ofMillis(100), Duration.ofMillis(400));

  private static final Refusal UNKNOWN = Refusal.of(RefusalCode.OUTCOME_UNKNOWN, "sent");
  private static final Refusal UNREACHABLE = later(RefusalCode.HOME_UNREACHABLE, 0);

  private final RetryState repeatable = new RetryState(LIMITS, () -> 0.0, ALL, true);
  private final RetryState retryState = new RetryState(LIMITS, () -> 0.0, ALL, false);

  @Test
  void start_returnsFirstCandidate() {
    assertThat(retryState.start()).isEqualTo(new RetryStep.Send(A));
  }

  @Test
  void homeMoved_settlesAnUnknownOutcome() {
    Refusal moved = Refusal.of(RefusalCode.HOME_MOVED, "never written");
    assertThat(repeatable.onRefused(UNKNOWN)).isEqualTo(new RetryStep.Send(B));

    assertThat(repeatable.onRefused(moved)).isEqualTo(new RetryStep.RefreshDirectory(B, moved));
    assertThat(repeatable.isUnknown()).isFalse();
  }

  @Test
  void homeMoving_pausesAsLongAsTheServerSays() {
    Refusal moving = later(RefusalCode.HOME_MOVING, 20);
    for (int i = 0; i <= LIMITS.pausesMax(); i++) {
      assertThat(retryState.onRefused(moving))
          .isEqualTo(new RetryStep.SendAfterDelay(A, Duration.ofMillis(20), moving));
    }
  }

  @Test
  void ruleChanged_afterTheHomeHasChanged_refreshesAgain() {
    Refusal changed = Refusal.of(RefusalCode.RULE_CHANGED, "moved");
    RetryStep refresh = new RetryStep.RefreshDirectory(A, changed);
    assertThat(retryState.onRefused(changed)).isEqualTo(refresh);
    retryState.onHomeChanged();

    assertThat(retryState.onRefused(changed)).isEqualTo(refresh);
    assertThat(retryState.onRefused(changed)).isEqualTo(new RetryStep.Fail(changed));
  }

  @Test
  void redirect_toServerOutsideCandidates_isFollowed() {
    retryState.start();

    assertThat(retryState.onRefused(notLeader(NO_CANDIDATE)))
        .isEqualTo(new RetryStep.Send(NO_CANDIDATE));
  }

  @Test
  void redirects_aboveLimit_pause() {
    retryState.start();
    assertThat(retryState.onRefused(notLeader(B))).isEqualTo(new RetryStep.Send(B));
    assertThat(retryState.onRefused(notLeader(A))).isEqualTo(new RetryStep.Send(A));
    assertThat(retryState.onRefused(notLeader(B))).isEqualTo(new RetryStep.Send(B));

    assertThat(retryState.onRefused(notLeader(A)))
        .isEqualTo(new RetryStep.SendAfterDelay(B, Duration.ofMillis(50), notLeader(A)));
  }

  @Test
  void unreachable_triesAllCandidatesBeforePausing() {
    Refusal refusal = later(RefusalCode.HOME_UNREACHABLE, 0);
    retryState.start();
    assertThat(retryState.onRefused(refusal)).isEqualTo(new RetryStep.Send(B));
    assertThat(retryState.onRefused(refusal)).isEqualTo(new RetryStep.Send(C));

    assertThat(retryState.onRefused(refusal))
        .isEqualTo(new RetryStep.SendAfterDelay(A, Duration.ofMillis(50), refusal));
    assertThat(retryState.onRefused(refusal)).isEqualTo(new RetryStep.Send(B));
  }

  @Test
  void clockStalled_triesOtherCandidates() {
    retryState.start();

    assertThat(retryState.onRefused(later(RefusalCode.CLOCK_STALLED, 100)))
        .isEqualTo(new RetryStep.Send(B));
  }

  @Test
  void overloaded_longerServerDelay_isUsed() {
    retryState.start();

    assertThat(retryState.onRefused(later(RefusalCode.OVERLOADED, 10)))
        .isEqualTo(
            new RetryStep.SendAfterDelay(
                A, Duration.ofMillis(50), later(RefusalCode.OVERLOADED, 10)));
    assertThat(retryState.onRefused(later(RefusalCode.OVERLOADED, 700)))
        .isEqualTo(
            new RetryStep.SendAfterDelay(
                A, Duration.ofMillis(700), later(RefusalCode.OVERLOADED, 700)));
  }

  @Test
  void pauses_doubleUpToLimit_thenFail() {
    Refusal busy = later(RefusalCode.OVERLOADED, 0);
    retryState.start();

    for (int millis : new int[] {50, 100, 200, 200, 200}) {
      assertThat(retryState.onRefused(busy))
          .isEqualTo(new RetryStep.SendAfterDelay(A, Duration.ofMillis(millis), busy));
    }
    assertThat(retryState.onRefused(busy)).isEqualTo(new RetryStep.Fail(busy));
  }

  @Test
  void noLeader_onlyEveryFourthPauseDoubles() {
    Refusal electing = later(RefusalCode.NO_LEADER, 0);
    RetryState alone = new RetryState(LIMITS, () -> 0, List.of(A), false);
    for (int millis : new int[] {50, 50, 50, 50, 100}) {
      assertThat(alone.onRefused(electing))
          .isEqualTo(new RetryStep.SendAfterDelay(A, Duration.ofMillis(millis), electing));
    }
  }

  @Test
  void jitter_shortensPauseByUpToHalf() {
    Refusal busy = later(RefusalCode.OVERLOADED, 0);
    RetryState withJitter = new RetryState(LIMITS, () -> 0.5, ALL, false);
    withJitter.start();

    assertThat(withJitter.onRefused(busy))
        .isEqualTo(new RetryStep.SendAfterDelay(A, Duration.ofMillis(75), busy));
  }

  @Test
  void ruleChanged_refreshesDirectoryOnce() {
    Refusal changed = Refusal.of(RefusalCode.RULE_CHANGED, "the rule is version 2");
    retryState.start();
    assertThat(retryState.onRefused(changed)).isEqualTo(new RetryStep.RefreshDirectory(A, changed));
    assertThat(retryState.restart(List.of(C, B))).isEqualTo(new RetryStep.Send(C));

    assertThat(retryState.onRefused(changed)).isEqualTo(new RetryStep.Fail(changed));
  }

  @Test
  void notHome_refreshesDirectory() {
    Refusal moved = Refusal.notHome(new Region("us-east"), 2);
    retryState.start();

    assertThat(retryState.onRefused(moved)).isEqualTo(new RetryStep.RefreshDirectory(A, moved));
  }

  @Test
  void notHome_withEndpoint_isFollowed() {
    retryState.start();

    assertThat(retryState.onRefused(Refusal.notHome(EU, 1, "not resident", NO_CANDIDATE)))
        .isEqualTo(new RetryStep.Send(NO_CANDIDATE));
  }

  @Test
  void corruptReplica_triesNextCandidate() {
    retryState.start();

    assertThat(retryState.onRefused(Refusal.of(RefusalCode.CORRUPT, "checksum")))
        .isEqualTo(new RetryStep.Send(B));
  }

  @Test
  void notTrusted_triesNextCandidateWithoutPause() {
    Refusal notTrusted = Refusal.of(RefusalCode.NOT_TRUSTED, "expired");
    retryState.start();

    assertThat(retryState.onRefused(notTrusted)).isEqualTo(new RetryStep.Send(B));
    assertThat(retryState.onRefused(notTrusted)).isEqualTo(new RetryStep.Send(C));
    assertThat(retryState.onRefused(notTrusted)).isEqualTo(new RetryStep.Fail(notTrusted));
  }

  @Test
  void unknown_notRepeatable_fails() {
    retryState.start();

    assertThat(retryState.onRefused(UNKNOWN)).isEqualTo(new RetryStep.Fail(UNKNOWN));
  }

  @Test
  void unknown_repeatable_triesNextCandidate() {
    repeatable.start();

    assertThat(repeatable.onRefused(UNKNOWN)).isEqualTo(new RetryStep.Send(B));
    assertThat(repeatable.onRefused(UNREACHABLE)).isEqualTo(new RetryStep.Send(C));
    assertThat(repeatable.onRefused(UNKNOWN))
        .isEqualTo(new RetryStep.SendAfterDelay(A, Duration.ofMillis(50), UNKNOWN));
  }

  @Test
  void conditionFailed_afterUnknown_isReported() {
    Refusal failed = Refusal.of(RefusalCode.CONDITION_FAILED, "exists");
    repeatable.start();
    repeatable.onRefused(UNKNOWN);

    assertThat(repeatable.onRefused(failed)).isEqualTo(new RetryStep.Fail(failed));
  }

  /** The write happened, so another attempt could only repeat the wait for other regions. */
  @Test
  void tooFewRegions_isReportedAtOnce() {
    Refusal tooFew = Refusal.of(RefusalCode.TOO_FEW_REGIONS, "only in eu-west");
    repeatable.start();
    repeatable.onRefused(UNKNOWN);

    assertThat(repeatable.onRefused(tooFew)).isEqualTo(new RetryStep.Fail(tooFew));
  }

  /**
   * Once another client has resolved the siblings, the attempt with the unknown outcome may still
   * take effect.
   */
  @Test
  void unread_afterUnknown_staysUnknown() {
    repeatable.start();
    repeatable.onRefused(UNKNOWN);

    assertThat(repeatable.onRefused(Refusal.of(RefusalCode.UNREAD, "siblings")))
        .isEqualTo(new RetryStep.Fail(UNKNOWN));
  }

  @Test
  void permanentRefusal_afterUnknown_staysUnknown() {
    for (RefusalCode code : RefusalCode.values()) {
      if (code.kind() == RefusalKind.NEVER) {
        RetryState state = new RetryState(LIMITS, () -> 0.0, ALL, true);
        state.start();
        state.onRefused(UNKNOWN);
        state.onRefused(UNREACHABLE);

        assertThat(state.onRefused(Refusal.of(code, "no")))
            .as("after %s", code)
            .isEqualTo(new RetryStep.Fail(UNKNOWN));
      }
    }
  }

  @Test
  void finalRefusal_afterUnknown_staysUnknown() {
    repeatable.start();
    assertThat(repeatable.finalRefusal(UNREACHABLE)).isEqualTo(UNREACHABLE);
    assertThat(repeatable.isUnknown()).isFalse();

    repeatable.onRefused(UNKNOWN);
    repeatable.onRefused(UNREACHABLE);

    assertThat(repeatable.finalRefusal(UNREACHABLE)).isEqualTo(UNKNOWN);
    assertThat(repeatable.isUnknown()).isTrue();
  }

  @Test
  void sessionExpired_isRenewedOnce() {
    Refusal expired = Refusal.of(RefusalCode.SESSION_EXPIRED, "idle");
    repeatable.start();
    repeatable.onRefused(notLeader(B));

    assertThat(repeatable.onRefused(expired)).isEqualTo(new RetryStep.RenewSession(B));
    assertThat(repeatable.onRefused(expired)).isEqualTo(new RetryStep.Fail(expired));
  }

  @ForSeeds(500)
  void randomRefusals_requestEndsWithinBoundedAttempts(long seed) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    boolean repeatable = random.nextBoolean();
    RetryState state = new RetryState(LIMITS, random::nextDouble, ALL, repeatable);
    // Per round: each candidate and the redirects; a new directory or session adds one attempt.
    int attemptsMax = (LIMITS.pausesMax() + 2) * (ALL.size() + LIMITS.redirectsMax()) + 1;

    RetryStep step = state.start();
    int attempts = 0;
    boolean unknown = false;
    while (!(step instanceof RetryStep.Fail)) {
      attempts++;
      assertThat(attempts).isLessThanOrEqualTo(attemptsMax);
      Refusal refusal = anyRefusal(random);
      unknown |= refusal.kind() == RefusalKind.UNKNOWN;
      step = state.onRefused(refusal);
      if (step instanceof RetryStep.RefreshDirectory) {
        step = state.restart(ALL);
      } else if (step instanceof RetryStep.RenewSession) {
        assertThat(refusal.code()).isEqualTo(RefusalCode.SESSION_EXPIRED);
        assertThat(unknown).isFalse();
      } else if (step instanceof RetryStep.Fail end) {
        assertThat(end.refusal().kind() == RefusalKind.UNKNOWN)
            .isEqualTo(unknown && refusal.code() != RefusalCode.CONDITION_FAILED);
      } else {
        assertThat(continues(refusal, repeatable)).as("after %s", refusal.code()).isTrue();
      }
    }
  }

  private static boolean continues(Refusal refusal, boolean repeatable) {
    return switch (refusal.kind()) {
      case ELSEWHERE, LATER -> true;
      case UNKNOWN -> repeatable;
      case READ_AGAIN, NEVER -> false;
    };
  }

  private static Refusal readAgain(RandomGenerator random) {
    return Refusal.of(
        random.nextBoolean() ? RefusalCode.CONDITION_FAILED : RefusalCode.UNREAD, "read it");
  }

  private static Refusal anyRefusal(RandomGenerator random) {
    return switch (random.nextInt(24)) {
      case 0, 20 -> UNKNOWN;
      case 21 -> Refusal.of(RefusalCode.SESSION_EXPIRED, "idle");
      case 22 -> random.nextBoolean() ? UNKNOWN : Refusal.of(RefusalCode.TOO_LARGE, "large");
      case 23 -> random.nextBoolean() ? UNREACHABLE : readAgain(random);
      case 1 -> Refusal.of(RefusalCode.RULE_CHANGED, "rule");
      case 2, 3, 4, 5, 6, 7 -> notLeader(ALL.get(random.nextInt(ALL.size())));
      case 8, 9, 10 -> later(RefusalCode.OVERLOADED, 0);
      case 11, 12, 13 -> later(RefusalCode.NO_LEADER, 20);
      default -> later(RefusalCode.HOME_UNREACHABLE, 0);
    };
  }

  private static Refusal notLeader(Endpoint leader) {
    return Refusal.notLeader(EU, Optional.of(leader));
  }

  private static Refusal later(RefusalCode code, int millis) {
    return Refusal.later(code, "later", Duration.ofMillis(millis));
  }

  private static Endpoint endpoint(String node) {
    return new Endpoint(new NodeId(node), "127.0.0.1", 7_400);
  }
}
