package dev.isochrone.zone.boot.grpc;

import dev.isochrone.api.internal.v1.ClocksGrpc;
import dev.isochrone.api.internal.v1.ReadClockAnswer;
import dev.isochrone.api.internal.v1.ReadClockRequest;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.zone.disk.DataDirectory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Finds out whether a node also runs from a copy of its data directory. Two such processes would
 * vote twice as one member. The process that answers at the node's address in the directory is the
 * node, and the other one must end.
 *
 * <p>The check uses the call that reads a node's clock, at that address, because its answer also
 * has the location of the data directory, which differs in a copy. Thread-safe; never blocks.
 */
public record CloneCheck(DataDirectory data, Channels channels) {
  private static final Duration ANSWER_MAX = Duration.ofSeconds(3);

  /** Returns why this process must not run; empty if no other one answers for the node. */
  public CompletableFuture<Optional<Refusal>> run(Directory directory) {
    return directory.regions().values().stream()
        .flatMap(region -> Optional.ofNullable(region.nodes().get(data.node())).stream())
        .findAny()
        .map(node -> ask(directory, node))
        .orElse(CompletableFuture.completedFuture(Optional.empty()));
  }

  private CompletableFuture<Optional<Refusal>> ask(Directory directory, NodeEntry node) {
    Address address = Address.of(node.internal());
    ReadClockRequest request =
        ReadClockRequest.newBuilder()
            .setClusterId(directory.cluster().id().hex())
            .setToNode(node.id().name())
            .build();
    return new ControllerClient(channels, List.of(address))
        .callAny(ClocksGrpc.getReadMethod(), request)
        .thenApply(answer -> answer.fold(ReadClockAnswer::getDiskLocation, refusal -> ""))
        .completeOnTimeout("", ANSWER_MAX.toMillis(), TimeUnit.MILLISECONDS)
        .thenApply(location ->
            location.isEmpty() || location.equals(data.location())
                ? Optional.empty()
                : Optional.of(refusal(address)));
  }

  private Refusal refusal(Address address) {
    return Refusal.of(
        RefusalCode.WRONG_CLUSTER,
        "node %s already runs at %s, from another copy of %s. To add a node, give this one another name and an empty data directory"
            .formatted(data.node(), address, data.root()));
  }
}
