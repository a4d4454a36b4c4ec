package dev.isochrone.consensus.simulation;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.leadership.MemberMover;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A move whose new member is not ready, so that the leader waits. */
class MemberMoverTest {
  private final SimulatedGroupHarness harness =
      new SimulatedGroupHarness(1, 3, GroupConfig.DEFAULT, FaultProfile.FAIR);
  private final MemberMover mover =
      new MemberMover(member -> new CompletableFuture<>(), event -> {});
  private Group<?> leader;

  @BeforeEach
  void beginMove() {
    harness.simulation().runFor(10_000);
    leader = harness.group(harness.simulatedGroup().leader().orElseThrow());
    assertThat(mover.advance(leader, members("m0", "m1", "n2"))).isFalse();
  }

  @Test
  void advance_newMemberIsStillWanted_keepsTheLeader() {
    assertThat(mover.advance(leader, members("m0", "n1", "n2"))).isFalse();

    assertThat(leader.isLeader()).isTrue();
  }

  @Test
  void advance_newMemberIsNoLongerWanted_resigns() {
    assertThat(mover.advance(leader, members("m0", "m1", "o2"))).isFalse();

    assertThat(leader.isLeader()).isFalse();
  }

  @Test
  void advance_aMemberIsSilent_resigns() {
    harness.stop(
        harness.members().stream().filter(id -> !id.equals(leader.self())).findAny().orElseThrow());
    harness.simulation().runFor(10_000);
    assertThat(leader.isLeader()).isTrue();

    assertThat(mover.advance(leader, members("m0", "n1", "n2"))).isFalse();

    assertThat(leader.isLeader()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void advance_leavingMemberIsSilent_removesItOnlyIfTheNewOneIsReady(boolean isReady) {
    Optional<String> problem = isReady ? Optional.empty() : Optional.of("it is down");
    MemberMover next = new MemberMover(member -> completedFuture(problem), event -> {});
    List<MemberId> followers =
        harness.members().stream().filter(id -> !id.equals(leader.self())).toList();
    harness.stop(followers.get(0));
    harness.simulation().runFor(10_000);

    assertThat(next.advance(leader, members(leader.self().name(), followers.get(1).name(), "n2")))
        .isFalse();
    harness.simulation().runFor(10_000);

    assertThat(leader.members()).hasSize(isReady ? 2 : 3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void advance_stayingMemberLacksPartOfItsState_removesNoMember(boolean isIncomplete) {
    MemberMover next = new MemberMover(member -> completedFuture(Optional.empty()), event -> {});
    MemberId staying =
        harness.members().stream().filter(id -> !id.equals(leader.self())).findAny().orElseThrow();

    assertThat(
            next.advance(
                leader, members(leader.self().name(), staying.name()), member -> isIncomplete))
        .isFalse();
    harness.simulation().runFor(10_000);

    assertThat(leader.members()).hasSize(isIncomplete ? 3 : 2);
  }

  @Test
  void advance_stayingMemberHasJustRestarted_handsOverToAnother() {
    MemberMover next = new MemberMover(member -> completedFuture(Optional.empty()), event -> {});
    List<MemberId> followers =
        harness.members().stream().filter(id -> !id.equals(leader.self())).sorted().toList();
    List<Member> target = members(followers.get(0).name(), followers.get(1).name());
    harness.stop(followers.get(0));
    harness.simulation().runFor(10_000);
    assertThat(next.advance(leader, target)).isFalse();
    harness.start(followers.get(0));
    harness.simulation().runFor(10_000);

    assertThat(next.advance(leader, target)).isFalse();
    harness.simulation().runFor(10_000);

    assertThat(harness.simulatedGroup().leader()).contains(followers.get(1));
  }

  private static List<Member> members(String... names) {
    return Stream.of(names).map(name -> new Member(new MemberId(name), "127.0.0.1", 1)).toList();
  }
}
