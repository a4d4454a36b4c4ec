package dev.isochrone.consensus;

import static dev.isochrone.consensus.GroupTestHarness.texts;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.ProposeOutcome.Applied;
import dev.isochrone.consensus.ProposeOutcome.Reason;
import dev.isochrone.consensus.ProposeOutcome.Refused;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The tests that every implementation of {@link Group} must pass. A subclass provides the group.
 * After each test, no state machine may have recorded a broken guarantee.
 */
public abstract class GroupContract {
  /** Small, so that tests can exceed it. */
  protected static final int ENTRY_BYTES_MAX = 64 * 1024;

  /** Enough concurrent proposals that a second appending thread would change their order. */
  private static final int MANY = 1_000;

  private GroupTestHarness harness;

  /** Starts a group of three members. */
  protected abstract GroupTestHarness threeMembers() throws Exception;

  @BeforeEach
  void startGroup() throws Exception {
    harness = threeMembers();
  }

  @AfterEach
  void checkGuarantees() {
    for (MemberId member : harness.members()) {
      assertThat(harness.stateMachine(member).violations())
          .as("guarantees broken for %s", member)
          .isEmpty();
    }
    harness.close();
  }

  // Log and order

  @Test
  void propose_isAppliedOnAllMembersInSameOrder() {
    MemberId leader = harness.leader();

    List<CompletableFuture<ProposeOutcome>> outcomes = harness.propose(leader, "a", 40);

    assertThat(outcomes).allSatisfy(o -> assertThat(harness.result(o)).isInstanceOf(Applied.class));
    harness.awaitApplied(texts("a", 40));
    assertThat(harness.haveSameEntries()).isTrue();
  }

  @Test
  void logBytes_afterAppend_growsOnAllMembers() {
    MemberId leader = harness.leader();
    List<Long> before = harness.members().stream().map(m -> harness.group(m).logBytes()).toList();

    // More than a log preallocates.
    List<CompletableFuture<ProposeOutcome>> outcomes =
        IntStream.range(0, 20)
            .mapToObj(i -> harness.group(leader).propose(new TestProposal("x".repeat(60_000) + i)))
            .toList();
    assertThat(outcomes).allSatisfy(o -> assertThat(harness.result(o)).isInstanceOf(Applied.class));

    for (int i = 0; i < harness.members().size(); i++) {
      MemberId member = harness.members().get(i);
      long least = before.get(i) + 900_000;
      harness.until(
          "the log of " + member + " grew", () -> harness.group(member).logBytes() >= least);
    }
  }

  /**
   * The watchdog relies on the status to distinguish members that are stuck from members with
   * nothing to do.
   */
  @Test
  void status_stoppedFollower_isReportedAsUnresponsive() {
    MemberId leader = harness.leader();
    List<MemberId> followers = harness.followers(leader);
    Applied last = (Applied) harness.result(harness.group(leader).propose(new TestProposal("x")));
    long index = last.position().index();

    followers.forEach(f ->
        harness.until("the follower is up to date", () -> isUpToDate(harness.group(f), index, 1)));
    harness.until(
        "the leader knows that both followers are up to date",
        () -> isUpToDate(harness.group(leader), index, 2));
    harness.stop(followers.get(0));
    harness.until(
        "the leader has one responsive follower",
        () -> isUpToDate(harness.group(leader), index, 1));
    assertThat(harness.group(leader).status().role())
        .isInstanceOfSatisfying(
            MemberStatus.Leader.class,
            leads -> {
              assertThat(leads.unresponsive()).containsOnlyKeys(followers.get(0));
              assertThat(leads.unresponsive().get(followers.get(0))).isPositive();
            });
    harness.start(followers.get(0));
    harness.until(
        "all followers are responsive", () -> areFollowersResponsive(harness.group(leader)));
  }

  private static boolean areFollowersResponsive(Group<TestProposal> group) {
    return group.status().role() instanceof MemberStatus.Leader leads
        && leads.unresponsive().isEmpty();
  }

  private static boolean isUpToDate(Group<TestProposal> group, long index, int followerCount) {
    MemberStatus at = group.status();
    List<Long> others =
        at.role() instanceof MemberStatus.Leader leads
            ? List.copyOf(leads.followers().values())
            : at.role() instanceof MemberStatus.Follower follows
                ? List.of(follows.leaderCommitIndex())
                : List.of();
    return at.alive()
        && at.appliedIndex() >= index
        && at.appliedIndex() == at.commitIndex()
        && others.equals(Collections.nCopies(followerCount, at.appliedIndex()));
  }

