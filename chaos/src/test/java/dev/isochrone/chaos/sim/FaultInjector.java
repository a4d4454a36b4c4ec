package dev.isochrone.chaos.sim;

import dev.isochrone.consensus.simulation.FaultProfile;
import java.util.List;
import java.util.Optional;

/** Injects random faults into a cluster until it is stopped. */
final class FaultInjector {
  private static final long PAUSE_MAX_MILLIS = 700;
  private static final long DOWN_MAX_MILLIS = 3_000;
  private static final long DISK_FULL_MAX_MILLIS = 4_000;
  private static final FaultProfile BAD_NETWORK = new FaultProfile(60, 3, 3, 30);
  private static final FaultProfile GOOD_NETWORK = new FaultProfile(5, 0, 0, 5);

  private final SimulatedCluster cluster;
  private final SimulationScheduler scheduler;
  private boolean stopped;
  private int faultCount;

  FaultInjector(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
  }

  void start() {
    scheduler.after(
        scheduler.between(1, PAUSE_MAX_MILLIS),
        () -> {
          if (!stopped) {
            faultCount++;
            injectFault(randomRegion());
            start();
          }
        });
  }

  int faultCount() {
    return faultCount;
  }

  private void injectFault(SimulatedRegion region) {
    switch (scheduler.random().nextInt(22)) {
      case 0, 1, 2 -> crash(randomNode(region));
      case 3, 4 -> leader(region).ifPresent(simulatedReplica -> crash(simulatedReplica.node()));
      case 5 -> cut(region);
      case 6 -> leader(region).ifPresent(this::isolate);
      case 7 -> region.lan().heal();
      case 8 -> failPower(region);
      case 9 -> transfer(region);
      case 10 -> cluster.wan().cut(region, randomRegion());
      case 11 -> cluster.wan().heal();
      case 12 -> pause(region, scheduler.chance(50));
      case 13, 14 -> cluster.wan().breakRandomStream();
      case 15 -> randomNode(region).wallClock().jump(scheduler.between(-3_000, 3_000));
      case 16 -> randomNode(region).wallClock().drift(scheduler.between(-20_000, 20_000));
      case 17 -> purge(region);
      case 18 -> region.lan().setFaultProfile(BAD_NETWORK);
      case 19 -> region.lan().setFaultProfile(GOOD_NETWORK);
      case 20 -> fillDisk(randomNode(region));
      case 21 -> leader(region).ifPresent(this::dropChanges);
      default -> throw new AssertionError();
    }
  }

  private void crash(SimulatedNode node) {
    boolean hasMajorityLeft =
        node.region().nodes().stream().filter(SimulatedNode::isUp).count() > 2;
    if (node.isUp() && (hasMajorityLeft || scheduler.chance(20))) {
      crashAndRestart(node);
    }
  }

  private void crashAndRestart(SimulatedNode node) {
    node.crash();
    scheduler.after(
        scheduler.between(50, DOWN_MAX_MILLIS),
        () -> {
          if (!node.isUp()) {
            node.start();
          }
        });
  }

  /**
   * Crashes all nodes of the region, but only in one of three cases, because that ends most of what
   * is in progress.
   */
  private void failPower(SimulatedRegion region) {
    if (scheduler.chance(33)) {
      scheduler.count("power failures");
      region.nodes().stream().filter(SimulatedNode::isUp).forEach(this::crashAndRestart);
    } else {
      region.lan().heal();
    }
  }

  /** Fills the node's disk; an operator makes room later. */
  private void fillDisk(SimulatedNode node) {
    node.setDiskFull(true);
    scheduler.after(scheduler.between(500, DISK_FULL_MAX_MILLIS), () -> node.setDiskFull(false));
  }

  private void cut(SimulatedRegion region) {
    SimulatedNode a = randomNode(region);
    SimulatedNode b = randomNode(region);
    if (scheduler.chance(50)) {
      region.lan().cut(a.id(), b.id());
    } else {
      region.lan().cutOneWay(a.id(), b.id());
    }
  }

  private void isolate(SimulatedReplica leader) {
    for (SimulatedReplica other : leader.partition().replicas()) {
      if (other != leader) {
        leader.partition().region().lan().cut(leader.node().id(), other.node().id());
      }
    }
  }

  private void transfer(SimulatedRegion region) {
    leader(region)
        .ifPresent(simulatedReplica -> {
          var _ =
              simulatedReplica
                  .partition()
                  .group()
                  .member(simulatedReplica.node().id())
                  .transfer(randomNode(region).id())
                  .isDone();
        });
  }

  /** A peer needs a copy of all rows, as if it had been away for too long. */
  private void dropChanges(SimulatedReplica leader) {
    List<SimulatedRegion> peers = leader.node().directory().peersOf(leader.partition().region());
    if (peers.isEmpty() || cluster.scenario().homes() == Scenario.Homes.FAIL_OVER) {
      return;
    }
    scheduler.count("dropped changes");
    leader.links().dropChanges(peers.get(scheduler.random().nextInt(peers.size())).peer().origin());
  }

  /** Changes the operator's request to pause links. The leaders apply it at their next tick. */
  private void pause(SimulatedRegion from, boolean isPaused) {
    for (SimulatedRegion to : cluster.peersOf(from)) {
      if (cluster.wan().isPaused(from, to) != isPaused) {
        cluster.wan().setPaused(from, to, isPaused);
      }
    }
  }

  private void purge(SimulatedRegion region) {
    SimulatedNode node = randomNode(region);
    if (node.isUp()) {
      node.replicas()
          .forEach(simulatedReplica -> simulatedReplica.partition().group().purge(node.id()));
    }
  }

  /** Stops the faults, and repairs everything. */
  void stop() {
    stopped = true;
    scheduler.trace("faults end");
    cluster.wan().stopFaults();
    repair();
  }

  /** Starts all nodes that are down, and repairs networks, clocks and disks. */
  void repair() {
    cluster.wan().heal();
    for (SimulatedRegion region : cluster.regions()) {
      region.lan().setFaultProfile(GOOD_NETWORK);
      region.lan().heal();
      pause(region, false);
      for (SimulatedNode node : region.nodes()) {
        node.wallClock().synchronize();
        node.setDiskFull(false);
        if (!node.isUp()) {
          node.start();
        }
      }
    }
  }

  private SimulatedRegion randomRegion() {
    return scheduler.oneOf(cluster.regions().stream().filter(SimulatedRegion::isOn).toList());
  }

  private SimulatedNode randomNode(SimulatedRegion region) {
    return region.nodes().get(scheduler.random().nextInt(region.nodes().size()));
  }

  private Optional<SimulatedReplica> leader(SimulatedRegion region) {
    List<SimulatedPartition> partitions = region.partitions();
    return partitions.get(scheduler.random().nextInt(partitions.size())).leader();
  }
}
