package dev.isochrone.chaos.sim;

import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.zone.partition.OriginFrontier;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/** Cuts regions off, fails them over, brings them back, and ends their failovers. */
final class SimulatedFailovers {
  private static final long PAUSE_MAX_MILLIS = 4_000;
  private static final long TAIL_MAX_MILLIS = 1_200;
  private static final long CHECK_MILLIS = 200;

  /** A region has lost its rows at this home version. */
  record Failover(int version, SimulatedRegion region) {}

  private final SimulatedCluster cluster;
  private final SimulationScheduler scheduler;
  private final SimulatedHomes homes;
  private final List<Failover> all = new ArrayList<>();

  /** Regions that get no directories. */
  private final List<SimulatedRegion> away = new ArrayList<>();

  SimulatedFailovers(SimulatedCluster cluster, SimulatedHomes homes) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.homes = homes;
  }

  void start() {
    scheduleFailure();
    endFailovers();
  }

  List<Failover> all() {
    return all;
  }

  boolean isAway(SimulatedRegion region) {
    return away.contains(region);
  }

  /** Returns whether all regions are back, and all failovers have ended. */
  boolean isDone() {
    return away.isEmpty() && cluster.directory().homes().failovers().isEmpty();
  }

  private void scheduleFailure() {
    scheduler.after(scheduler.between(1, PAUSE_MAX_MILLIS), this::cutOff);
  }

  /** Returns the regions that may become heirs. */
  private List<SimulatedRegion> healthy() {
    SortedMap<Region, Integer> marked = cluster.directory().homes().failovers();
    return cluster.regions().stream()
        .filter(region -> !isAway(region) && !marked.containsKey(region.peer().region()))
        .toList();
  }

  /** The region's links end at different times, and some not at all. */
  private void cutOff() {
    if (homes.isStopped()) {
      return;
    } else if (healthy().size() < 2) {
      scheduleFailure();
      return;
    }
    SimulatedRegion region = scheduler.oneOf(healthy());
    away.add(region);
    for (SimulatedRegion other : cluster.peersOf(region)) {
      severSoon(region, other);
      severSoon(other, region);
    }
    scheduler.after(TAIL_MAX_MILLIS + 1, () -> failOver(region));
  }

  private void severSoon(SimulatedRegion from, SimulatedRegion to) {
    if (scheduler.chance(80)) {
      scheduler.after(scheduler.between(0, TAIL_MAX_MILLIS), () -> cluster.wan().sever(from, to));
    }
  }

  private void failOver(SimulatedRegion region) {
    if (scheduler.chance(50)) {
      region.switchOff();
    }
    if (!cluster.directory().homes().failovers().isEmpty()) {
      scheduler.count("failovers during another one");
    }
    SimulatedRegion heir = scheduler.oneOf(healthy());
    homes.failOver(region.peer().region(), heir.peer().region());
    all.add(new Failover(cluster.directory().homes().current(), region));
    scheduler.count("failovers");
    scheduler.after(scheduler.between(0, PAUSE_MAX_MILLIS), () -> bringBack(region));
    if (cluster.scenario().homes() == Scenario.Homes.FAIL_OVER_OFTEN) {
      scheduleFailure();
    }
  }

  private void bringBack(SimulatedRegion region) {
    scheduler.trace(region.peer() + " is back");
    away.remove(region);
    cluster.peersOf(region).stream()
        .filter(other -> !isAway(other))
        .forEach(other -> cluster.wan().reconnect(region, other));
    region.nodes().forEach(cluster.controller()::inform);
    region.switchOn();
  }

  /** Removes marks by the controllers' rule, now and from time to time. */
  private void endFailovers() {
    cluster
        .directory()
        .homes()
        .failovers()
        .forEach((region, version) -> {
          if (hasArrived(homes.region(region).origin(), version)) {
            homes.endFailover(region);
          }
        });
    scheduler.after(CHECK_MILLIS, this::endFailovers);
  }

  private boolean hasArrived(Origin failed, int version) {
    SortedMap<Region, Integer> marked = cluster.directory().homes().failovers();
    return cluster.regions().stream()
        .filter(region -> !marked.containsKey(region.peer().region()))
        .flatMap(region -> region.partitions().stream())
        .allMatch(partition ->
            partition.replicas().stream()
                .map(replica -> replica.replica().metadata().parts())
                .anyMatch(tables -> OriginFrontier.receivedFreeze(tables, failed) >= version));
  }
}
