package dev.isochrone.zone.boot.grpc;

import dev.isochrone.api.internal.v1.ClocksGrpc;
import dev.isochrone.api.internal.v1.ReadClockAnswer;
import dev.isochrone.api.internal.v1.ReadClockRequest;
import dev.isochrone.model.ClusterId;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.wire.grpc.GrpcRefusals.SendState;
import dev.isochrone.wire.grpc.UnaryCall;
import dev.isochrone.zone.disk.RegionDisks;
import dev.isochrone.zone.health.clocks.RemoteClocks;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads the clocks of other nodes over gRPC, and notes what they say about their disks.
 * Thread-safe; never blocks.
 */
public record GrpcRemoteClocks(ClusterId cluster, Channels channels, RegionDisks disks)
    implements RemoteClocks {
  /**
   * Shorter than the interval of the measurements. A slower answer would say little about the
   * clock.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  @Override
  public void read(NodeEntry node, Consumer<Optional<Reading>> callback) {
    ReadClockRequest request =
        ReadClockRequest.newBuilder()
            .setClusterId(cluster.hex())
            .setToNode(node.id().name())
            .build();
    try {
      var _ =
          UnaryCall.send(
              channels.to(node.internal()),
              ClocksGrpc.getReadMethod(),
              request,
              TIMEOUT,
              new ReplyHandler(node, disks, callback));
    } catch (IllegalStateException e) {
      callback.accept(Optional.empty()); // This node is stopping.
    }
  }

  private record ReplyHandler(
      NodeEntry node, RegionDisks disks, Consumer<Optional<Reading>> callback)
      implements UnaryCall.Reply<ReadClockAnswer> {
    /** Treats an answer with negative values as missing. */
    @Override
    public void onAnswer(ReadClockAnswer answer) {
      disks.onAnswer(node.id(), answer.getIsDiskFull());
      boolean isValid = answer.getReceivedMillis() >= 0 && answer.getHeldNanos() >= 0;
      callback.accept(
          isValid
              ? Optional.of(new Reading(answer.getReceivedMillis(), answer.getHeldNanos()))
              : Optional.empty());
    }

    @Override
    public void onFailure(StatusRuntimeException failure, SendState sendState) {
      callback.accept(Optional.empty());
    }
  }
}