  @Test
  void propose_applied_returnsPositionOfEntry() {
    MemberId leader = harness.leader();

    Applied applied =
        (Applied) harness.result(harness.group(leader).propose(new TestProposal("x")));

    RecordingStateMachine.AppliedEntry line = last(harness.stateMachine(leader).entries());
    assertThat(line.text()).isEqualTo("x");
    assertThat(applied.position()).isEqualTo(line.position());
    assertThat(applied.position().term()).isEqualTo(harness.group(leader).term());
    assertThat(harness.group(leader).commitIndex()).isGreaterThanOrEqualTo(line.position().index());
  }

  @Test
  void propose_validInAnotherTermOnly_isRefused() {
    Group<TestProposal> leader = harness.group(harness.leader());
    long present = leader.term();

    ProposeOutcome late =
        harness.result(leader.propose(new TestProposal("late", term -> term == present - 1)));
    harness.result(leader.propose(new TestProposal("in time", term -> term == present)));

    assertThat(late).isEqualTo(new Refused(Reason.NOT_LEADER, Optional.empty()));
    harness.awaitApplied(List.of("in time"));
  }

  @Test
  void apply_onlyProposerReceivesProposalObject() {
    MemberId leader = harness.leader();
    List<TestProposal> notes =
        IntStream.range(0, 20).mapToObj(i -> new TestProposal("n" + i)).toList();

    notes.stream().map(harness.group(leader)::propose).toList().forEach(harness::result);

    List<TestProposal> testProposals = harness.stateMachine(leader).returnedProposals();
    assertThat(testProposals).hasSameSizeAs(notes);
    for (int i = 0; i < notes.size(); i++) {
      assertThat(testProposals.get(i)).isSameAs(notes.get(i));
    }
    harness.awaitApplied(notes.stream().map(TestProposal::text).toList());
    for (MemberId follower : harness.followers(leader)) {
      assertThat(harness.stateMachine(follower).returnedProposals()).isEmpty();
    }
  }

  @Test
  void onAppend_isCalledInLogOrderAndMayChangeTheEntry() {
    MemberId leader = harness.leader();

    harness.propose(leader, "s", MANY).forEach(harness::result);

    harness.awaitApplied(texts("s", MANY));
    assertThat(harness.stateMachine(leader).appended())
        .extracting(TestProposal::text)
        .isEqualTo(texts("s", MANY));
    List<Long> stamps = IntStream.rangeClosed(1, MANY).mapToObj(i -> (long) i).toList();
    for (MemberId member : harness.members()) {
      assertThat(harness.stateMachine(member).entries())
          .extracting(RecordingStateMachine.AppliedEntry::stamp)
          .isEqualTo(stamps);
    }
  }

  // Refusals

  @Test
  void propose_onFollower_isRefusedWithLeader() {
    MemberId leader = harness.leader();
    MemberId follower = harness.followers(leader).get(0);
    harness.until(
        "the follower knows the leader",
        () -> harness.isLeader(leader) && harness.knowsLeader(follower, leader));

    ProposeOutcome outcome =
        harness.result(harness.group(follower).propose(new TestProposal("no")));

    assertThat(outcome).isEqualTo(new Refused(Reason.NOT_LEADER, Optional.of(leader)));
    assertThat(harness.stateMachine(follower).appended()).isEmpty();
    harness.result(harness.group(leader).propose(new TestProposal("yes")));
    harness.awaitApplied(List.of("yes"));
  }

  @Test
  void propose_tooLarge_isRefusedWithoutLosingLeadership() {
    MemberId leader = harness.leader();
    TestProposal atTheLimit = new TestProposal("x".repeat(ENTRY_BYTES_MAX - Long.BYTES));
    TestProposal beyond = new TestProposal("x".repeat(ENTRY_BYTES_MAX - Long.BYTES + 1));

    assertThat(harness.result(harness.group(leader).propose(beyond)))
        .isEqualTo(new Refused(Reason.TOO_LARGE, Optional.empty()));

    assertThat(harness.stateMachine(leader).appended()).isEmpty();
    assertThat(harness.result(harness.group(leader).propose(atTheLimit)))
        .isInstanceOf(Applied.class);
  }

  @Test
  void propose_afterClose_isRefusedAsClosed() {
    MemberId leader = harness.leader();
    harness.group(leader).close();

    assertThat(harness.result(harness.group(leader).propose(new TestProposal("late"))))
        .isEqualTo(new Refused(Reason.CLOSED, Optional.empty()));
    assertThat(harness.group(leader).isLeader()).isFalse();
  }

  // Leadership

