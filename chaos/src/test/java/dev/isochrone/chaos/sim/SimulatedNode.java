package dev.isochrone.chaos.sim;

import dev.isochrone.consensus.MemberId;
import dev.isochrone.hlc.ClockBound;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.replication.driver.RegionInbox;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.partition.loss.TimeGaps;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.replica.ResponseBatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A node of a region. Its wall clock, disks, directory and persisted clock bound survive a crash of
 * the process; everything else is lost. Callbacks from before a crash must be ignored, so they
 * compare the number of the incarnation, which changes with every start and crash.
 */
final class SimulatedNode {
  private static final long TICK_MILLIS = 100;
  private static final long CLOSE_MILLIS = 600;
  private static final long BOUND_MILLIS = 500;

  private final SimulatedCluster cluster;
  private final SimulatedRegion region;
  private final MemberId id;
  private final SimulatedClock wallClock;
  private final List<SimulatedReplica> replicas = new ArrayList<>();
  private final SavedBound boundStore = new SavedBound();
  private boolean isUp;
  private boolean diskFull;
  private int incarnation;
  private ClockBound bound;
  private ResponseBatch responseBatch = new ResponseBatch();
  private @Nullable SimulatedDirectory directory;
  private final Map<Integer, RegionInbox> inboxes = new LinkedHashMap<>(); // by incarnation

  private static final class SavedBound implements ClockBound.Store {
    private HlcTimestamp value = HlcTimestamp.MIN;

    @Override
    public HlcTimestamp load() {
      return value;
    }

    @Override
    public void save(HlcTimestamp bound) {
      value = bound;
    }
  }

  SimulatedNode(SimulatedCluster cluster, SimulatedRegion region, MemberId id) {
    this.cluster = cluster;
    this.region = region;
    this.id = id;
    this.wallClock =
        new SimulatedClock(cluster.scheduler(), cluster.scheduler().between(-100, 100));
    this.bound = openBound();
  }

  private ClockBound openBound() {
    try {
      return ClockBound.open(boundStore, wallClock, HybridClock.OFFSET_MAX);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** Follows a directory, unless the node has a newer one. */
  void learn(SimulatedDirectory next) {
    if (directory == null || next.version() > directory.version()) {
      directory = next;
      if (isUp) {
        replicas.forEach(SimulatedReplica::followDirectory);
      }
    }
  }

  SimulatedDirectory directory() {
    return Objects.requireNonNull(directory);
  }

  /** Starts the process, unless its region is switched off. */
  void start() {
    if (!region.isOn()) {
      return;
    }
    isUp = true;
    int current = ++incarnation;
    bound = openBound();
    responseBatch = new ResponseBatch();
    PartitionReplica.Context clocks =
        new PartitionReplica.Context(
            bound.clock(),
            cluster.scheduler()::nanos,
            responseBatch,
            Keyring.of(),
            TimeGaps.now(bound.clock()));
    replicas.forEach(simulatedReplica -> simulatedReplica.open(clocks));
    region.sharedLog().ifPresent(log -> log.start(id));
    repeat(TICK_MILLIS, current, () -> replicas.forEach(SimulatedReplica::tick));
    repeat(CLOSE_MILLIS, current, () -> replicas.forEach(each -> each.replica().closeTimestamp()));
    repeat(BOUND_MILLIS, current, this::extendBound);
  }

  /** Crashes the process. Data that was not synced is lost, and pending requests get no answer. */
  void crash() {
    cluster.scheduler().trace(id + " crashes");
    cluster.scheduler().count("crashes");
    isUp = false;
    incarnation++;
    replicas.forEach(SimulatedReplica::crash);
  }

  /** Sets whether the disk is full. */
  void setDiskFull(boolean isFull) {
    diskFull = isFull;
  }

  boolean isFull() {
    return diskFull;
  }

  private void extendBound() {
    try {
      bound.extend();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private void repeat(long millis, int ofIncarnation, Runnable work) {
    cluster
        .scheduler()
        .after(
            millis,
            () -> {
              if (isRunning(ofIncarnation)) {
                work.run();
                repeat(millis, ofIncarnation, work);
              }
            });
  }

  /** Returns whether the node is still running in this incarnation. */
  boolean isRunning(int ofIncarnation) {
    return isUp && incarnation == ofIncarnation;
  }

  boolean isUp() {
    return isUp;
  }

  int incarnation() {
    return incarnation;
  }

  RegionInbox inbox() {
    return inboxes.computeIfAbsent(
        incarnation,
        process ->
            new RegionInbox(
                () ->
                    new RegionInbox.Route(
                        region.layout(),
                        cluster
                            .mutationPoints()
                            .delivery(new SimulatedDelivery(cluster, this), region)),
                new SimulatedLoop((millis, task) ->
                    cluster
                        .scheduler()
                        .after(
                            millis,
                            () -> {
                              if (isRunning(process)) {
                                task.run();
                              }
                            }))));
  }

  MemberId id() {
    return id;
  }

  SimulatedRegion region() {
    return region;
  }

  SimulatedClock wallClock() {
    return wallClock;
  }

  HybridClock clock() {
    return bound.clock();
  }

  ResponseBatch responseBatch() {
    return responseBatch;
  }

  List<SimulatedReplica> replicas() {
    return replicas;
  }

  Endpoint endpoint() {
    return new Endpoint(new NodeId(id.name()), "machine", 1);
  }
}
