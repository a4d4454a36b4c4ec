package dev.isochrone.chaos.sim;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Residency;
import dev.isochrone.replication.Peer;
import dev.isochrone.zone.partition.preamble.LogPreamble;
import dev.isochrone.zone.partition.split.SplitPlan;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.Departures;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PeerProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The complete simulated cluster: regions, the network between them, clients, fault injector and
 * checkers.
 */
final class SimulatedCluster {
  static final ClusterId CLUSTER = new ClusterId("ab".repeat(16));

  private static final DomainName DOMAIN = new DomainName("domain");
  private static final long START_MILLIS = 2_500;
  private static final long CONVERGENCE_MILLIS_MAX = 60_000;
  private static final long CHECK_INTERVAL_MILLIS = 250;
  private static final long REPAIR_INTERVAL_MILLIS = 3_000;
  private static final long STEPS_MILLIS_MAX = 30_000;

  private final Scenario scenario;
  private final MutationPoints mutationPoints;
  private final SimulationScheduler scheduler;
  private final InvariantChecker invariantChecker;
  private final SimulatedWan wan;
  private final List<SimulatedRegion> regions = new ArrayList<>();
  private final SimulatedClients clients;
  private final FaultInjector faultInjector;
  private final SimulatedController controller;
  private final SimulatedOperator operator;
  private final Optional<SimulatedHomes> homes;
  private final Arrivals arrivals = new Arrivals();

  SimulatedCluster(Scenario scenario, long seed, MutationPoints mutationPoints) {
    this.scenario = scenario;
    this.mutationPoints = mutationPoints;
    this.scheduler = new SimulationScheduler(seed);
    this.invariantChecker = new InvariantChecker(scheduler);
    this.wan = new SimulatedWan(scheduler);
    for (int i = 0; i < scenario.partitions().size(); i++) {
      regions.add(new SimulatedRegion(this, i));
    }
    this.clients = new SimulatedClients(this);
    this.faultInjector = new FaultInjector(this);
    this.controller = new SimulatedController(this);
    this.operator = new SimulatedOperator(this, controller);
    this.homes =
        scenario.homes() == Scenario.Homes.STAY
            ? Optional.empty()
            : Optional.of(new SimulatedHomes(this));
  }

  /** Runs the simulation, and throws the first violation. */
  void run() {
    regions.forEach(region -> region.nodes().forEach(node -> node.learn(directory())));
    directory().members().forEach(SimulatedRegion::switchOn);
    scheduler.runUntil(START_MILLIS);
    homes.ifPresentOrElse(SimulatedHomes::start, clients::start);
    faultInjector.start();
    scheduler.runUntil(START_MILLIS + scenario.faultMillis());
    if (!scenario.steps().isEmpty()) {
      takeSteps();
    }
    homes.ifPresentOrElse(SimulatedHomes::stop, clients::stop);
    faultInjector.stop();
    awaitConvergence();
    homes.ifPresentOrElse(
        moving -> new MovedRowChecker(this, moving).check(),
        () -> new OutcomeChecker(this).check());
    scheduler.after(0, () -> {});
    scheduler.step(); // Throws the violations that the checker found.
  }

  /** A departure needs all links, so the faults are repaired from time to time while more come. */
  private void takeSteps() {
    controller.tick();
    operator.start();
    for (long millis = CHECK_INTERVAL_MILLIS;
        millis <= STEPS_MILLIS_MAX && !operator.isDone();
        millis += CHECK_INTERVAL_MILLIS) {
      scheduler.runUntil(scheduler.millis() + CHECK_INTERVAL_MILLIS);
      if (millis % REPAIR_INTERVAL_MILLIS == 0) {
        faultInjector.repair();
      }
    }
    scheduler.runUntil(
        scheduler.millis() + SimulatedController.LEARN_MAX_MILLIS + scenario.faultMillis());
  }

  private void awaitConvergence() {
    long end = scheduler.millis() + CONVERGENCE_MILLIS_MAX;
    String obstacle = findObstacle();
    while (!obstacle.isEmpty()) {
      if (scheduler.millis() >= end) {
        throw new AssertionError(
            "not converged " + CONVERGENCE_MILLIS_MAX + " ms after the last fault: " + obstacle);
      }
      scheduler.runUntil(scheduler.millis() + CHECK_INTERVAL_MILLIS);
      obstacle = findObstacle();
    }
  }

  /** Returns what prevents convergence; empty if nothing does. */
  private String findObstacle() {
    if (!clients.allAnswered()) {
      return "an operation has no outcome";
    }
    if (!operator.isDone()) {
      return "departures are pending: " + directory().pending();
    }
    for (SimulatedRegion region : operator.returning()) {
      for (SimulatedPartition partition : region.partitions()) {
        if (partition
            .leader()
            .filter(leader -> leader.replica().metadata().isDeparting())
            .isEmpty()) {
          return partition.self() + " is back, and does not know that it was lost";
        }
      }
    }
    for (SimulatedRegion region : directory().members()) {
      for (SimulatedPartition partition : region.partitions()) {
        if (partition.leader().isEmpty()) {
          return partition.self() + " has no leader";
        }
        for (SimulatedReplica simulatedReplica : partition.replicas()) {
          String obstacle = findObstacle(simulatedReplica);
          if (!obstacle.isEmpty()) {
            return simulatedReplica + " " + obstacle;
          }
        }
      }
    }
    return homes.map(SimulatedHomes::findObstacle).orElse("");
  }

