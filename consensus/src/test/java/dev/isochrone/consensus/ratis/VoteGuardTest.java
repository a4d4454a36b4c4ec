package dev.isochrone.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupContext;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.ProposeOutcome;
import dev.isochrone.consensus.RecordingStateMachine;
import dev.isochrone.consensus.TestProposal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Member 2 was away while its group began or changed, and its vote is needed. */
@Tag("ci")
@TestInstance(Lifecycle.PER_CLASS)
class VoteGuardTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final long EMPTY = 0;

  private RatisNodes nodes;
  private ManagedChannel toAbsent;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    nodes =
        new RatisNodes(
            4, directory, RatisGroupContractTest.QUICK, RatisGroupContractTest::smallSegments);
    toAbsent =
        NettyChannelBuilder.forAddress(member(2).host(), member(2).port()).usePlaintext().build();
  }

  @AfterAll
  void stop() {
    toAbsent.shutdownNow();
    nodes.close();
  }

  /** It knows all members, none, or not the candidate. */
  @ParameterizedTest
  @ValueSource(strings = {"012", "", "23"})
  void election_absentMemberReturnsAndLeaderFails_bothServe(String known) throws IOException {
    GroupId id = new GroupId(UUID.randomUUID());
    Group<TestProposal> first = join(id, 0, "012", new RecordingStateMachine());
    RecordingStateMachine second = new RecordingStateMachine();
    List<Group<TestProposal>> groups = List.of(first, join(id, 1, "012", second));
    until(
        () -> {
          groups.forEach(group -> group.propose(new TestProposal("a")).join());
          return !second.texts().isEmpty();
        });
    boolean firstLeads = first.isLeader();
    groups.get(firstLeads ? 0 : 1).close();
    Group<TestProposal> survivor = groups.get(firstLeads ? 1 : 0);
    until(() -> !survivor.isLeader());

    RecordingStateMachine absent = new RecordingStateMachine();
    Group<TestProposal> returned = join(id, 2, known, absent);

    until(() -> absent.texts().contains("a"));
    List.of(survivor, returned).forEach(group -> nodes.runInBackground(group::close));
  }

  @Test
  void vote_withoutMembers_isGivenOncePerTermAlsoAfterARestart() throws IOException {
    GroupId id = new GroupId(UUID.randomUUID());
    Group<TestProposal> group = join(id, 2, "", new RecordingStateMachine());

    assertThat(isGranted(id, 0, 5, EMPTY)).isFalse();
    assertThat(isGranted(id, 0, 5, 4)).isTrue();
    group.close();
    group = join(id, 2, "", new RecordingStateMachine());

    assertThat(isGranted(id, 1, 5, 4)).isFalse();
    assertThat(isGranted(id, 1, 4, 3)).isFalse();
    assertThat(isGranted(id, 1, 6, 4)).isTrue();
    nodes.runInBackground(group::close);
  }

  @Test
  void vote_afterTheMemberLeftAndDeletedItsLog_isOnlyForALogWithTheDeletedEntries()
      throws IOException {
    GroupId id = new GroupId(UUID.randomUUID());
    Group<TestProposal> former = join(id, 2, "2", new RecordingStateMachine());
    until(() -> former.propose(new TestProposal("a")).join() instanceof ProposeOutcome.Applied);
    LogPosition end = new LogPosition(former.term(), former.commitIndex());
    former.close();
    nodes.of(member(2).id()).delete(id, () -> {});
    Group<TestProposal> group = join(id, 2, "012", new RecordingStateMachine());

    assertThat(isGranted(id, 0, 5, new LogPosition(end.term(), end.index() - 1))).isFalse();
    assertThat(isGranted(id, 0, 5, end)).isTrue();
    nodes.runInBackground(group::close);
  }

  /** Its log may be better than those of all other members that run. */
  @Test
  @Tag("full")
  void join_stoppedDuringItsAdmission_standsForElection() throws IOException {
    GroupId id = new GroupId(UUID.randomUUID());
    RaftConfigurationProto.Builder admission = RaftConfigurationProto.newBuilder();
    for (int number = 0; number < 4; number++) {
      RaftPeerProto peer = RatisNode.peer(member(number)).getRaftPeerProto();
      admission.addPeers(peer);
      if (number != 2) {
        admission.addOldPeers(peer);
      }
    }
    Group<TestProposal> admitted = join(id, 2, "", new RecordingStateMachine());
    ((RatisGroup<?>) admitted)
        .division()
        .getRaftLog()
        .appendEntry(LogEntryProto.newBuilder().setTerm(1).setConfigurationEntry(admission).build())
        .join();
    admitted.close();

    RatisGroup<?> group = (RatisGroup<?>) join(id, 2, "", new RecordingStateMachine());

    assertThat(group.division().getInfo().getLifeCycleState()).isEqualTo(LifeCycle.State.RUNNING);
    nodes.runInBackground(group::close);
  }

  /** Two such members would begin the history anew. */
  @Test
  void vote_afterTheMemberMissedTheFounding_isOnlyForALogWithEntries() throws IOException {
    GroupId id = new GroupId(UUID.randomUUID());
    nodes.of(member(2).id()).noteMissedFounding(id);
    Group<TestProposal> group = join(id, 2, "012", new RecordingStateMachine());

    assertThat(isGranted(id, 0, 5, EMPTY)).isFalse();
    assertThat(isGranted(id, 0, 6, 4)).isTrue();
    nodes.runInBackground(group::close);
  }

  private boolean isGranted(GroupId id, int candidate, long term, long lastTerm) {
    return isGranted(id, candidate, term, new LogPosition(lastTerm, 0));
  }

  private boolean isGranted(GroupId id, int candidate, long term, LogPosition last) {
    RequestVoteRequestProto request =
        RequestVoteRequestProto.newBuilder()
            .setServerRequest(
                RaftRpcRequestProto.newBuilder()
                    .setRequestorId(ByteString.copyFromUtf8(member(candidate).id().name()))
                    .setReplyId(ByteString.copyFromUtf8(member(2).id().name()))
                    .setRaftGroupId(
                        RaftGroupIdProto.newBuilder()
                            .setId(RaftGroupId.valueOf(id.value()).toByteString())))
            .setCandidateTerm(term)
            .setCandidateLastEntry(
                TermIndexProto.newBuilder().setTerm(last.term()).setIndex(last.index()))
            .build();
    try {
      return RaftServerProtocolServiceGrpc.newBlockingStub(toAbsent)
          .withDeadlineAfter(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
          .requestVote(request)
          .getServerReply()
          .getSuccess();
    } catch (StatusRuntimeException refusedByRatis) {
      return false;
    }
  }

  /** Each digit of {@code known} is a member. */
  private Group<TestProposal> join(GroupId id, int self, String known, RecordingStateMachine state)
      throws IOException {
    GroupContext context =
        new GroupContext(
            (member, answer) -> {},
            member -> {
              throw new IOException("the log is complete");
            },
            (group, failure) -> {});
    List<Member> members = known.chars().mapToObj(digit -> member(digit - '0')).toList();
    return nodes.of(member(self).id()).join(id, members, state, context);
  }

  private Member member(int number) {
    return nodes.members().get(number);
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(PATIENCE).pollInterval(Duration.ofMillis(20)).until(condition);
  }
}
