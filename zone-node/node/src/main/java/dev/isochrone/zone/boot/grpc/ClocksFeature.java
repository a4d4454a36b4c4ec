package dev.isochrone.zone.boot.grpc;

import dev.isochrone.api.internal.v1.ClocksGrpc;
import dev.isochrone.api.internal.v1.ReadClockAnswer;
import dev.isochrone.api.internal.v1.ReadClockRequest;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.server.Services;
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.feature.NodeTasks;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Compares the node's clock with those of other nodes. It also keeps extending the clock's
 * <b>bound</b>, a time on the disk that the clock never passes.
 */
public record ClocksFeature(NodeParts node) implements NodeFeature {
  @Override
  public void serve(Services clients, Services servers) {
    servers.add(ClocksGrpc.getReadMethod(), this::read);
  }

  @Override
  public void schedule(NodeTasks tasks) {
    tasks.now(this::tickClock);
    tasks.every(NodeTasks.TICK, this::tickClock);
  }

  /**
   * Corrects the clock, and extends its bound once the time was compared with other nodes. If the
   * bound can't be extended, the clock stalls by itself.
   */
  private void tickClock() {
    node.clockProber().tick();
    node.clockProber().regions().tick();
    if (node.clockProber().clock().isConfirmed()) {
      try {
        node.clockBound().extend();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Reports this node's physical clock to another node, and whether its disk is full. */
  private void read(ReadClockRequest request, StreamObserver<ReadClockAnswer> observer) {
    // Read first, so that the delay until the ticker is read counts as network time.
    long millis = node.physicalClock().millis();
    long nanos = node.ticker().nanos();
    NodeId self = node.self().id();
    if (!request.getClusterId().equals(node.cluster().hex())
        || !request.getToNode().equals(self.name())) {
      Refusal refusal =
          Refusal.of(
              RefusalCode.WRONG_CLUSTER, "this node is " + self + " of cluster " + node.cluster());
      observer.onError(GrpcRefusals.toStatus(refusal, /* requestId= */ ""));
      return;
    }
    observer.onNext(
        ReadClockAnswer.newBuilder()
            .setReceivedMillis(millis)
            .setIsDiskFull(node.disks().own().isFull())
            .setHeldNanos(node.ticker().nanos() - nanos)
            .setDiskLocation(node.data().location())
            .build());
    observer.onCompleted();
  }
}
