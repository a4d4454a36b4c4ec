package dev.isochrone.zone.replicas.grpc;

import com.google.protobuf.ByteString;
import dev.isochrone.api.internal.v1.CurrentTermRequest;
import dev.isochrone.api.internal.v1.HistoryCopiesGrpc;
import dev.isochrone.api.internal.v1.HistoryPageRequest;
import dev.isochrone.api.internal.v1.HistoryStatus;
import dev.isochrone.api.internal.v1.HistoryStatusRequest;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.store.history.HistoryFetch;
import dev.isochrone.zone.store.history.HistoryPage;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Calls {@link HistoryCopiesService} on other nodes, for a replica that has got rows without their
 * old versions, and must copy that history from another replica. Thread-safe; blocks.
 */
public record HistoryCalls(ClusterId cluster, NodeId self, Channels channels) {
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(30);

  /**
   * Asks these nodes, except this node itself, for the status of their history of a partition.
   * Returns those that have a replica and answer.
   */
  public List<HistoryFetch.Candidate> ask(
      int partition, GroupId group, Collection<NodeEntry> nodes) {
    GrpcPeerTermClient.Subject subject = new GrpcPeerTermClient.Subject(cluster, partition, group);
    return nodes.stream()
        .filter(node -> !node.id().equals(self))
        .flatMap(node -> ask(node, subject.to(PartitionReplica.member(node.id()))).stream())
        .toList();
  }

  private Optional<HistoryFetch.Candidate> ask(NodeEntry node, CurrentTermRequest.Subject subject) {
    try {
      HistoryStatus status =
          stub(node, STATUS_TIMEOUT)
              .getStatus(HistoryStatusRequest.newBuilder().setSubject(subject).build());
      return Optional.of(
          new HistoryFetch.Candidate(
              node.id().name(),
              new HistoryFetch.Status(
                  new HlcTimestamp(status.getApplied()),
                  status.getHasGap(),
                  status.getBytes(),
                  status.getIsNodeCopying()),
              start -> read(node, subject, start)));
    } catch (StatusRuntimeException e) {
      return Optional.empty();
    }
  }

  private HistoryPage read(
      NodeEntry node, CurrentTermRequest.Subject subject, HistoryPage.Start start)
      throws IOException {
    HistoryPageRequest request =
        HistoryPageRequest.newBuilder()
            .setSubject(subject)
            .setSegment(start.segment())
            .setOffset(start.offset())
            .build();
    try {
      ByteString page = stub(node, PAGE_TIMEOUT).readPage(request).getPage();
      return HistoryPage.decode(Bytes.wrap(page.toByteArray()));
    } catch (StatusRuntimeException | FormatException e) {
      throw new IOException("could not read history from " + node.id() + ": " + e.getMessage(), e);
    }
  }

  private HistoryCopiesGrpc.HistoryCopiesBlockingStub stub(NodeEntry node, Duration timeout) {
    return HistoryCopiesGrpc.newBlockingStub(channels.to(node.internal()))
        .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }
}
