package dev.isochrone.chaos.sim;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.placement.Departure;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;

/** Adds, removes and loses the regions of a scenario, one step after the other. */
final class SimulatedOperator {
  private static final long PAUSE_MAX_MILLIS = 2_000;
  private static final long TAIL_MAX_MILLIS = 1_200;
  private static final long RETRY_MILLIS = 200;

  private final SimulatedCluster cluster;
  private final SimulationScheduler scheduler;
  private final SimulatedController controller;
  private final Deque<Scenario.Step> steps;

  /** Lost regions that reach the others again, now or soon. */
  private final List<SimulatedRegion> returning = new ArrayList<>();

  SimulatedOperator(SimulatedCluster cluster, SimulatedController controller) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.controller = controller;
    this.steps = new ArrayDeque<>(cluster.scenario().steps());
  }

  /** Takes the next step after a random pause. */
  void start() {
    if (!steps.isEmpty()) {
      scheduler.after(scheduler.between(1, PAUSE_MAX_MILLIS), this::takeStep);
    }
  }

  /** Returns whether all steps were taken and no departure is pending. */
  boolean isDone() {
    return steps.isEmpty() && cluster.directory().pending().isEmpty();
  }

  List<SimulatedRegion> returning() {
    return returning;
  }

  private void takeStep() {
    Scenario.Step step = steps.element();
    if (step != Scenario.Step.LOSE && !cluster.directory().pending().isEmpty()) {
      scheduler.after(RETRY_MILLIS, this::takeStep);
      return;
    }
    switch (step) {
      case JOIN -> join(cluster.regions().get(cluster.regionCount() - 1));
      case LEAVE -> leave(dispensableRegion());
      case LOSE -> lose(dispensableRegion());
    }
  }

  private void endStep(SimulatedDirectory next) {
    controller.publish(next);
    scheduler.count("regions that " + steps.remove());
    start();
  }

  /** Chooses a region without which one of the first regions still has all tables. */
  private SimulatedRegion dispensableRegion() {
    List<SimulatedRegion> heirs =
        controller.possibleHeirs().stream().filter(region -> !region.joinsLater()).toList();
    return scheduler.oneOf(
        cluster.directory().linked().stream()
            .filter(region -> !heirs.equals(List.of(region)))
            .toList());
  }

  private void join(SimulatedRegion region) {
    endStep(cluster.directory().withMember(region));
    region.nodes().forEach(node -> node.learn(cluster.directory()));
    region.switchOn();
  }

  private void leave(SimulatedRegion region) {
    endStep(cluster.directory().with(Departure.leaving(region.peer().region(), region.origin())));
  }

  /** The region's links end at different times, so each survivor has another part of its tail. */
  private void lose(SimulatedRegion region) {
    for (SimulatedRegion other : cluster.regions()) {
      scheduler.after(
          scheduler.between(0, TAIL_MAX_MILLIS), () -> cluster.wan().sever(region, other));
      scheduler.after(
          scheduler.between(0, TAIL_MAX_MILLIS), () -> cluster.wan().sever(other, region));
    }
    scheduler.after(TAIL_MAX_MILLIS, () -> declareLost(region));
  }

  private void declareLost(SimulatedRegion region) {
    SimulatedDirectory directory = cluster.directory();
    if (!directory.members().contains(region)) { // It has left in time.
      steps.remove();
      start();
      return;
    }
    if (!directory.pending().isEmpty()) {
      scheduler.count("losses during a departure");
    }
    if (scheduler.chance(60)) {
      region.switchOff();
    }
    if (scheduler.chance(40)) {
      returning.add(region);
      scheduler.after(scheduler.between(0, 2 * PAUSE_MAX_MILLIS), () -> bringBack(region));
    }
    endStep(
        directory.with(
            new Departure(
                region.peer().region(),
                region.origin(),
                Departure.Stage.LOST,
                leastFrontier(region))));
  }

  /** The region learns of its loss from a link, or first from the directory. */
  private void bringBack(SimulatedRegion region) {
    scheduler.count("lost regions that came back");
    cluster.directory().linked().forEach(other -> cluster.wan().reconnect(region, other));
    if (scheduler.chance(30)) {
      region.nodes().forEach(controller::inform);
    }
    region.switchOn();
  }

  /** Asks any replica of each surviving partition. */
  private HlcTimestamp leastFrontier(SimulatedRegion lost) {
    return cluster.directory().peersOf(lost).stream()
        .flatMap(region -> region.partitions().stream())
        .map(partition -> scheduler.oneOf(partition.replicas()).replica())
        .map(replica -> replica.frontier(lost.origin()).frontier())
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }
}