  private String findObstacle(SimulatedReplica simulatedReplica) {
    PartitionMetadata metadata = simulatedReplica.replica().metadata();
    Departures departures = metadata.parts().departures();
    if (departures.relayed().isPresent()
        || !directory().departures().stream().allMatch(departures::hasReached)) {
      return "has not ended the departures: " + departures;
    }
    for (PeerProgress progress : metadata.parts().peers().values()) {
      if (progress.state() != PeerProgress.State.REMOVED
          && progress.acknowledged() < metadata.outbox().last()) {
        return "has "
            + metadata.outbox()
            + ", but a peer has only acknowledged "
            + progress.acknowledged();
      }
    }
    if (metadata.outbox().trimmed() < metadata.outbox().last()
        || metadata.outbox().last()
            < invariantChecker.changesOf(simulatedReplica.partition().self()).size()) {
      return "has not trimmed its outbox: " + metadata.outbox();
    }
    for (SimulatedRegion peer : directory().peersOf(simulatedReplica.partition().region())) {
      for (SimulatedPartition origin : peer.partitions()) {
        if (!hasAll(metadata, origin.self())) {
          return "lacks changes of " + origin.self() + ": " + metadata.parts().cursors();
        }
      }
    }
    return "";
  }

  private boolean hasAll(PartitionMetadata metadata, OriginPartition origin) {
    Cursor cursor = metadata.parts().cursors().getOrDefault(origin, Cursor.NONE);
    return cursor.sequence() == invariantChecker.changesOf(origin).size()
        && cursor.frontier().isAfter(HlcTimestamp.MIN)
        && cursor.frontier().compareTo(invariantChecker.lastWrite(origin)) >= 0;
  }

  /** Returns what a partition's log must contain by a node's directory. */
  LogPreamble preamble(SimulatedPartition partition, SimulatedDirectory known) {
    return new LogPreamble(
        partition.identity(),
        known.peersOf(partition.region()).stream()
            .map(SimulatedRegion::peer)
            .map(Peer::origin)
            .toList(),
        List.of(
            new ActiveRule(
                Tables.HOMED,
                1,
                1,
                TableLocality.REGIONAL_BY_ROW,
                Partitioning.HASH,
                1,
                Optional.empty()),
            new ActiveRule(
                Tables.BOUND,
                1,
                1,
                TableLocality.REGIONAL_BY_ROW,
                Partitioning.HASH,
                1,
                Optional.empty()),
            multiMaster(Tables.LWW, ConflictPolicy.LWW),
            multiMaster(Tables.VECTOR, ConflictPolicy.VECTOR)),
        /* lastTableId= */ 0,
        departuresFor(partition.region(), known.departures()),
        known.homes(),
        known.homes().failovers().getOrDefault(partition.region().peer().region(), 0),
        SplitPlan.NONE,
        List.of(),
        /* checksStart= */ false);
  }

  List<Departure> departuresFor(SimulatedRegion region, List<Departure> departures) {
    return departures.stream()
        .map(departure -> mutationPoints.departure(departure, region))
        .toList();
  }

  /** Returns the newest directory; nodes may have older ones. */
  SimulatedDirectory directory() {
    return controller.directory();
  }

  SimulatedController controller() {
    return controller;
  }

  /** Returns the rows that move; empty if the scenario has none. */
  Optional<SimulatedHomes> homes() {
    return homes;
  }

  SimulatedRegion region(Origin origin) {
    return regions.get(origin.number() - 1);
  }

  Arrivals arrivals() {
    return arrivals;
  }

  /** Returns the residency rules that all regions apply. */
  Residency residency() {
    return (table, region) ->
        regions.stream()
                .anyMatch(simulatedRegion ->
                    simulatedRegion.peer().region().equals(region)
                        && simulatedRegion.mayHold(table))
            ? Residency.ANYWHERE.of(table, region)
            : new Residency.Decision(Residency.Permission.MUST_NOT_HOLD, Optional.of(DOMAIN));
  }

  List<SimulatedRegion> peersOf(SimulatedRegion region) {
    return regions.stream().filter(other -> other != region).toList();
  }

  Scenario scenario() {
    return scenario;
  }

  MutationPoints mutationPoints() {
    return mutationPoints;
  }

  SimulationScheduler scheduler() {
    return scheduler;
  }

  InvariantChecker invariantChecker() {
    return invariantChecker;
  }

  SimulatedWan wan() {
    return wan;
  }

  SimulatedClients clients() {
    return clients;
  }

  FaultInjector faultInjector() {
    return faultInjector;
  }

  List<SimulatedRegion> regions() {
    return regions;
  }

  int regionCount() {
    return regions.size();
  }

  private static ActiveRule multiMaster(int table, ConflictPolicy policy) {
    return new ActiveRule(
        table, 1, 0, TableLocality.MULTI_MASTER, Partitioning.HASH, 1, Optional.of(policy));
  }
}
