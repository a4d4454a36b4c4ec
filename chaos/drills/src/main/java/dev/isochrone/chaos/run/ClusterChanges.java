package dev.isochrone.chaos.run;

import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.grpc.ControllerCalls;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.run.StopSignal.Question;
import dev.isochrone.chaos.scenario.Fault.ChangeCluster.Change;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.local.deployment.LocalDeployment.Server;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.RemovalOrder;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Consumer;

/**
 * Changes the servers of a drill's cluster for good, as an operator does: replaces, drains or adds
 * nodes, or empties a disk. Changes of whole regions go to {@link RegionChanges}.
 *
 * <p>Each change has two halves, so that other faults can strike in between. {@code begin} starts
 * the change. It returns the second half as the "removal" of a fault, which waits until the cluster
 * has adapted, and reports the check {@code adapted}. Not thread-safe.
 */
final class ClusterChanges {
  /** Includes the minute that nodes need to report their logs, or that an empty disk waits. */
  private static final Duration START_MAX = Duration.ofMinutes(3);

  /**
   * The time that the cluster has to adapt, for all servers of a change together. It is long
   * because Raft logs move one after the other, and new nodes must report to the controllers first.
   */
  private static final Duration ADAPT_MAX = Duration.ofMinutes(8);

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

  private final DrillRun.Params params;
  private final LocalDeployment deployment;
  private final ClusterObserver observer;

  private final Consumer<CheckResult> checkResults;
  private final RegionChanges regions;

  /**
   * Whether the cluster did not adapt to a change. Later changes are then skipped, because the
   * cluster may not serve.
   */
  private boolean hasFailed;

  ClusterChanges(
      DrillRun.Params params,
      ClusterObserver observer,
      WorkloadGroup workloads,
      StepKills stepKills,
      Consumer<CheckResult> checkResults) {
    this.params = params;
    this.deployment = params.deployment();
    this.observer = observer;
    this.checkResults = checkResults;
    this.regions = new RegionChanges(params, observer, workloads, stepKills, checkResults);
  }

  /**
   * A server that changes, and the new node that replaces it or joins its zone. No node is added
   * for a lost disk.
   */
  private record Affected(Server server, Optional<NodeId> added) {
    NodeId id() {
      return new NodeId(server.name());
    }
  }

  /**
   * Begins a change of some servers of one region.
   *
   * @return waits until the cluster has adapted, and checks that
   */
  Nemesis.FaultRemoval begin(Change change, SortedSet<String> names)
      throws IOException, InterruptedException {
    if (hasFailed) {
      return () -> {};
    } else if (change == Change.JOIN) {
      return regions.join(first(names).region());
    } else if (change == Change.OUTLAST) {
      return regions.outlast(first(names).region(), names);
    } else if (change == Change.REMOVE_REGION) {
      return regions.remove(RemovalOrder.remove(first(names).region()));
    } else if (change == Change.LOSE_REGION) {
      deployment.kill(names);
      return regions.remove(RemovalOrder.forget(first(names).region()));
    }
    List<Affected> affected = new ArrayList<>();
    for (String name : names) {
      Server server = first(Set.of(name));
      boolean adds = change != Change.LOSE_DISK;
      affected.add(
          new Affected(server, adds ? Optional.of(addNodeLike(server)) : Optional.empty()));
    }
    long beginNanos = params.ticker().nanos();
    try {
      deployment.awaitHealthy(START_MAX);
    } catch (IOException e) {
      // The cluster may already be adapting, because the controllers may divide logs for a new node
      // as soon as they know it. So an unhealthy cluster fails the check.
      report(String.join(", ", names), Optional.of(String.valueOf(e.getMessage())), beginNanos);
      return () -> {};
    }
    for (Affected each : affected) {
      begin(change, each);
    }
    try {
      observer.refresh();
    } catch (RefusedException e) {
      throw new IOException("the changed directory is unknown", e);
    }
    return () -> {
      boolean isMove = change != Change.LOSE_DISK;
      TimeLimit deadline = params.deadline(isMove ? ADAPT_MAX : START_MAX);
      for (Affected each : affected) {
        awaitEnd(change, each, beginNanos, deadline);
      }
    };
  }

