package dev.isochrone.zone.health.watchdog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.consensus.GroupContext;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.consensus.ratis.ConnectionGate;
import dev.isochrone.consensus.ratis.RatisConfig;
import dev.isochrone.consensus.ratis.RatisNode;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.Origin;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.testing.TestPorts;
import dev.isochrone.zone.partition.Stores;
import dev.isochrone.zone.partition.loss.TimeGaps;
import dev.isochrone.zone.partition.preamble.LogPreamble;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.replica.ResponseBatch;
import dev.isochrone.zone.partition.split.SplitPlan;
import dev.isochrone.zone.store.record.PartitionIdentity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three replicas on Ratis, each with a watchdog with short timeouts. A test can block a replica's
 * apply.
 */
@Tag("ci")
class StuckReplicaTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final GroupId GROUP = new GroupId(new UUID(7, 7));

  private static final WatchdogConfig CONFIG =
      new WatchdogConfig(
          Duration.ofMillis(50),
          Duration.ofSeconds(3),
          Duration.ofSeconds(3),
          Duration.ofSeconds(3),
          Duration.ofSeconds(3),
          Duration.ofSeconds(1),
          100_000);

  private final ScheduledExecutorService scheduler = Executors.newScheduledThreadPool(1);
  private final ExecutorService closeExecutor = Executors.newFixedThreadPool(3);
  private final List<Node> nodes = new ArrayList<>();

  @BeforeEach
  void start(@TempDir Path dir) throws IOException {
    List<Member> members = new ArrayList<>();
    for (int port : TestPorts.free(3)) {
      members.add(new Member(new MemberId("n" + members.size()), "127.0.0.1", port));
    }
    for (Member member : members) {
      nodes.add(new Node(member, members, dir.resolve(member.id().name())));
    }
    var _ =
        scheduler.scheduleWithFixedDelay(
            () -> nodes.forEach(node -> node.replica.tick()), 50, 50, TimeUnit.MILLISECONDS);
    var unusedClosing =
        scheduler.scheduleWithFixedDelay(
            () -> nodes.forEach(node -> node.replica.closeTimestamp()),
            500,
            500,
            TimeUnit.MILLISECONDS);
    await().atMost(TIMEOUT).until(() -> nodes.stream().anyMatch(n -> n.replica.isReadyForWrites()));
  }

  @AfterEach
  void stop() {
    scheduler.shutdownNow();
    nodes.forEach(node -> closeExecutor.execute(node::close));
    closeExecutor.shutdown();
    await().atMost(TIMEOUT).until(closeExecutor::isTerminated);
  }

  @Test
  void watchdog_leaderAppliesNothing_reportsItAsStuck() {
    Node leader = leader();

    leader.applyLock.lock();
    try {
      await().atMost(TIMEOUT).until(() -> !leader.stuck.isEmpty());
    } finally {
      leader.applyLock.unlock();
    }

    assertThat(leader.stuck)
        .singleElement()
        .satisfies(e ->
            assertThat(e)
                .hasMessageContaining("partition 0 is stuck")
                .hasMessageContaining("commits and applies nothing"));
    assertThat(nodes).filteredOn(node -> node != leader).allMatch(node -> node.stuck.isEmpty());
  }

  @Test
  void watchdog_followerAppliesNothing_reportsItAsLaggingUntilItRecovers() {
    Node leader = leader();
    Node follower = nodes.stream().filter(node -> node != leader).findFirst().orElseThrow();

    follower.applyLock.lock();
    try {
      await()
          .atMost(TIMEOUT)
          .until(() -> follower.watchdog.laggingMembers(0).containsKey(follower.id));
      assertThat(follower.watchdog.laggingMembers(0)).hasSize(1);
      assertThat(leader.replica.isReadyForWrites()).isTrue();
    } finally {
      follower.applyLock.unlock();
    }

    await().atMost(TIMEOUT).until(() -> follower.watchdog.laggingMembers(0).isEmpty());
    assertThat(nodes).allMatch(node -> node.stuck.isEmpty());
  }

  private Node leader() {
    return nodes.stream().filter(node -> node.replica.isReadyForWrites()).findFirst().orElseThrow();
  }

  /** One node's server, replica and watchdog. */
  private final class Node {
    /** The replica applies nothing while a test holds this lock. */
    final ReentrantLock applyLock = new ReentrantLock();

    final MemberId id;
    final RatisNode server;
    final PartitionReplica replica;
    final Watchdog watchdog;
    final List<PartitionStuckException> stuck = new CopyOnWriteArrayList<>();

    Node(Member self, List<Member> members, Path dir) throws IOException {
      id = self.id();
      server =
          RatisNode.start(
              RatisConfig.of(self, dir, GroupConfig.DEFAULT), scheduler, ConnectionGate.OPEN);
      replica =
          PartitionReplica.open(
              Stores.inMemory(),
              new PartitionReplica.Context(
                  HybridClock.unbounded(PhysicalClock.system(), HybridClock.OFFSET_MAX),
                  Ticker.system(),
                  new ResponseBatch(),
                  Keyring.of(),
                  TimeGaps.now(
                      HybridClock.unbounded(PhysicalClock.system(), HybridClock.OFFSET_MAX))),
              preamble(),
              groupFactory(members),
              () -> false,
              opened -> new IgnoringListener());
      List<Watchdog.Target> targets =
          List.of(
              new Watchdog.Target(
                  0,
                  id,
                  () ->
                      new ProgressSample(
                          replica.status(),
                          replica.isLeader(),
                          replica.queue().entriesInFlight() > 0,
                          /* isFlushing= */ false),
                  () -> replica.group().resign()));
      watchdog =
          Watchdog.start(
              "dog-" + id, () -> targets, CONFIG, Ticker.system(), new RecordingHandler());
    }

    /**
     * With a peer region, which regularly needs a new closed timestamp, so the leader always has
     * something to commit.
     */
    private LogPreamble preamble() {
      return new LogPreamble(
          new PartitionIdentity(new OriginPartition(new Origin(1), 0), 1, List.of(SlotRange.ALL)),
          List.of(new Origin(2)),
          List.of(),
          0,
          List.of(),
          HomeVersions.NONE,
          0,
          SplitPlan.NONE,
          List.of(),
          /* checksStart= */ false);
    }

    private PartitionReplica.GroupFactory groupFactory(List<Member> members) {
      return new PartitionReplica.GroupFactory() {
        @Override
        public <P extends Proposal> Group<P> join(ReplicatedStateMachine<P> state)
            throws IOException {
          GroupContext context =
              new GroupContext(
                  (member, answer) -> {},
                  member -> {
                    throw new IOException("no state available");
                  },
                  (group, failure) -> {
                    throw new AssertionError(failure);
                  });
          return server.join(
              GROUP, members, new BlockableStateMachine<>(state, applyLock), context);
        }
      };
    }

    void close() {
      watchdog.close();
      server.close();
      replica.kill();
    }

    private final class RecordingHandler implements Watchdog.StuckReplicaHandler {
      @Override
      public void record(PartitionStuckException e) {
        // The test's process continues.
      }

      @Override
      public void terminate(PartitionStuckException e) {
        stuck.add(e);
      }
    }
  }

  private static final class IgnoringListener implements PartitionReplica.Listener {
    @Override
    public void onAnnounced() {
      // Not needed here.
    }

    @Override
    public void onLeadershipChange(boolean isLeader) {
      // Not needed here.
    }
  }

  /** A state machine whose apply waits for a lock. */
  private record BlockableStateMachine<P extends Proposal>(
      ReplicatedStateMachine<P> state, ReentrantLock applyLock)
      implements ReplicatedStateMachine<P> {
    @Override
    public void onAppend(P proposal) {
      state.onAppend(proposal);
    }

    @Override
    public void apply(LogPosition position, ByteBuffer entry, @Nullable P proposal) {
      applyLock.lock();
      try {
        state.apply(position, entry, proposal);
      } finally {
        applyLock.unlock();
      }
    }

    @Override
    public void onLeadershipChange(long term, boolean isLeader) {
      state.onLeadershipChange(term, isLeader);
    }

    @Override
    public LogPosition durableUpTo() {
      return state.durableUpTo();
    }

    @Override
    public LogPosition checkpointedUpTo() {
      return state.checkpointedUpTo();
    }

    @Override
    public StateSource export() throws IOException {
      return state.export();
    }

    @Override
    public void install(StateSource source) throws IOException {
      state.install(source);
    }
  }
}
