package dev.isochrone.zone.boot.grpc;

import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.LogPositions;
import dev.isochrone.api.internal.v1.ReportLogsAnswer;
import dev.isochrone.api.internal.v1.ReportLogsRequest;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.zone.grpc.ControllerLink;
import java.util.SortedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the controllers how far a node's Raft logs reach, so that they can recognise an older copy
 * of its disk at a later start. A lost report is not repeated; the next one replaces it.
 * Thread-safe; never blocks.
 *
 * @param instanceId the id of the node's data directory
 */
public record LogReporter(ControllerClient controllers, String instanceId) {
  private static final Logger LOG = LoggerFactory.getLogger(LogReporter.class);

  public void send(ClusterId cluster, NodeId node, ControllerLink.Report report) {
    ReportLogsRequest request =
        ReportLogsRequest.newBuilder()
            .setClusterId(cluster.hex())
            .setNode(node.name())
            .setInstanceId(instanceId)
            .setLogs(toProto(report.logs()))
            .addAllAnswering(report.answering().stream().map(NodeId::name).toList())
            .setLogsMax(report.logsMax())
            .build();
    var _ =
        controllers
            .callLeader(DirectoriesGrpc.getReportLogsMethod(), request)
            .thenAccept(outcome -> {
              if (outcome instanceof Outcome.Refused<ReportLogsAnswer> refused) {
                LOG.debug("the controllers did not take the report: {}", refused.refusal());
              }
            });
  }

  static LogPositions toProto(SortedMap<Integer, LogPosition> logs) {
    LogPositions.Builder proto = LogPositions.newBuilder();
    logs.forEach((partition, position) ->
        proto
            .addLogBuilder()
            .setPartition(partition)
            .setTerm(position.term())
            .setIndex(position.index()));
    return proto.build();
  }
}
