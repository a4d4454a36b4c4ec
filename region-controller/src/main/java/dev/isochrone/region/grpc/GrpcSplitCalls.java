package dev.isochrone.region.grpc;

import dev.isochrone.api.internal.v1.PausePreparesRequest;
import dev.isochrone.api.internal.v1.SplitsGrpc;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.region.nodes.SplitCalls;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.Channels;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Calls {@code isochrone.internal.v1.Splits} at a node. Before a split or merge, a controller asks
 * a partition's leader there to prepare no transactions for some seconds. The result is empty on
 * success, once the partition has no prepared transaction left. Thread-safe; never blocks.
 */
public record GrpcSplitCalls(Channels channels) implements SplitCalls {
  @Override
  public CompletableFuture<Optional<Refusal>> pausePrepares(
      ClusterId cluster, NodeEntry node, int partition) {
    PausePreparesRequest request =
        PausePreparesRequest.newBuilder()
            .setClusterId(cluster.hex())
            .setPartition(partition)
            .build();
    return new ControllerClient(channels, List.of(Address.of(node.internal())))
        .callAny(SplitsGrpc.getPausePreparesMethod(), request)
        .thenApply(answer -> answer.fold(done -> Optional.empty(), Optional::of));
  }
}
