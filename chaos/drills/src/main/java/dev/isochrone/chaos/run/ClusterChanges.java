package dev.isochrone.chaos.run;

import dev.isochrone.chaos.check.Figures;
import dev.isochrone.chaos.check.Finding;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.grpc.ControllerCalls;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.scenario.Fault;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.RemovalOrder;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Consumer;

/**
 * Changes the servers of a cluster for good, as an operator does, and checks that the cluster
 * adapts. Not thread-safe.
 */
final class ClusterChanges {
  /** Includes the minute that nodes need to report their logs, or that an empty disk waits. */
  private static final Duration START_MAX = Duration.ofMinutes(3);

  /**
   * For all servers of a change: logs move one after the other, and new nodes must report first.
   */
  private static final Duration ADAPT_MAX = Duration.ofMinutes(8);

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);
  private static final String CLUSTER = "cluster";

  private final LocalDeployment deployment;
  private final ClusterObserver observer;
  private final Ticker ticker;
  private final StopSignal stopSignal;
  private final Consumer<CheckResult> checkResults;
  private final RegionChanges regions;
  private final RegionDepartures departures;

  /** A cluster that did not adapt to a change is not changed again: it may not serve. */
  private boolean hasFailed;

  ClusterChanges(
      LocalDeployment deployment,
      ClusterObserver observer,
      WorkloadGroup workloads,
      StepKills stepKills,
      Ticker ticker,
      StopSignal stopSignal,
      Consumer<CheckResult> checkResults) {
    this.deployment = deployment;
    this.observer = observer;
    this.ticker = ticker;
    this.stopSignal = stopSignal;
    this.checkResults = checkResults;
    this.regions = new RegionChanges(deployment, stepKills, ticker, stopSignal, checkResults);
    this.departures = new RegionDepartures(deployment, observer, workloads, checkResults);
  }

  /** A question that may be refused at first. */
  private interface Question {
    /** Returns what is missing; empty if nothing is. */
    Optional<String> ask() throws RefusedException;
  }

  /** A server that changes, and the one that comes instead or in addition. */
  private record Affected(LocalDeployment.Server server, Optional<NodeId> added) {
    NodeId id() {
      return new NodeId(server.name());
    }
  }

  /**
   * Begins a change of some servers of one region.
   *
   * @return waits until the cluster has adapted, and checks that
   */
  Nemesis.FaultRemoval begin(Fault.ChangeCluster.Change change, SortedSet<String> names)
      throws IOException, InterruptedException {
    if (hasFailed) {
      return () -> {};
    } else if (change == Fault.ChangeCluster.Change.JOIN) {
      return regions.join(region(names));
    } else if (change == Fault.ChangeCluster.Change.OUTLAST) {
      return regions.outlast(region(names), names);
    } else if (change == Fault.ChangeCluster.Change.REMOVE_REGION) {
      return departures.begin(RemovalOrder.remove(region(names)));
    } else if (change == Fault.ChangeCluster.Change.LOSE_REGION) {
      deployment.kill(names);
      return departures.begin(RemovalOrder.forget(region(names)));
    }
    List<Affected> affected = new ArrayList<>();
    for (String name : names) {
      LocalDeployment.Server server =
          deployment.servers().stream()
              .filter(each -> each.name().equals(name))
              .findFirst()
              .orElseThrow();
      boolean adds = change != Fault.ChangeCluster.Change.LOSE_DISK;
      affected.add(
          new Affected(server, adds ? Optional.of(addNodeLike(server)) : Optional.empty()));
    }
    deployment.awaitHealthy(START_MAX);
    long beginNanos = ticker.nanos();
    for (Affected each : affected) {
      begin(change, each);
    }
    try {
      observer.refresh();
    } catch (RefusedException e) {
      throw new IOException("the changed directory is unknown", e);
    }
    return () -> {
      boolean isMove = change != Fault.ChangeCluster.Change.LOSE_DISK;
      TimeLimit deadline = TimeLimit.in(isMove ? ADAPT_MAX : START_MAX, ticker);
      for (Affected each : affected) {
        awaitEnd(change, each, beginNanos, deadline);
      }
    };
  }

  private Region region(SortedSet<String> names) {
    return deployment.servers().stream()
        .filter(server -> names.contains(server.name()))
        .map(LocalDeployment.Server::region)
        .findFirst()
        .orElseThrow();
  }

  private NodeId addNodeLike(LocalDeployment.Server server) throws IOException {
    try (ControllerCalls controllers = controllers(server.region())) {
      NodeEntry node = controllers.region().nodes().get(new NodeId(server.name()));
      return new NodeId(
          deployment.addNode(server.region(), Optional.ofNullable(node).orElseThrow().zone()));
    } catch (RefusedException e) {
      throw new IOException("the zone of " + server.name() + " is unknown", e);
    }
  }

  private void begin(Fault.ChangeCluster.Change change, Affected affected)
      throws IOException, InterruptedException {
    LocalDeployment.Server server = affected.server();
    switch (change) {
      case REPLACE -> {
        deployment.loseNode(server);
        replace(affected);
      }
      case LOSE_DISK -> {
        deployment.kill(List.of(server.name()));
        deployment.disk(server.name()).destroy();
        deployment.start(List.of(server.name()));
      }
      case ADD, DRAIN -> awaitMove(change, affected);
      case JOIN, OUTLAST, REMOVE_REGION, LOSE_REGION -> throw new AssertionError(change);
    }
  }

  /**
   * Waits until partitions move, so that the next fault hits the move. If none does, the check at
   * the end says why.
   */
  private void awaitMove(Fault.ChangeCluster.Change change, Affected affected)
      throws IOException, InterruptedException {
    try (ControllerCalls controllers = controllers(affected.server().region())) {
      Optional<String> unusedProblem =
          await(
              TimeLimit.in(START_MAX, ticker),
              () -> {
                if (change == Fault.ChangeCluster.Change.DRAIN) {
                  boolean unused = controllers.drain(affected.id());
                  return Optional.empty();
                }
                return controllers.region().moves().isEmpty()
                    ? missingShare(controllers, affected.added().orElseThrow())
                    : Optional.empty();
              });
    }
  }

  /** Lets the new node take over the logs of a lost one. */
  private void replace(Affected affected) throws IOException, InterruptedException {
    try (ControllerCalls controllers = controllers(affected.server().region())) {
      for (PartitionEntry partition : controllers.region().layout().partitions()) {
        if (partition.log() == partition.id() && partition.replicas().contains(affected.id())) {
          List<NodeId> target = new ArrayList<>(partition.replicas());
          target.remove(affected.id());
          target.add(affected.added().orElseThrow());
          Optional<String> problem =
              await(
                  TimeLimit.in(START_MAX, ticker),
                  () -> {
                    controllers.startMove(partition.log(), target);
                    return Optional.empty();
                  });
          if (problem.isPresent()) {
            throw new IOException(
                "log " + partition.log() + " does not move to " + target + ": " + problem.get());
          }
        }
      }
    } catch (RefusedException e) {
      throw new IOException(affected.id() + " could not be replaced: " + e.getMessage(), e);
    }
  }

  private void awaitEnd(
      Fault.ChangeCluster.Change change, Affected affected, long beginNanos, TimeLimit deadline)
      throws IOException {
    LocalDeployment.Server server = affected.server();
    try (ControllerCalls controllers = controllers(server.region())) {
      Optional<String> problem =
          await(
              deadline,
              () ->
                  switch (change) {
                    case REPLACE -> remaining(controllers, affected);
                    case DRAIN ->
                        controllers.drain(affected.id())
                            ? Optional.of(affected.id() + " still stores partitions")
                            : Optional.empty();
                    case ADD -> missingShare(controllers, affected.added().orElseThrow());
                    case JOIN, OUTLAST, REMOVE_REGION, LOSE_REGION ->
                        throw new AssertionError(change);
                    case LOSE_DISK -> {
                      RegionEntry unused = controllers.region();
                      yield Optional.empty();
                    }
                  });
      hasFailed |= problem.isPresent();
      Figures figures =
          Figures.NONE.with("change_ms", Duration.ofNanos(ticker.nanos() - beginNanos).toMillis());
      checkResults.accept(
          new CheckResult(CLUSTER, "adapted", verdict(server.name(), problem, figures)));
      if (problem.isEmpty() && change == Fault.ChangeCluster.Change.DRAIN) {
        deployment.loseNode(server);
        controllers.remove(affected.id());
        observer.refresh();
      }
      if (problem.isEmpty()) {
        deployment.awaitHealthy(START_MAX);
      }
    } catch (RefusedException e) {
      throw new IOException(affected.id() + " could not be removed: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while the cluster adapted to " + server.name(), e);
    }
  }

  private Verdict verdict(String node, Optional<String> problem, Figures figures) {
    if (problem.isEmpty()) {
      return new Verdict.Passed(figures);
    }
    return stopSignal.isRequested()
        ? new Verdict.Inconclusive(problem.get(), figures)
        : new Verdict.Failed(
            List.of(new Finding(Violation.UNAVAILABLE, node, problem.get(), List.of())), figures);
  }

  private static Optional<String> remaining(ControllerCalls controllers, Affected lost)
      throws RefusedException {
    RegionEntry region = controllers.region();
    if (!region.moves().isEmpty()) {
      return Optional.of("logs " + region.moves().keySet() + " still move");
    }
    return region.layout().partitions().stream()
        .filter(partition -> partition.replicas().contains(lost.id()))
        .findFirst()
        .map(partition -> "partition " + partition.id() + " is still on " + lost.id());
  }

  private static Optional<String> missingShare(ControllerCalls controllers, NodeId added)
      throws RefusedException {
    return controllers.region().layout().partitions().stream()
            .anyMatch(partition -> partition.replicas().contains(added))
        ? Optional.empty()
        : Optional.of(added + " has no partition yet");
  }

  /** Repeats a question until nothing is missing. Returns what is. */
  private Optional<String> await(TimeLimit deadline, Question question)
      throws InterruptedException {
    while (true) {
      Optional<String> problem;
      try {
        problem = question.ask();
      } catch (RefusedException e) {
        problem = Optional.of(String.valueOf(e.getMessage()));
      }
      if (problem.isEmpty() || deadline.isExpired() || stopSignal.isRequested()) {
        return problem;
      }
      stopSignal.sleep(RETRY_INTERVAL);
    }
  }

  private ControllerCalls controllers(Region region) throws IOException {
    return ControllerCalls.open(
        region,
        deployment.servers().stream()
            .filter(server -> server.kind() == LocalDeployment.Kind.CONTROLLER)
            .filter(server -> server.region().equals(region))
            .map(LocalDeployment.Server::address)
            .toList(),
        deployment.serverTls(),
        ticker);
  }
}
