package dev.isochrone.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.Confirmation;
import dev.isochrone.consensus.DismissedException;
import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.ProposeOutcome;
import dev.isochrone.consensus.ProposeOutcome.Applied;
import dev.isochrone.consensus.StateTransfer;
import dev.isochrone.consensus.TestProposal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members of a group are replaced while it works. */
@Tag("ci")
@TestInstance(Lifecycle.PER_CLASS)
class MemberChangesTest {
  /** Enough to fill several segments. */
  private static final int PURGED_ENTRIES = 1_300;

  /** A hook of Ratis, before a follower handles a request to install a state. */
  private static final String INSTALL_REQUEST = "RaftServerImpl.installSnapshot";

  private RatisNodes nodes;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    nodes =
        new RatisNodes(
            4, directory, RatisGroupContractTest.CONFIG, RatisGroupContractTest::smallSegments);
  }

  @AfterAll
  void stop() {
    nodes.close();
  }

  @Test
  void changeMembers_underLoad_newMemberReplacesOld() throws IOException {
    try (RatisGroupHarness harness = threeOfFour()) {
      MemberId leader = harness.leader();
      MemberId leaves = harness.followers(leader).get(0);
      MemberId joins = nodes.members().get(3).id();
      List<CompletableFuture<ProposeOutcome>> proposed =
          new ArrayList<>(harness.propose(leader, "a", 100));

      harness.start(joins);
      CompletableFuture<?> change = replace(harness, leaves, joins);
      while (!change.isDone()) {
        proposed.addAll(harness.propose(harness.leader(), "b" + proposed.size() + "-", 1));
        harness.result(proposed.get(proposed.size() - 1));
      }

      assertThat(proposed)
          .allSatisfy(o -> assertThat(harness.result(o)).isInstanceOf(Applied.class));
      harness.until(
          "the new member has all entries",
          () -> harness.stateMachine(joins).texts().size() == proposed.size());
      assertThat(harness.stateMachine(joins).violations()).isEmpty();

      // It counts, and the former member doesn't.
      harness.forget(leaves);
      MemberId third =
          harness.members().stream()
              .filter(member -> !member.equals(leader) && !member.equals(joins))
              .findAny()
              .get();
      harness.stop(third);
      harness.start(third);
      assertThat(harness.result(harness.group(harness.leader()).propose(new TestProposal("c"))))
          .isInstanceOf(Applied.class);
    }
  }

  /** Otherwise a leader could miss that the new members have elected another one. */
  @Test
  void confirmLeadership_afterChange_asksNewMembers() {
    try (RatisGroupHarness harness = threeOfFour()) {
      MemberId leader = harness.leader();
      MemberId leaves = harness.followers(leader).get(0);
      MemberId stays = harness.followers(leader).get(1);
      MemberId joins = nodes.members().get(3).id();
      harness.start(joins);
      harness.result(replace(harness, leaves, joins));

      harness.setTermQueriesEnabled(stays, false);
      assertThat(harness.result(harness.group(leader).confirmLeadership()))
          .isEqualTo(Confirmation.CONFIRMED);
      harness.setTermQueriesEnabled(joins, false);
      assertThat(harness.result(harness.group(leader).confirmLeadership()))
          .isEqualTo(Confirmation.NOT_CONFIRMED);
    }
  }

  /** It keeps its votes, and needs the complete state again. */
  @Test
  void changeMembers_formerMemberJoinsAgain_hasAllEntries() throws IOException {
    try (RatisGroupHarness harness = threeOfFour()) {
      MemberId leader = harness.leader();
      MemberId leaves = harness.followers(leader).get(0);
      MemberId joins = nodes.members().get(3).id();
      harness.start(joins);
      harness.result(replace(harness, leaves, joins));
      harness.forget(leaves);
      harness.fill("a", 10);

      harness.start(leaves);
      harness.result(replace(harness, joins, leaves));

      harness.until(
          "the member has all entries", () -> harness.stateMachine(leaves).texts().size() == 10);
      assertThat(harness.failure(leaves)).isEmpty();
    }
  }

  /**
   * A member that was away learns it from the leader's answer, and one that was not from its log.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void changeMembers_removedMember_stopsAsDismissed(boolean isAway) {
    try (RatisGroupHarness harness = threeOfFour()) {
      MemberId leader = harness.leader();
      MemberId leaves = harness.followers(leader).get(0);
      List<Member> staying =
          harness.group(leader).members().stream().filter(m -> !m.id().equals(leaves)).toList();
      if (isAway) {
        harness.stop(leaves);
      }

      harness.result(harness.group(leader).changeMembers(staying));
      if (isAway) {
        harness.start(leaves);
      }

      harness.until("the member has stopped", () -> harness.failure(leaves).isPresent());
      assertThat(harness.failure(leaves)).containsInstanceOf(DismissedException.class);
    }
  }

  /**
   * A follower hears the request to install a state, and no later one. The members change before it
   * gets that state. With the state and the former members, it could lead and undo the change.
   */
  @Test
  void changeMembers_unheardDuringAFetch_stateWaitsForTheMembers() {
    CompletableFuture<Void> requested = new CompletableFuture<>();
    CompletableFuture<Void> changed = new CompletableFuture<>();
    UnaryOperator<StateTransfer> firstIsSlow =
        transfer ->
            from -> {
              if (requested.complete(null)) {
                changed.join();
              }
              return transfer.fetch(from);
            };
    try (RatisGroupHarness harness =
        new RatisGroupHarness(nodes, nodes.members().subList(0, 3), firstIsSlow)) {
      MemberId away = harness.followers(harness.leader()).get(0);
      harness.stop(away);
      harness.fill("a", PURGED_ENTRIES);
      for (MemberId mayLead : harness.followers(away)) {
        harness.until(
            "applied", () -> harness.stateMachine(mayLead).texts().size() == PURGED_ENTRIES);
        harness.purge(mayLead);
      }
      harness.start(away);
      harness.result(requested);
      loseInstallRequests(harness, away);
      harness.start(nodes.members().get(3).id());
      harness.until(
          "four members",
          () ->
              harness
                  .result(harness.group(harness.leader()).changeMembers(nodes.members()))
                  .isEmpty());
      harness.fill("b", 1);
      for (MemberId source : harness.followers(away)) {
        harness.until("applied", () -> harness.stateMachine(source).texts().contains("b0"));
      }

      changed.complete(null);
      var follower = (RatisGroup<?>) harness.group(away);
      harness.until(
          "the attempt has ended",
          () ->
              !follower.ratisStateMachine().isInstalling()
                  || harness.stateMachine(away).installs() > 0);

      assertThat(follower.members()).hasSize(3);
      assertThat(harness.stateMachine(away).installs()).isZero();

      CodeInjectionForTesting.remove(INSTALL_REQUEST);
      harness.until("installed", () -> harness.stateMachine(away).texts().contains("b0"));

      assertThat(follower.members()).hasSize(4);
    } finally {
      changed.complete(null);
      CodeInjectionForTesting.remove(INSTALL_REQUEST);
    }
  }

  private static void loseInstallRequests(RatisGroupHarness harness, MemberId member) {
    CodeInjectionForTesting.put(
        INSTALL_REQUEST,
        (self, leader, request) -> {
          if (request[0] instanceof InstallSnapshotRequestProto install
              && harness.isAddressedTo(member, install.getServerRequest())) {
            throw new IllegalStateException("the request is lost");
          }
          return false;
        });
  }

  @Test
  void changeMembers_sendingToAMemberHasFailed_doesNotWaitForThatMember() {
    try (RatisGroupHarness harness = threeOfFour()) {
      MemberId away = harness.followers(harness.leader()).get(0);
      harness.stop(away);
      harness.result(failNextAppend(harness, away));
      harness.start(nodes.members().get(3).id());

      assertThat(harness.result(harness.group(harness.leader()).changeMembers(nodes.members())))
          .isEmpty();
    }
  }

  @Test
  void changeMembers_sendingToTheNewMemberHasFailed_itGetsEntries() {
    try (RatisGroupHarness harness = threeOfFour()) {
      MemberId joins = nodes.members().get(3).id();
      CompletableFuture<Void> failed = failNextAppend(harness, joins);
      harness.start(joins);
      harness.result(replace(harness, harness.followers(harness.leader()).get(0), joins));
      harness.fill("a", 1);

      assertThat(failed).isDone();
      harness.until("the entry arrives", () -> harness.stateMachine(joins).texts().contains("a0"));
    }
  }

  /** The leader's thread for this member throws once, as when a purge removes what it reads. */
  private static CompletableFuture<Void> failNextAppend(RatisGroupHarness harness, MemberId to) {
    CompletableFuture<Void> failed = new CompletableFuture<>();
    CodeInjectionForTesting.put(
        GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST,
        (self, none, request) -> {
          if (request[0] instanceof AppendEntriesRequestProto append
              && harness.isAddressedTo(to, append.getServerRequest())
              && failed.complete(null)) {
            CodeInjectionForTesting.remove(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST);
            throw new IllegalStateException("the entry is purged");
          }
          return false;
        });
    return failed;
  }

  /** A member that has not joined yet must not stand for election, whatever it knows. */
  @Test
  void join_withoutMembers_neverLeads() {
    try (RatisGroupHarness harness = threeOfFour()) {
      MemberId joins = nodes.members().get(3).id();
      harness.start(joins);
      harness.propose(harness.leader(), "a", 10).forEach(harness::result);

      Group<TestProposal> group = harness.group(joins);
      assertThat(group.term()).isZero();
      assertThat(group.settledMembers()).contains(Set.of());
    }
  }

  /** Each letter is a member, and the first one leads. */
  @ParameterizedTest
  @ValueSource(
      strings = {"abc abcd abd", "abc abcf acf", "ab abc ac", "abc ac a", "a ab abc", "a ab b"})
  void step_leadsToTarget(String path) {
    List<String> steps = List.of(path.split(" "));
    List<RaftPeer> target = peers(steps.get(steps.size() - 1));
    for (int i = 1; i < steps.size(); i++) {
      List<RaftPeer> current = peers(steps.get(i - 1));
      assertThat(MemberChanges.step(current, target, RaftPeerId.valueOf("a")))
          .containsExactlyInAnyOrderElementsOf(peers(steps.get(i)));
    }
  }

  private static List<RaftPeer> peers(String members) {
    return members
        .chars()
        .mapToObj(member -> RaftPeer.newBuilder().setId(Character.toString(member)).build())
        .toList();
  }

  private RatisGroupHarness threeOfFour() {
    return new RatisGroupHarness(nodes, nodes.members().subList(0, 3), transfer -> transfer);
  }

  /** Replaces a member, and repeats failed attempts. */
  private CompletableFuture<Void> replace(
      RatisGroupHarness harness, MemberId leaves, MemberId joins) {
    Group<TestProposal> leader = harness.group(harness.leader());
    Set<MemberId> target =
        Stream.concat(
                leader.members().stream().map(Member::id).filter(id -> !id.equals(leaves)),
                Stream.of(joins))
            .collect(Collectors.toSet());
    List<Member> members =
        nodes.members().stream().filter(member -> target.contains(member.id())).toList();
    return leader
        .changeMembers(members)
        .thenCompose(problem ->
            problem.isEmpty() && leader.settledMembers().equals(Optional.of(target))
                ? CompletableFuture.completedFuture(null)
                : replace(harness, leaves, joins));
  }
}
