package dev.isochrone.consensus.ratis;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.isochrone.consensus.Confirmation;
import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.consensus.GroupContext;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.ProposeOutcome;
import dev.isochrone.consensus.ProposeOutcome.Applied;
import dev.isochrone.consensus.ProposeOutcome.Reason;
import dev.isochrone.consensus.ProposeOutcome.Refused;
import dev.isochrone.consensus.RecordingStateMachine;
import dev.isochrone.consensus.TestProposal;
import dev.isochrone.testing.TestPorts;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.util.AwaitForSignal;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a node with single-member groups, for cases that {@link
 * dev.isochrone.consensus.GroupContract} does not cover.
 */
@TestInstance(Lifecycle.PER_CLASS)
@Tag("ci")
class RatisNodeTest {
  private static final GroupContext ALONE =
      new GroupContext(
          (member, answer) -> {
            throw new AssertionError("there are no other members");
          },
          member -> {
            throw new IOException("there are no other members");
          },
          (group, cause) -> {
            throw new AssertionError(cause);
          });

  private static final int PENDING_MAX = 4;

  private final ScheduledExecutorService scheduler = Executors.newScheduledThreadPool(1);
  private RatisConfig config;
  private RatisNode node;
  private GroupId id;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    config = config(directory, TestPorts.free());
    node = RatisNode.start(config, scheduler, ConnectionGate.OPEN);
  }

  @BeforeEach
  void newGroup() {
    id = new GroupId(UUID.randomUUID());
  }

  @AfterAll
  void stop() {
    node.close();
    scheduler.shutdownNow();
  }

  @Test
  void start_withGate_closesWhatTheGateRefusesOrDrops(@TempDir Path other) throws Exception {
    record Kept(CompletionStage<?> spoken, CompletionStage<?> closed, Runnable close) {}
    CompletableFuture<Kept> first = new CompletableFuture<>();
    ConnectionGate onlyOne =
        (spoken, closed, close) -> first.complete(new Kept(spoken, closed, close));
    int port = TestPorts.free();

    RatisNode gated = RatisNode.start(config(other, port), scheduler, onlyOne);
    try (gated;
        Socket kept = new Socket(InetAddress.getLoopbackAddress(), port);
        Socket refused = new Socket(InetAddress.getLoopbackAddress(), port)) {
      refused.setSoTimeout(60_000);
      assertThat(refused.getInputStream().read()).as("closed before gRPC greets").isEqualTo(-1);
      assertThat(first.join().spoken()).isNotDone();

      kept.getOutputStream().write('P');
      assertThat(first.join().spoken()).succeedsWithin(Duration.ofMinutes(1));
      first.join().close().run();
      assertThat(first.join().closed()).succeedsWithin(Duration.ofMinutes(1));
    }
  }

  @Test
  void start_portInUse_failsWithoutExitingTheProcess(@TempDir Path other) throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      RatisConfig same = config(other, taken.getLocalPort());

      assertThatThrownBy(() -> RatisNode.start(same, scheduler, ConnectionGate.OPEN))
          .isInstanceOf(AddressInUseException.class)
          .hasMessageContaining("127.0.0.1:" + taken.getLocalPort());
    }
    // Ratis' own handler would exit the process. Awaitility sets one while another test waits.
    assertThat(String.valueOf(Thread.getDefaultUncaughtExceptionHandler()))
        .doesNotContain("org.apache.ratis");
  }

  @Test
  void start_notLoopbackWithoutTls_fails(@TempDir Path other) {
    RatisConfig everywhere =
        RatisConfig.of(
            new Member(new MemberId("m0"), "0.0.0.0", 7402), other, RatisGroupContractTest.CONFIG);

    assertThatThrownBy(() -> RatisNode.start(everywhere, scheduler, ConnectionGate.OPEN))
        .isInstanceOf(InsecureAddressException.class)
        .hasMessageContaining("0.0.0.0")
        .hasMessageContaining("isochrone cert");
  }

  @Test
  void restart_continuesFromDisk() throws IOException {
    RecordingStateMachine first = new RecordingStateMachine();
    Group<TestProposal> group = node.join(id, List.of(config.listen()), first, ALONE);
    until(group::isLeader);
    long term = group.term();
    assertThat(group.propose(new TestProposal("one")).join()).isInstanceOf(Applied.class);
    assertThat(group.confirmLeadership().join()).isEqualTo(Confirmation.CONFIRMED);

    node.close();
    node.close();
    node = RatisNode.start(config, scheduler, ConnectionGate.OPEN);

    assertThat(group.isLeader()).isFalse();
    assertThat(first.lastLeadershipCall())
        .map(RecordingStateMachine.LeadershipCall::isLeader)
        .contains(false);
    RecordingStateMachine second = first.afterCrash();
    Group<TestProposal> next = node.join(id, List.of(config.listen()), second, ALONE);
    until(next::isLeader);
    assertThat(next.term()).isGreaterThan(term);
    assertThat(second.texts()).containsExactly("one");
    assertThat(second.returnedProposals()).isEmpty();
  }

  @Test
  void join_twice_isRejected() throws IOException {
    node.join(id, List.of(config.listen()), new RecordingStateMachine(), ALONE);

    assertThatThrownBy(
            () -> node.join(id, List.of(config.listen()), new RecordingStateMachine(), ALONE))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void join_againBeforeAnyElection_takesTheNewMembers() throws IOException {
    Member absent = new Member(new MemberId("absent"), "127.0.0.1", TestPorts.free());
    node.join(id, List.of(config.listen(), absent), new RecordingStateMachine(), ALONE).close();

    Group<TestProposal> group =
        node.join(id, List.of(config.listen()), new RecordingStateMachine(), ALONE);

    until(group::isLeader);
  }

  @Test
  void join_stateWithoutLog_fails() throws IOException {
    RecordingStateMachine stateMachine = new RecordingStateMachine();
    Group<TestProposal> group = node.join(id, List.of(config.listen()), stateMachine, ALONE);
    until(group::isLeader);
    group.propose(new TestProposal("kept")).join();
    stateMachine.persist();
    GroupId other = new GroupId(UUID.randomUUID());

    assertThatThrownBy(
            () -> node.join(other, List.of(config.listen()), stateMachine.afterCrash(), ALONE))
        .isInstanceOf(LogLostException.class);
    List<Member> others = List.of(new Member(new MemberId("another"), "127.0.0.1", 1));
    assertThatThrownBy(() -> node.join(other, others, new RecordingStateMachine(), ALONE))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void applySignal_replaced_wakesTheApplyThread() throws IOException {
    Group<TestProposal> group =
        node.join(id, List.of(config.listen()), new RecordingStateMachine(), ALONE);
    until(group::isLeader);
    AtomicBoolean isWaiting = new AtomicBoolean();
    AtomicBoolean isSignalled = new AtomicBoolean();
    ApplySignal.replace(
        ((RatisGroup<TestProposal>) group).division(),
        new AwaitForSignal(id) {
          @Override
          public boolean await(long time, TimeUnit unit) throws InterruptedException {
            isWaiting.set(true);
            return super.await(time, unit);
          }

          @Override
          public void signal() {
            isSignalled.set(true);
            super.signal();
          }
        });
    until(isWaiting::get);

    assertThat(group.propose(new TestProposal("one")).join()).isInstanceOf(Applied.class);

    until(isSignalled::get);
  }

  @Test
  void limitLogs_manyLogs_givesThemSmallSegments(@TempDir Path directory) throws IOException {
    Member member = new Member(new MemberId("m0"), "127.0.0.1", TestPorts.free());
    RatisConfig usual = RatisConfig.of(member, directory, GroupConfig.DEFAULT);
    try (RatisNode own = RatisNode.start(usual, scheduler, ConnectionGate.OPEN)) {
      own.limitLogs(/* logs= */ 16, /* segmentsBytesMax= */ 16 << 20, Long.MAX_VALUE);
      Group<TestProposal> group = own.join(id, List.of(member), new RecordingStateMachine(), ALONE);
      until(group::isLeader);

      Collections.nCopies(6, "x".repeat(500_000))
          .forEach(text -> group.propose(new TestProposal(text)).join());

      File log = RatisNode.groupsIn(usual.directory()).resolve(id + "/current").toFile();
      assertThat(log.list((in, name) -> name.startsWith("log_"))).hasSize(3);
    }
  }

  /** Ratis deletes segments in the order of its writes, so a write shows what came before it. */
  @Test
  void propose_afterCheckpointOfLongLog_doesNotWaitForWholePurge(@TempDir Path directory)
      throws IOException {
    Member member = new Member(new MemberId("m0"), "127.0.0.1", TestPorts.free());
    RatisConfig usual = RatisConfig.of(member, directory, GroupConfig.DEFAULT);
    File log = RatisNode.groupsIn(usual.directory()).resolve(id + "/current").toFile();
    IntSupplier segments =
        () -> requireNonNull(log.list((in, name) -> name.startsWith("log_"))).length;
    try (RatisNode own = RatisNode.start(usual, scheduler, ConnectionGate.OPEN)) {
      RecordingStateMachine state = new RecordingStateMachine();
      Group<TestProposal> group = own.join(id, List.of(member), state, ALONE);
      until(group::isLeader);
      Consumer<String> write = text -> group.propose(new TestProposal(text)).join();
      Collections.nCopies(56, "x".repeat(1_000_000)).forEach(write);
      Collections.nCopies(RatisStateMachine.PURGE_EVERY - 2 - 56, "x").forEach(write);
      state.persist();
      state.checkpoint();
      assertThat(segments.getAsInt()).isEqualTo(7);

      Collections.nCopies(3, "x").forEach(write); // The first one starts the purge.
      assertThat(segments.getAsInt()).isBetween(4, 6);

      Collections.nCopies(4, "x").forEach(write);
      until(() -> segments.getAsInt() == 1);
    }
  }

  @Test
  void join_longLogSinceCheckpoint_shelvesItUntilItIsNeededOrPurged(@TempDir Path directory)
      throws IOException {
    RatisConfig small = config(directory, TestPorts.free(), /* segmentBytesMax= */ 1_024);
    List<Member> members = List.of(small.listen());
    List<String> texts =
        IntStream.range(0, 4 * RatisNode.KEPT_SEGMENTS).mapToObj(i -> "x".repeat(800) + i).toList();
    GroupId continued = new GroupId(UUID.randomUUID());
    try (RatisNode own = RatisNode.start(small, scheduler, ConnectionGate.OPEN)) {
      RecordingStateMachine first = new RecordingStateMachine();
      Group<TestProposal> group = own.join(id, members, first, ALONE);
      until(group::isLeader);
      texts.forEach(text -> group.propose(new TestProposal(text)).join());
      first.persist();
      group.close();

      Group<TestProposal> restarted = own.join(id, members, first.afterCrash(), ALONE);
      until(restarted::isLeader);
      assertThat(shelvedFiles(small, id)).isGreaterThan(RatisNode.KEPT_SEGMENTS);

      // The new group finds the files as a crash leaves them, and has lost its state.
      own.found(continued, id, first.durableUpTo());
      RecordingStateMachine recovered = new RecordingStateMachine();
      until(own.join(continued, members, recovered, ALONE)::isLeader);
      assertThat(recovered.texts()).isEqualTo(texts);

      restarted.close();
      assertThat(shelvedFiles(small, id)).as("after a clean stop").isZero();

      RecordingStateMachine last = first.afterCrash();
      until(own.join(id, members, last, ALONE)::isLeader);
      assertThat(shelvedFiles(small, id)).isPositive();
      last.checkpoint();
      until(() -> shelvedFiles(small, id) == 0);
    }
  }

  private static long shelvedFiles(RatisConfig config, GroupId group) throws IOException {
    Path log = RatisNode.groupsIn(config.directory()).resolve(group.toString()).resolve("current");
    try (Stream<Path> files = Files.list(log)) {
      return files.filter(file -> file.getFileName().toString().startsWith("shelved_")).count();
    }
  }

  @Test
  void propose_tooManyPending_isOverloaded() throws IOException {
    RecordingStateMachine stateMachine = new RecordingStateMachine();
    Group<TestProposal> group = node.join(id, List.of(config.listen()), stateMachine, ALONE);
    until(group::isLeader);

    List<CompletableFuture<ProposeOutcome>> outcomes =
        IntStream.range(0, 100).mapToObj(i -> group.propose(new TestProposal("n" + i))).toList();

    long refused =
        outcomes.stream()
            .map(CompletableFuture::join)
            .filter(outcome -> outcome instanceof Refused r && r.reason() == Reason.OVERLOADED)
            .count();
    assertThat(refused).isPositive();
    assertThat(stateMachine.appended()).hasSize((int) (100 - refused));
    assertThat(group.propose(new TestProposal("later")).join()).isInstanceOf(Applied.class);
  }

  @Test
  void write_fromOtherClient_isRejected() throws IOException {
    RecordingStateMachine stateMachine = new RecordingStateMachine();
    Group<TestProposal> group = node.join(id, List.of(config.listen()), stateMachine, ALONE);
    until(group::isLeader);
    RaftPeer peer =
        RaftPeer.newBuilder().setId("m0").setAddress("127.0.0.1:" + config.listen().port()).build();
    try (RaftClient otherClient =
        RaftClient.newBuilder()
            .setProperties(new RaftProperties())
            .setRaftGroup(RaftGroup.valueOf(RaftGroupId.valueOf(id.value()), peer))
            .setRetryPolicy(RetryPolicies.noRetry())
            .build()) {
      assertThatThrownBy(() -> otherClient.io().send(Message.valueOf("from outside")))
          .isInstanceOf(StateMachineException.class);
    }
    assertThat(group.propose(new TestProposal("from inside")).join()).isInstanceOf(Applied.class);
    assertThat(stateMachine.texts()).containsExactly("from inside");
  }

  private static RatisConfig config(Path directory, int port) {
    return config(directory, port, 8 << 20);
  }

  private static RatisConfig config(Path directory, int port, int segmentBytesMax) {
    RatisConfig wide =
        RatisConfig.of(
            new Member(new MemberId("m0"), "127.0.0.1", port),
            directory,
            RatisGroupContractTest.CONFIG);
    return new RatisConfig(
        wide.listen(),
        wide.directory(),
        wide.groups(),
        segmentBytesMax,
        PENDING_MAX,
        wide.pendingBytesMax(),
        wide.confirmationsMax(),
        wide.tls());
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(10)).until(condition);
  }
}
