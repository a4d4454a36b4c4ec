package dev.isochrone.console;

import dev.isochrone.client.ReplicaMoves;
import dev.isochrone.diagnosis.Diagnosis;
import dev.isochrone.diagnosis.Problem;
import dev.isochrone.diagnosis.RegionLoss;
import dev.isochrone.diagnosis.StatusResponses;
import dev.isochrone.diagnosis.StatusResponses.ReplicaReport;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.ReplicaMove;
import dev.isochrone.wire.cluster.ReplicaStatus;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The console's calls for problems, nodes, partitions and moves of replicas, as {@code isochrone
 * status} shows them.
 */
final class HealthCalls {
  record Health(List<Finding> problems, List<Loss> losses, List<RegionHealth> regions) {}

  /**
   * What the loss of a region would cost now.
   *
   * @param needsOperator whether a person would have to act before all rows are served again; empty
   *     if that is unknown
   */
  record Loss(Optional<Boolean> needsOperator, String says) {}

  record Finding(boolean isFailure, String says, Optional<Instant> since, String next) {
    static Finding of(Problem problem) {
      return new Finding(
          problem.kind().isFailure(), problem.says(), problem.since(), problem.next());
    }
  }

  record RegionHealth(
      Region name,
      boolean hasController,
      List<NodeHealth> nodes,
      List<PartitionHealth> partitions) {}

  /**
   * One node of a region.
   *
   * @param figures empty if the node does not answer
   * @param suspectedBy how many other nodes suspect that it has failed
   */
  record NodeHealth(NodeId name, Zone zone, Optional<Figures> figures, long suspectedBy) {}

  /**
   * A node's figures, over all its replicas.
   *
   * @param leads how many of them lead their partitions
   * @param disk the used share of the fullest disk, in percent
   */
  record Figures(int replicas, long leads, long storedBytes, double disk) {}

  record PartitionHealth(
      int id,
      Optional<NodeId> leader,
      List<NodeId> replicas,
      int answering,
      Optional<Long> storedBytes) {}

  /**
   * @param upkeep what the controllers do by themselves
   */
  record Moves(List<ReplicaMove> moves, List<String> upkeep) {}

  private HealthCalls() {}

  static Health health(Visit visit) throws RefusedException {
    StatusResponses status = visit.status(List.of());
    return new Health(
        Diagnosis.request(visit.client(), status).stream().map(Finding::of).toList(),
        RegionLoss.ofAll(status).stream()
            .map(loss -> new Loss(loss.needsOperator(), loss.says()))
            .toList(),
        status.directory().regions().values().stream()
            .map(region -> describe(region, status))
            .toList());
  }

  static Moves moves(Visit visit) throws RefusedException {
    ReplicaMoves moves = visit.monitor().moves();
    Region region = visit.parse("region", Region::new);
    return new Moves(moves.underWay(region), moves.nodes(region).upkeep());
  }

  private static RegionHealth describe(RegionEntry region, StatusResponses status) {
    Map<NodeId, Long> suspicions = status.suspicions();
    return new RegionHealth(
        region.region(),
        status.hasController(region.region()),
        region.nodes().values().stream()
            .map(node ->
                new NodeHealth(
                    node.id(),
                    node.zone(),
                    status.find(node.id()).map(HealthCalls::figures),
                    suspicions.getOrDefault(node.id(), 0L)))
            .toList(),
        region.layout().partitions().stream()
            .map(partition -> describe(region.region(), partition, status))
            .toList());
  }

  private static PartitionHealth describe(
      Region region, PartitionEntry partition, StatusResponses status) {
    Optional<ReplicaReport> leader = status.leader(region, partition.id());
    return new PartitionHealth(
        partition.id(),
        leader.map(report -> report.node().node()),
        partition.replicas(),
        status.replicas(region, partition.id()).size(),
        leader.map(report -> report.replica().storage().content().storedBytes()));
  }

  private static Figures figures(NodeStatus node) {
    List<ReplicaStatus> replicas = node.replicas();
    return new Figures(
        replicas.size(),
        replicas.stream().filter(replica -> replica.leadership().leads()).count(),
        replicas.stream().mapToLong(replica -> replica.storage().content().storedBytes()).sum(),
        replicas.stream().mapToInt(replica -> replica.storage().diskUsedPermille()).max().orElse(0)
            / 10.0);
  }
}
