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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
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
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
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
  private Path disk;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    nodes =
        new RatisNodes(
            4, directory, RatisGroupContractTest.CONFIG, RatisGroupContractTest::smallSegments);
    disk = directory.resolve(member(2).id().name());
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
    until(() -> {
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
    LogPosition end = write(former);
    Group<TestProposal> group = rejoin(former);

    assertThat(isGranted(id, 0, 5, new LogPosition(end.term(), end.index() - 1))).isFalse();
    assertThat(isGranted(id, 0, 5, end)).isTrue();
    nodes.runInBackground(group::close);
  }

  /**
   * The former members would elect a leader without the deleted entries, or it would do so alone.
   */
  @ParameterizedTest
  @ValueSource(strings = {"012", "2"})
  void join_stoppedWhileItReplaysItsFormerMembership_waitsForTheDeletedEntries(String former)
      throws IOException {
    GroupId id = new GroupId(UUID.randomUUID());
    Group<TestProposal> group = join(id, 2, "2", new RecordingStateMachine());
    LogPosition end = write(group);
    group = rejoin(group);
    storeMembers(group, former, "");
    group.close();

    group = join(id, 2, "", new RecordingStateMachine());

    assertThat(isGranted(id, 0, 5, new LogPosition(end.term(), end.index() - 1))).isFalse();
    assertThat(lifeCycle(group)).isEqualTo(LifeCycle.State.STARTING);
    assertThat(isGranted(id, 0, 6, end)).isTrue();
    nodes.runInBackground(group::close);
  }

  /** The leader fails after the others have stored the admission, and before the member has. */
  @Test
  void vote_endOfDeletedLogIsUnknown_isForALogWithTheCommitsOfTheAdmittingLeader()
      throws IOException {
    GroupId id = new GroupId(UUID.randomUUID());
    Group<TestProposal> group = rejoinWithUnknownEnd(id, 4);
    beginAdmission(id, new LogPosition(3, 2)); // A deposed leader knows too little.
    assertThat(isGranted(id, 1, 4, new LogPosition(3, 9))).isFalse();
    beginAdmission(id, new LogPosition(4, 7));
    group.close();

    group = join(id, 2, "", new RecordingStateMachine());

    assertThat(isGranted(id, 1, 5, new LogPosition(4, 6))).isFalse();
    assertThat(isGranted(id, 1, 5, new LogPosition(4, 8))).isTrue();
    nodes.runInBackground(group::close);
  }

  @Test
  void join_admittedAgainInTheTermOfItsDeletedLog_standsForElection() throws IOException {
    GroupId id = new GroupId(UUID.randomUUID());
    Group<TestProposal> leader = join(id, 0, "0", new RecordingStateMachine());
    long term = write(leader).term();
    Group<TestProposal> admitted = rejoinWithUnknownEnd(id, term);
    assertThat(leader.changeMembers(List.of(member(0), member(2))).join()).isEmpty();
    assertThat(write(leader).term()).isEqualTo(term);
    leader.close();
    admitted.close();

    Group<TestProposal> group = join(id, 2, "", new RecordingStateMachine());

    assertThat(lifeCycle(group)).isEqualTo(LifeCycle.State.RUNNING);
    assertThat(new GroupFiles(RatisNode.groupsIn(disk), id).deletedUpTo())
        .as("a later cut is judged like that of any member")
        .isEqualTo(LogPosition.START);
    nodes.runInBackground(group::close);
  }

  /** Its log may be better than those of all other members that run. */
  @Test
  @Tag("full")
  void join_stoppedDuringItsAdmission_standsForElection() throws IOException {
    GroupId id = new GroupId(UUID.randomUUID());
    Group<TestProposal> admitted = join(id, 2, "", new RecordingStateMachine());
    storeMembers(admitted, "0123", "013");
    admitted.close();

    Group<TestProposal> group = join(id, 2, "", new RecordingStateMachine());

    assertThat(lifeCycle(group)).isEqualTo(LifeCycle.State.RUNNING);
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

  /** Returns the end of the log. */
  private static LogPosition write(Group<TestProposal> leader) {
    until(() -> leader.propose(new TestProposal("a")).join() instanceof ProposeOutcome.Applied);
    return new LogPosition(leader.term(), leader.commitIndex());
  }

  private Group<TestProposal> rejoin(Group<TestProposal> former) throws IOException {
    former.close();
    nodes.of(member(2).id()).delete(former.id(), () -> {});
    return join(former.id(), 2, "012", new RecordingStateMachine());
  }

  /** The member deletes a log that is empty, as after it has fetched a state. */
  private Group<TestProposal> rejoinWithUnknownEnd(GroupId id, long term) throws IOException {
    Group<TestProposal> former = join(id, 2, "", new RecordingStateMachine());
    assertThat(isGranted(id, 0, term, 1)).isTrue();
    return rejoin(former);
  }

  /** Stores a change of the members as the first entry. */
  private void storeMembers(Group<?> group, String next, String previous) {
    RaftConfigurationProto.Builder members =
        RaftConfigurationProto.newBuilder()
            .addAllPeers(peers(next))
            .addAllOldPeers(peers(previous));
    ((RatisGroup<?>) group)
        .division()
        .getRaftLog()
        .appendEntry(LogEntryProto.newBuilder().setTerm(1).setConfigurationEntry(members).build())
        .join();
  }

  private List<RaftPeerProto> peers(String digits) {
    return members(digits).stream().map(m -> RatisNode.peer(m).getRaftPeerProto()).toList();
  }

  private static LifeCycle.State lifeCycle(Group<?> group) {
    return ((RatisGroup<?>) group).division().getInfo().getLifeCycleState();
  }

  /** Sends the first heartbeat of member 0, which leads and has committed this entry. */
  private void beginAdmission(GroupId id, LogPosition committed) {
    StreamRecorder answers = new StreamRecorder();
    StreamObserver<AppendEntriesRequestProto> requests =
        RaftServerProtocolServiceGrpc.newStub(toAbsent).appendEntries(answers);
    requests.onNext(
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(request(id, 0))
            .setLeaderTerm(committed.term())
            .setInitializing(true)
            .addCommitInfos(
                CommitInfoProto.newBuilder()
                    .setServer(peers("0").get(0))
                    .setCommitIndex(committed.index()))
            .build());
    assertThat(answers.first).succeedsWithin(PATIENCE);
    requests.onCompleted();
  }

  private static final class StreamRecorder implements StreamObserver<AppendEntriesReplyProto> {
    final CompletableFuture<AppendEntriesReplyProto> first = new CompletableFuture<>();

    @Override
    public void onNext(AppendEntriesReplyProto answer) {
      first.complete(answer);
    }

    @Override
    public void onError(Throwable error) {
      first.completeExceptionally(error);
    }

    @Override
    public void onCompleted() {}
  }

  private RaftRpcRequestProto.Builder request(GroupId id, int from) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(ByteString.copyFromUtf8(member(from).id().name()))
        .setReplyId(ByteString.copyFromUtf8(member(2).id().name()))
        .setRaftGroupId(
            RaftGroupIdProto.newBuilder().setId(RaftGroupId.valueOf(id.value()).toByteString()));
  }

  private boolean isGranted(GroupId id, int candidate, long term, long lastTerm) {
    return isGranted(id, candidate, term, new LogPosition(lastTerm, 0));
  }

  private boolean isGranted(GroupId id, int candidate, long term, LogPosition last) {
    RequestVoteRequestProto request =
        RequestVoteRequestProto.newBuilder()
            .setServerRequest(request(id, candidate))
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
    return nodes.of(member(self).id()).join(id, members(known), state, context);
  }

  private List<Member> members(String digits) {
    return digits.chars().mapToObj(digit -> member(digit - '0')).toList();
  }

  private Member member(int number) {
    return nodes.members().get(number);
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(PATIENCE).pollInterval(Duration.ofMillis(20)).until(condition);
  }
}
