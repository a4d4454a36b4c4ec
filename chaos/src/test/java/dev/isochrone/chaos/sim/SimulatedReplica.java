package dev.isochrone.chaos.sim;

import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Residency;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.homes.LateChangeFinder;
import dev.isochrone.zone.partition.replica.DiskRoom;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.retention.PartitionSweeper;
import dev.isochrone.zone.partition.retention.RetentionConfig;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.StoreConfig;
import dev.isochrone.zone.store.history.HistoryConfig;
import dev.isochrone.zone.store.history.HistoryLog;
import dev.isochrone.zone.store.history.MemoryHistoryFiles;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** A replica of a partition on a simulated node. Flushed data survives a crash. */
final class SimulatedReplica {
  private static final StoreConfig CONFIG =
      new StoreConfig(16 << 10, 256 << 10, Duration.ofSeconds(2), 1 << 20, 1 << 30);
  private static final long FLUSH_MAX_MILLIS = 300;

  /** Deletions are forgotten soon, and conflict records never. */
  private static final RetentionConfig RETENTION =
      new RetentionConfig(Duration.ofMillis(500), Duration.ZERO);

  private final SimulatedCluster cluster;
  private final SimulatedPartition partition;
  private final SimulatedNode node;
  private MemoryEngine disk = new MemoryEngine();
  private MemoryHistoryFiles history = new MemoryHistoryFiles();
  private @Nullable PartitionReplica replica;
  private @Nullable SimulatedLinks links;
  private @Nullable PartitionSweeper sweeper;
  private PartitionMetadata partitionMetadata = PartitionMetadata.EMPTY;

  SimulatedReplica(SimulatedCluster cluster, SimulatedPartition partition, SimulatedNode node) {
    this.cluster = cluster;
    this.partition = partition;
    this.node = node;
  }

  void open(PartitionReplica.Context clocks) {
    PartitionStore store =
        PartitionStore.openWithoutThread(
            disk,
            HistoryConfig.inMemory(
                history, table -> Tables.isHomed(table) ? Duration.ofDays(1) : Duration.ZERO),
            CONFIG,
            cluster.scheduler()::nanos,
            new FlushedRecoveryPoints(),
            node.id() + "-" + partition.self().partition(),
            fault -> cluster.scheduler().fail(this + ": a flush failed", fault));
    setMetadata(store.openedMetadata());
    PartitionReplica.GroupFactory join =
        new PartitionReplica.GroupFactory() {
          @Override
          public <P extends Proposal> Group<P> join(ReplicatedStateMachine<P> state) {
            return partition.join(
                node.id(),
                new GenericProposal.GenericStateMachine<>(
                    state, SimulatedReplica.this::onApplied, SimulatedReplica.this::onInstalled),
                clocks.responseBatch());
          }
        };
    try {
      replica =
          PartitionReplica.open(
              store,
              clocks,
              cluster.preamble(partition, node.directory()),
              join,
              diskOf(node),
              opened -> {
                SimulatedLinks simulatedLinks = new SimulatedLinks(cluster, this, opened);
                links = simulatedLinks;
                return simulatedLinks;
              });
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    sweeper =
        new PartitionSweeper(
            replica(),
            () -> FormatLevel.NEWEST,
            RETENTION,
            clocks.clock()::now,
            cluster.scheduler()::nanos,
            // Multi-master rows keep their deletions, which the checkers compare.
            asker ->
                CompletableFuture.completedFuture(
                    cluster.homes().flatMap(homes -> homes.survey(node.region()))),
            new LongAdder());
    scheduleFlush(node.incarnation());
  }

  private void scheduleFlush(int incarnation) {
    cluster
        .scheduler()
        .after(
            cluster.scheduler().between(10, FLUSH_MAX_MILLIS),
            () -> {
              if (node.isRunning(incarnation)) {
                var _ = replica().store().flushStep();
                scheduleFlush(incarnation);
              }
            });
  }

  void followDirectory() {
    replica().follow(cluster.preamble(partition, node.directory()));
  }

  /** Proposes a batch of a peer. Where homes move, the leader looks for late changes first. */
  CompletableFuture<Outcome<ApplyResult.Received>> receive(ChangeBatch batch) {
    if (cluster.homes().isEmpty()) {
      return replica().receive(batch);
    }
    Directory known =
        cluster
            .mutationPoints()
            .classifyingDirectory(cluster.homes().get().directory(node.directory()));
    return new LateChangeFinder(node.region().peer().region(), known)
        .classify(batch, replica().metadata())
        .fold(
            replica()::receive,
            refusal -> CompletableFuture.completedFuture(Outcome.refused(refusal)));
  }

  void crash() {
    partition.group().crash(node.id());
    links().onLeadershipChange(false);
    replica().store().abandon();
    disk = disk.reopened();
    history = history.reopened();
  }

  void tick() {
    replica().tick();
    links().tick();
    if (sweeper != null) {
      cluster.mutationPoints().sweep(sweeper, replica());
    }
  }

  private void onApplied(ByteBuffer entry) {
    PartitionMetadata before = partitionMetadata;
    partitionMetadata = replica().metadata();
    cluster.invariantChecker().onApplied(this, before, partitionMetadata);
    if (cluster.scenario().steps().contains(Scenario.Step.LOSE)) {
      cluster.arrivals().onApplied(partition.self(), entry, before, partitionMetadata);
    }
  }

  private void onInstalled() {
    cluster.scheduler().count("installed");
    HistoryLog log = replica().store().historyLog();
    log.gap().ifPresent(log::abandonGap);
    setMetadata(replica().metadata());
  }

  private void setMetadata(PartitionMetadata metadata) {
    partitionMetadata = metadata;
    cluster.invariantChecker().onOpened(this, metadata);
  }

  SimulatedLinks links() {
    SimulatedLinks opened = links;
    if (opened == null) {
      throw new IllegalStateException(this + " was never opened");
    }
    return opened;
  }

  PartitionReplica replica() {
    PartitionReplica opened = replica;
    if (opened == null) {
      throw new IllegalStateException(this + " was never opened");
    }
    return opened;
  }

  /** Whether a row belongs to this replica, if its region has received it. */
  boolean mustHold(StoredKey key) {
    return partition.holds(key.slot().orElseThrow().number())
        && cluster.residency().of(key.tableId(), partition.region().peer().region()).permission()
            == Residency.Permission.MAY_HOLD;
  }

  SimulatedPartition partition() {
    return partition;
  }

  SimulatedNode node() {
    return node;
  }

  boolean isUp() {
    return node.isUp();
  }

  @Override
  public String toString() {
    return node.id() + "/" + partition.self().partition();
  }

  /** A simulated disk that is full has no room for deletions either. */
  private static DiskRoom diskOf(SimulatedNode node) {
    return new DiskRoom() {
      @Override
      public boolean isFull() {
        return node.isFull();
      }

      @Override
      public boolean isExhausted() {
        return node.isFull();
      }
    };
  }
}