  @Test
  void onLeadershipChange_isCalledAfterEarlierTermsAreApplied() {
    MemberId first = harness.leader();
    harness.propose(first, "p", 25).forEach(harness::result);

    harness.stop(first);
    MemberId second = harness.leader();

    RecordingStateMachine.LeadershipCall call =
        harness.stateMachine(second).lastLeadershipCall().orElseThrow();
    assertThat(call.isLeader()).isTrue();
    assertThat(call.term()).isEqualTo(harness.group(second).term());
    assertThat(call.entriesBefore()).isEqualTo(25);
  }

  @Test
  void leaderStopped_acknowledgedEntriesAreAppliedOnce() {
    MemberId first = harness.leader();
    List<CompletableFuture<ProposeOutcome>> early = harness.propose(first, "a", 20);
    early.forEach(harness::result);
    List<CompletableFuture<ProposeOutcome>> late = harness.propose(first, "b", 20);

    harness.stop(first);
    MemberId second = harness.leader();
    harness.propose(second, "c", 20).forEach(harness::result);
    harness.start(first);

    List<String> acknowledged = new ArrayList<>(texts("a", 20));
    for (int i = 0; i < late.size(); i++) {
      if (harness.result(late.get(i)) instanceof Applied) {
        acknowledged.add("b" + i);
      }
    }
    acknowledged.addAll(texts("c", 20));
    harness.until("all members have applied the same entries", harness::haveSameEntries);
    for (MemberId member : harness.members()) {
      assertThat(harness.stateMachine(member).texts())
          .containsAll(acknowledged)
          .doesNotHaveDuplicates();
    }
  }

  @Test
  void newLeader_hasLaterTermAndIsKnownToFollowers() {
    MemberId first = harness.leader();
    long before = harness.group(first).term();

    harness.stop(first);
    MemberId second = harness.leader();

    assertThat(harness.group(second).term()).isGreaterThan(before);
    MemberId other =
        harness.followers(second).stream().filter(m -> !m.equals(first)).findFirst().get();
    harness.until("the other follower knows the leader", () -> harness.knowsLeader(other, second));
    assertThat(harness.group(other).term()).isEqualTo(harness.group(second).term());
  }

  @Test
  void transfer_changesLeaderAndNotifiesTheOldOne() {
    MemberId first = harness.leader();
    MemberId second = harness.followers(first).get(0);
    harness.result(harness.group(first).propose(new TestProposal("before")));
    harness.awaitApplied(List.of("before"));

    assertThat(harness.result(harness.group(first).transfer(second))).isTrue();

    harness.until("the new leader serves", () -> harness.isLeader(second));
    harness.until(
        "the old leader is notified",
        () ->
            harness
                .stateMachine(first)
                .lastLeadershipCall()
                .filter(r -> !r.isLeader())
                .isPresent());
    assertThat(harness.result(harness.group(second).propose(new TestProposal("after"))))
        .isInstanceOf(Applied.class);
    harness.awaitApplied(List.of("before", "after"));
  }

  @Test
  void transfer_onFollower_isFalse() {
    MemberId leader = harness.leader();
    MemberId follower = harness.followers(leader).get(0);

    assertThat(harness.result(harness.group(follower).transfer(follower))).isFalse();
  }

  @Test
  void members_areEqualOnAllMembersAndAscending() {
    harness.leader();

    for (MemberId member : harness.members()) {
      assertThat(harness.group(member).members())
          .extracting(Member::id)
          .isEqualTo(harness.members());
      assertThat(harness.group(member).self()).isEqualTo(member);
    }
  }

  // Restart

  @Test
  void restart_replaysOnlyAfterDurablePosition() {
    MemberId leader = harness.leader();
    MemberId follower = harness.followers(leader).get(0);
    harness.propose(leader, "d", 10).forEach(harness::result);
    harness.awaitApplied(texts("d", 10));
    harness.stateMachine(follower).persist();
    harness.propose(leader, "e", 10).forEach(harness::result);
    List<String> all = new ArrayList<>(texts("d", 10));
    all.addAll(texts("e", 10));
    harness.awaitApplied(all);

    harness.stop(follower);
    harness.start(follower);

    harness.awaitApplied(all);
    assertThat(harness.stateMachine(follower).textsSinceStart()).isEqualTo(texts("e", 10));
  }

  @Test
  void restartAll_losesNothingAndContinuesStamps() {
    MemberId leader = harness.leader();
    harness.propose(leader, "d", 10).forEach(harness::result);
    harness.members().forEach(m -> harness.stateMachine(m).persist());
    harness.propose(leader, "e", 5).forEach(harness::result);

    harness.stopAll();
    harness.members().forEach(harness::start);
    MemberId next = harness.leader();
    harness.propose(next, "f", 5).forEach(harness::result);

    List<String> all = new ArrayList<>(texts("d", 10));
    all.addAll(texts("e", 5));
    all.addAll(texts("f", 5));
    harness.awaitApplied(all);
    assertThat(harness.stateMachine(next).returnedProposals()).hasSize(5);
  }

