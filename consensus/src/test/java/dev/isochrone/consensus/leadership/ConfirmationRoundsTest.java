package dev.isochrone.consensus.leadership;

import static dev.isochrone.consensus.Confirmation.CONFIRMED;
import static dev.isochrone.consensus.Confirmation.NOT_CONFIRMED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.consensus.Confirmation;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.leadership.ConfirmationRounds.Action;
import dev.isochrone.consensus.leadership.ConfirmationRounds.Action.CompleteWaiters;
import dev.isochrone.consensus.leadership.ConfirmationRounds.Action.RequestTerm;
import dev.isochrone.testing.ForSeeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConfirmationRoundsTest {
  private static final MemberId A = new MemberId("a");
  private static final MemberId B = new MemberId("b");
  private static final MemberId C = new MemberId("c");
  private static final MemberId D = new MemberId("d");

  private Membership members = Membership.of(List.of(A, B, C));
  private final ConfirmationRounds<String> rounds = new ConfirmationRounds<>(() -> members, 3);

  @Test
  void join_notLeading_isNotConfirmedImmediately() {
    assertThat(rounds.join("x")).containsExactly(complete(NOT_CONFIRMED, "x"));
  }

  @Test
  void join_noRoundRunning_startsOneWithAllMembers() {
    rounds.onElected(7);

    assertThat(rounds.join("x"))
        .containsExactly(new RequestTerm<>(1, A), new RequestTerm<>(1, B), new RequestTerm<>(1, C));
  }

  @Test
  void onTermReceived_majorityWithSameTerm_isConfirmed() {
    rounds.onElected(7);
    rounds.join("x");

    assertThat(rounds.onTermReceived(1, A, 7)).isEmpty();
    assertThat(rounds.onTermReceived(1, C, 7)).containsExactly(complete(CONFIRMED, "x"));
  }

  @Test
  void onTermReceived_repeatedAnswer_countsOnce() {
    rounds.onElected(7);
    rounds.join("x");

    rounds.onTermReceived(1, A, 7);
    assertThat(rounds.onTermReceived(1, A, 7)).isEmpty();
  }

  @Test
  void onTermReceived_notAMember_isIgnored() {
    rounds.onElected(7);
    rounds.join("x");

    rounds.onTermReceived(1, A, 7);
    assertThat(rounds.onTermReceived(1, new MemberId("z"), 7)).isEmpty();
  }

  @Test
  void onTermReceived_laterTerm_isNotConfirmed() {
    rounds.onElected(7);
    rounds.join("x");

    rounds.onTermReceived(1, A, 7);
    assertThat(rounds.onTermReceived(1, B, 8)).containsExactly(complete(NOT_CONFIRMED, "x"));
  }

  @Test
  void onTermReceived_earlierTermsFromMajority_isNotConfirmed() {
    rounds.onElected(7);
    rounds.join("x");

    assertThat(rounds.onTermReceived(1, B, 6)).isEmpty();
    assertThat(rounds.onTermReceived(1, C, 6)).isEmpty();
    assertThat(rounds.onTermReceived(1, A, 7)).containsExactly(complete(NOT_CONFIRMED, "x"));
  }

  @Test
  void join_roundRunning_sharesTheNextRound() {
    rounds.onElected(7);
    rounds.join("x");
    assertThat(rounds.join("y")).isEmpty();
    assertThat(rounds.join("z")).isEmpty();

    rounds.onTermReceived(1, A, 7);
    List<Action<String>> ended = rounds.onTermReceived(1, B, 7);

    assertThat(ended)
        .containsExactly(
            complete(CONFIRMED, "x"), new RequestTerm<>(2, A), new RequestTerm<>(2, B));
    rounds.onTermReceived(2, A, 7);
    assertThat(rounds.onSlow(2)).containsExactly(new RequestTerm<>(2, C));
    assertThat(rounds.onTermReceived(2, C, 7)).containsExactly(complete(CONFIRMED, "y", "z"));
  }

  @Test
  void join_afterAMajorityHasAnswered_asksOnlyThatUntilItDisagrees() {
    rounds.onElected(7);
    int questions = 0;
    for (int round = 1; round <= ConfirmationRounds.ROUNDS_PER_RACE; round++) {
      questions += rounds.join("x").size();
      rounds.onTermReceived(round, A, 7);
      assertThat(rounds.onTermReceived(round, C, 7)).containsExactly(complete(CONFIRMED, "x"));
    }
    assertThat(questions).isEqualTo(2 * ConfirmationRounds.ROUNDS_PER_RACE + 2);

    rounds.join("y");
    long round = rounds.runningRound().orElseThrow();

    assertThat(rounds.onTermReceived(round, B, 7)).as("an answer to no question").isEmpty();
    assertThat(rounds.onTermReceived(round, C, 6)).containsExactly(new RequestTerm<>(round, B));
  }

  @Test
  void onTermReceived_earlierRound_isIgnored() {
    rounds.onElected(7);
    rounds.join("x");
    rounds.join("y");
    rounds.onTimeout(1);

    assertThat(rounds.onTermReceived(1, A, 7)).isEmpty();
    assertThat(rounds.onTermReceived(1, B, 7)).isEmpty();
    assertThat(rounds.onTermReceived(2, A, 7)).isEmpty();
    assertThat(rounds.onTermReceived(2, B, 7)).contains(complete(CONFIRMED, "y"));
  }

  @Test
  void onTimeout_endsOnlyTheRunningRound() {
    rounds.onElected(7);
    rounds.join("x");
    rounds.join("y");

    assertThat(rounds.onTimeout(1)).startsWith(complete(NOT_CONFIRMED, "x"));
    assertThat(rounds.onTimeout(1)).isEmpty();
  }

  @Test
  void onLeadershipLost_completesAllWaiters() {
    rounds.onElected(7);
    rounds.join("x");
    rounds.join("y");

    assertThat(rounds.onLeadershipLost(7)).containsExactly(complete(NOT_CONFIRMED, "x", "y"));
    assertThat(rounds.onTermReceived(1, A, 7)).isEmpty();
    assertThat(rounds.onTermReceived(1, B, 7)).isEmpty();
    assertThat(rounds.join("z")).containsExactly(complete(NOT_CONFIRMED, "z"));
  }

  @Test
  void onLeadershipLost_earlierTerm_isIgnored() {
    rounds.onElected(7);
    rounds.onLeadershipLost(7);
    rounds.onElected(9);
    rounds.join("x");

    assertThat(rounds.onLeadershipLost(7)).isEmpty();
    rounds.onTermReceived(1, A, 9);
    assertThat(rounds.onTermReceived(1, B, 9)).contains(complete(CONFIRMED, "x"));
  }

  @Test
  void onElected_newTerm_endsTheRunningRound() {
    rounds.onElected(7);
    rounds.join("x");
    rounds.onTermReceived(1, A, 7);

    assertThat(rounds.onElected(9)).containsExactly(complete(NOT_CONFIRMED, "x"));
    assertThatThrownBy(() -> rounds.onElected(9)).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void join_tooManyWaiters_isNotConfirmedImmediately() {
    rounds.onElected(7);
    rounds.join("running");
    rounds.join("1");
    rounds.join("2");
    rounds.join("3");

    assertThat(rounds.join("4")).containsExactly(complete(NOT_CONFIRMED, "4"));
  }

  @Test
  void onTermReceived_singleMember_isMajority() {
    ConfirmationRounds<String> alone = new ConfirmationRounds<>(() -> Membership.of(List.of(A)), 3);
    alone.onElected(1);
    alone.join("x");

    assertThat(alone.onTermReceived(1, A, 1)).contains(complete(CONFIRMED, "x"));
  }

  @Test
  void onTermReceived_membersChange_needsMajorityOfBothSets() {
    rounds.onElected(7);
    members = new Membership(Set.of(A, B, C, D), Set.of(A, B, C));
    rounds.join("x");

    assertThat(rounds.onTermReceived(1, A, 7)).isEmpty();
    assertThat(rounds.onTermReceived(1, C, 7)).isEmpty();
    assertThat(rounds.onTermReceived(1, D, 7)).contains(complete(CONFIRMED, "x"));
  }

  @Test
  void onTermReceived_formerMember_doesNotCount() {
    rounds.onElected(7);
    members = Membership.of(List.of(A, B, D));
    rounds.join("x");

    assertThat(rounds.onTermReceived(1, A, 7)).isEmpty();
    assertThat(rounds.onTermReceived(1, C, 7)).isEmpty();
  }

  /**
   * Tests the claim proved in the class comment of {@link ConfirmationRounds} with random
   * schedules. Terms grow arbitrarily, and a later leader commits as soon as a majority is in its
   * term. Answers are read at one time and arrive at another, twice or never. If a request is
   * confirmed, no later leader had committed anything when it was made.
   */
  @ForSeeds(2_000)
  void confirmed_randomSchedules_noLaterLeaderHadCommitted(long seed) {
    Schedule schedule = new Schedule(seed);
    for (int i = 0; i < 400; i++) {
      schedule.next();
    }
    assertThat(schedule.completedCount).isEqualTo(schedule.requestCount - schedule.open.size());
  }

  private static final class Schedule {
    private record PendingAnswer(long round, int member, long term) {}

    private final RandomGenerator random;
    private final long[] terms;
    private final ConfirmationRounds<Integer> rounds;
    private final List<Action.RequestTerm<Integer>> questions = new ArrayList<>();
    private final List<PendingAnswer> answers = new ArrayList<>();
    private final List<Integer> open = new ArrayList<>();
    private final long leaderTerm = 5;
    private boolean laterCommitted;
    private final List<Boolean> committedAtQuestion = new ArrayList<>();
    private int requestCount;
    private int completedCount;

    Schedule(long seed) {
      random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
      int count = random.nextInt(1, 6);
      terms = new long[count];
      Arrays.fill(terms, leaderTerm - 1);
      Arrays.fill(terms, 0, count / 2 + 1, leaderTerm); // the members that voted for the leader
      List<MemberId> members =
          IntStream.range(0, count).mapToObj(i -> new MemberId("m" + i)).toList();
      rounds = new ConfirmationRounds<>(() -> Membership.of(members), 100);
      rounds.onElected(leaderTerm);
    }

    void next() {
      switch (random.nextInt(13)) {
        case 0, 1, 2 -> ask();
        case 3, 4, 5 -> readTerm();
        case 6, 7, 8 -> arrive();
        case 9 -> perform(rounds.onTimeout(rounds.runningRound().orElse(0)));
        case 10 -> increaseTerm();
        case 11 -> commitLater();
        case 12 -> perform(rounds.onSlow(rounds.runningRound().orElse(0)));
        default -> throw new AssertionError();
      }
    }

    private void ask() {
      committedAtQuestion.add(laterCommitted);
      open.add(requestCount);
      perform(rounds.join(requestCount++));
    }

    private void readTerm() {
      if (!questions.isEmpty()) {
        Action.RequestTerm<Integer> question = questions.get(random.nextInt(questions.size()));
        int member = Integer.parseInt(question.member().name().substring(1));
        answers.add(new PendingAnswer(question.round(), member, terms[member]));
        if (random.nextBoolean()) { // otherwise it will be answered again
          questions.remove(question);
        }
      }
    }

    private void arrive() {
      if (!answers.isEmpty()) {
        PendingAnswer answer = answers.get(random.nextInt(answers.size()));
        perform(
            rounds.onTermReceived(
                answer.round(), new MemberId("m" + answer.member()), answer.term()));
      }
    }

    /** Usually sets the leader's term, so that majorities occur. */
    private void increaseTerm() {
      int member = random.nextInt(terms.length);
      terms[member] = Math.max(terms[member], leaderTerm + (random.nextInt(8) == 0 ? 1 : 0));
    }

    private void commitLater() {
      long later = Arrays.stream(terms).filter(term -> term > leaderTerm).count();
      laterCommitted |= later > terms.length / 2;
    }

    private void perform(List<Action<Integer>> actions) {
      for (Action<Integer> action : actions) {
        if (action instanceof Action.RequestTerm<Integer> question) {
          questions.add(question);
        } else if (action instanceof Action.CompleteWaiters<Integer> answer) {
          answer.waiters().forEach(waiter -> check(waiter, answer.confirmation()));
        }
      }
    }

    private void check(Integer waiter, Confirmation confirmation) {
      assertThat(open.remove(/* element */ waiter)).as("completed exactly once").isTrue();
      completedCount++;
      if (confirmation == CONFIRMED) {
        assertThat(committedAtQuestion.get(waiter)).isFalse();
      }
    }
  }

  private static Action<String> complete(Confirmation confirmation, String... waiters) {
    return new CompleteWaiters<>(List.of(waiters), confirmation);
  }
}
