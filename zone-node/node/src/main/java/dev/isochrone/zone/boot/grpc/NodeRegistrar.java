package dev.isochrone.zone.boot.grpc;

import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.RegisterNodeRequest;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.wire.EndpointWire;
import dev.isochrone.wire.FieldPath;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/** Registers nodes with the controllers of their region. Thread-safe; never blocks. */
public record NodeRegistrar(ControllerClient controllers) {
  /**
   * The node to register.
   *
   * @param node has an endpoint for Raft
   * @param instanceId the id of its data directory, 32 hexadecimal digits
   * @param cluster the cluster that the data directory is bound to, if any
   * @param logs where the logs in the data directory end, by partition, so that the controllers can
   *     recognize older disks; empty if unknown
   * @param isNewDisk whether no node ever ran with the data directory. Only then may the
   *     controllers give the node another node id than it requests
   */
  public record Report(
      Region region,
      NodeEntry node,
      String instanceId,
      Optional<ClusterId> cluster,
      Optional<SortedMap<Integer, LogPosition>> logs,
      boolean isNewDisk) {

    /** A report without logs, for a node that must keep its node id. */
    public Report(Region region, NodeEntry node, String instanceId, Optional<ClusterId> cluster) {
      this(region, node, instanceId, cluster, Optional.empty(), /* isNewDisk= */ false);
    }

    /** The same report with these logs. */
    public Report with(Optional<SortedMap<Integer, LogPosition>> newLogs) {
      return new Report(region, node, instanceId, cluster, newLogs, isNewDisk);
    }
  }

  /**
   * A registered data directory.
   *
   * @param cluster the cluster that it now belongs to
   * @param node its node id, which is not the requested one if that belongs to another data
   *     directory
   * @param formatLevel that of the cluster, or {@link FormatLevel#UNKNOWN}
   */
  public record Registration(int formatLevel, ClusterId cluster, NodeId node) {}

  /** Registers the node. */
  public CompletableFuture<Outcome<Registration>> register(Report report) {
    return register(report, RegisterNodeRequest.newBuilder());
  }

  /**
   * Registers the node with another node, in a cluster without controllers.
   *
   * @param keyFingerprint identifies its region key; empty if it has none
   * @param isAccepted whether its data directory was accepted before; then only keys are compared
   */
  public CompletableFuture<Outcome<Registration>> register(
      Report report, String keyFingerprint, boolean isAccepted) {
    return register(
        report,
        RegisterNodeRequest.newBuilder()
            .setKeyFingerprint(keyFingerprint)
            .setAcceptedDisk(isAccepted));
  }

  private CompletableFuture<Outcome<Registration>> register(
      Report report, RegisterNodeRequest.Builder request) {
    NodeEntry node = report.node();
    request
        .setRegion(report.region().name())
        .setInstanceId(report.instanceId())
        .setNewDisk(report.isNewDisk())
        .setNewestFormatLevel(FormatLevel.NEWEST)
        .setRaft(EndpointWire.toProto(node.raft().orElseThrow()))
        .setNode(
            dev.isochrone.api.v1.NodeEntry.newBuilder()
                .setId(node.id().name())
                .setZone(node.zone().name())
                .setWeight(node.weight())
                .setClient(EndpointWire.toProto(node.client()))
                .setInternal(EndpointWire.toProto(node.internal())));
    report.cluster().ifPresent(id -> request.setClusterId(id.hex()));
    report.logs().ifPresent(logs -> request.setLogs(LogReporter.toProto(logs)));
    return controllers
        .callLeader(DirectoriesGrpc.getRegisterNodeMethod(), request.build())
        .thenApply(outcome ->
            outcome.fold(
                answer ->
                    FieldPath.toOutcome(() ->
                        new Registration(
                            answer.getFormatLevel(),
                            FieldPath.of("cluster_id")
                                .construct(() -> new ClusterId(answer.getClusterId())),
                            answer.getNode().isEmpty()
                                ? node.id()
                                : FieldPath.of("node")
                                    .construct(() -> new NodeId(answer.getNode())))),
                Outcome::refused));
  }
}