  // Confirmation of leadership

  @Test
  void confirmLeadership_isConfirmedOnlyOnLeader() {
    MemberId leader = harness.leader();

    assertThat(harness.result(harness.group(leader).confirmLeadership()))
        .isEqualTo(Confirmation.CONFIRMED);
    for (MemberId follower : harness.followers(leader)) {
      assertThat(harness.result(harness.group(follower).confirmLeadership()))
          .isEqualTo(Confirmation.NOT_CONFIRMED);
    }
  }

  @Test
  void confirmLease_isConfirmedOnlyOnLeader() {
    MemberId leader = harness.leader();

    harness.until(
        "the leader has a lease",
        () -> harness.result(harness.group(leader).confirmLease()) == Confirmation.CONFIRMED);
    for (MemberId follower : harness.followers(leader)) {
      assertThat(harness.result(harness.group(follower).confirmLease()))
          .isEqualTo(Confirmation.NOT_CONFIRMED);
    }
  }

  @Test
  void confirmLeadership_withoutAnswers_isNotConfirmedUntilTheyReturn() {
    MemberId leader = harness.leader();
    harness.setTermQueriesEnabled(leader, false);

    assertThat(harness.result(harness.group(leader).confirmLeadership()))
        .isEqualTo(Confirmation.NOT_CONFIRMED);

    harness.setTermQueriesEnabled(leader, true);
    harness.until(
        "the leadership is confirmed again",
        () ->
            harness.result(harness.group(harness.leader()).confirmLeadership())
                == Confirmation.CONFIRMED);
  }

  @Test
  void confirmLeadership_oneMemberStopped_isConfirmed() {
    MemberId leader = harness.leader();
    harness.stop(harness.followers(leader).get(0));

    assertThat(harness.result(harness.group(leader).confirmLeadership()))
        .isEqualTo(Confirmation.CONFIRMED);
  }

  // Failures and shutdown

  @Test
  void apply_throwsOnFollower_stopsOnlyThatMember() {
    MemberId leader = harness.leader();
    MemberId follower = harness.followers(leader).get(0);
    harness.stateMachine(follower).failOn("bad");

    harness.propose(leader, "g", 3).forEach(harness::result);
    harness.result(harness.group(leader).propose(new TestProposal("bad")));
    harness.propose(leader, "h", 3).forEach(harness::result);

    harness.until("the failure is reported", () -> harness.failure(follower).isPresent());
    assertThat(harness.failure(follower).get()).hasMessageContaining("apply fails");
    assertThat(harness.stateMachine(follower).texts()).isEqualTo(texts("g", 3));
    assertThat(harness.failure(leader)).isEmpty();
    assertThat(harness.result(harness.group(follower).propose(new TestProposal("x"))))
        .isEqualTo(new Refused(Reason.CLOSED, Optional.empty()));
  }

  @Test
  void apply_throwsOnLeader_outcomeIsUnknownAndAnotherLeads() {
    MemberId first = harness.leader();
    harness.stateMachine(first).failOn("bad");

    ProposeOutcome outcome = harness.result(harness.group(first).propose(new TestProposal("bad")));

    assertThat(outcome).isInstanceOf(ProposeOutcome.Unknown.class);
    harness.until("the failure is reported", () -> harness.failure(first).isPresent());
    MemberId second = harness.leader();
    assertThat(second).isNotEqualTo(first);
    assertThat(harness.result(harness.group(second).propose(new TestProposal("on"))))
        .isInstanceOf(Applied.class);
  }

  @Test
  void close_twice_completesPendingFutures() {
    MemberId leader = harness.leader();
    Group<TestProposal> group = harness.group(leader);
    List<CompletableFuture<ProposeOutcome>> pending = harness.propose(leader, "z", 200);
    CompletableFuture<Confirmation> question = group.confirmLeadership();

    group.close();
    group.close();

    assertThat(question).isDone();
    assertThat(group.isLeader()).isFalse();
    List<String> appended =
        harness.stateMachine(leader).appended().stream().map(TestProposal::text).toList();
    for (int i = 0; i < pending.size(); i++) {
      assertThat(pending.get(i)).isDone();
      // A proposal is refused only if onAppend was never called for it.
      boolean refused = pending.get(i).join() instanceof Refused;
      assertThat(appended.contains("z" + i)).as("z%s appended", i).isEqualTo(!refused);
    }
  }

  private static RecordingStateMachine.AppliedEntry last(
      List<RecordingStateMachine.AppliedEntry> lines) {
    return lines.get(lines.size() - 1);
  }
}