  private Server first(Set<String> names) {
    return deployment.servers().stream()
        .filter(server -> names.contains(server.name()))
        .findFirst()
        .orElseThrow();
  }

  private NodeId addNodeLike(Server server) throws IOException {
    try (ControllerCalls controllers = controllers(server.region())) {
      NodeEntry node = controllers.region().nodes().get(new NodeId(server.name()));
      return new NodeId(
          deployment.addNode(server.region(), Optional.ofNullable(node).orElseThrow().zone()));
    } catch (RefusedException e) {
      throw new IOException("the zone of " + server.name() + " is unknown", e);
    }
  }

  private void begin(Change change, Affected affected) throws IOException, InterruptedException {
    Server server = affected.server();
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
  private void awaitMove(Change change, Affected affected)
      throws IOException, InterruptedException {
    try (ControllerCalls controllers = controllers(affected.server().region())) {
      Optional<String> unusedProblem =
          await(
              params.deadline(START_MAX),
              () -> {
                // Replacing a node without naming a successor drains it.
                if (change == Change.DRAIN) {
                  var _ = controllers.replace(affected.id(), Optional.empty());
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
      Optional<String> problem =
          await(
              params.deadline(START_MAX),
              () -> {
                var _ = controllers.replace(affected.id(), affected.added());
                return Optional.empty();
              });
      if (problem.isPresent()) {
        throw new IOException(affected.id() + " could not be replaced: " + problem.get());
      }
    }
  }

  private void awaitEnd(Change change, Affected affected, long beginNanos, TimeLimit deadline)
      throws IOException, InterruptedException {
    Server server = affected.server();
    try (ControllerCalls controllers = controllers(server.region())) {
      Optional<String> problem =
          await(
              deadline,
              () ->
                  switch (change) {
                    case REPLACE -> remaining(controllers, affected);
                    case DRAIN ->
                        controllers.replace(affected.id(), Optional.empty())
                            ? Optional.of(affected.id() + " still stores partitions")
                            : Optional.empty();
                    case ADD -> missingShare(controllers, affected.added().orElseThrow());
                    case JOIN, OUTLAST, REMOVE_REGION, LOSE_REGION ->
                        throw new AssertionError(change);
                    // After a lost disk, it is enough that the region's controllers answer.
                    case LOSE_DISK -> {
                      var _ = controllers.region();
                      yield Optional.empty();
                    }
                  });
      report(server.name(), problem, beginNanos);
      if (problem.isEmpty() && change == Change.DRAIN) {
        deployment.loseNode(server);
        controllers.remove(affected.id());
        observer.refresh();
      }
      if (problem.isEmpty()) {
        deployment.awaitHealthy(START_MAX);
      }
    } catch (RefusedException e) {
      throw new IOException(affected.id() + " could not be removed: " + e.getMessage(), e);
    }
  }

  private void report(String servers, Optional<String> problem, long beginNanos) {
    hasFailed |= problem.isPresent();
    Verdict verdict =
        params.recovery(servers, problem, params.millisSince("change_ms", beginNanos));
    checkResults.accept(new CheckResult(CheckResult.CLUSTER, "adapted", verdict));
  }

  /**
   * Says what is left of a lost node's replacement; empty if no log moves and no partition is on
   * that node.
   */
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

  /**
   * Repeats a question until it reports nothing missing. Returns what is still missing at the
   * deadline.
   */
  private Optional<String> await(TimeLimit deadline, Question<RuntimeException> question)
      throws InterruptedException {
    return params.stopSignal().await(deadline, RETRY_INTERVAL, question);
  }

  private ControllerCalls controllers(Region region) throws IOException {
    return new ControllerCalls(deployment, region, params.ticker());
  }
}
