package dev.isochrone.zone.sql.grpc;

import dev.isochrone.api.internal.v1.CheckRoomAnswer;
import dev.isochrone.api.internal.v1.CheckRoomRequest;
import dev.isochrone.api.internal.v1.DefinitionsGrpc;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.Services;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.zone.disk.DiskSpace;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.sql.DiskRoom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Both ends of the call that asks a node whether its disk has room for the rows of a large
 * transaction. {@code check} asks all nodes of a region, each for its share of the bytes, assuming
 * three replicas that are spread evenly. A node has room if it would stay below the usage at which
 * a full disk accepts writes again. A silent node counts as having room. Thread-safe.
 */
record GrpcDiskRoom(NodeParts node) implements DiskRoom {
  private static final Duration ANSWER_MAX = Duration.ofSeconds(2);
  private static final int REPLICAS = 3;

  @Override
  public CompletableFuture<Optional<Refusal>> check(RegionEntry region, long bytes) {
    var request =
        CheckRoomRequest.newBuilder()
            .setBytes(Math.min(bytes, bytes * REPLICAS / region.nodes().size()))
            .build();
    return region.nodes().values().stream()
        .map(other -> ask(other, request))
        .reduce((first, second) -> first.thenCombine(second, (one, other) -> one.or(() -> other)))
        .orElseThrow();
  }

  private CompletableFuture<Optional<Refusal>> ask(NodeEntry other, CheckRoomRequest request) {
    return new ControllerClient(node.channels(), List.of(Address.of(other.internal())), ANSWER_MAX)
        .callAny(DefinitionsGrpc.getCheckRoomMethod(), request)
        .thenApply(outcome ->
            outcome
                .toOptional()
                .filter(answer -> !answer.getHasRoom())
                .map(any ->
                    Refusal.of(
                        RefusalCode.DISK_FULL,
                        "the disk of %s lacks the %s MiB that the transaction needs"
                            .formatted(other.id(), request.getBytes() >> 20))));
  }

  void serve(Services servers) {
    servers.add(
        DefinitionsGrpc.getCheckRoomMethod(),
        request ->
            CompletableFuture.completedFuture(
                Outcome.done(
                    request.getBytes()
                        <= DiskSpace.bytesBelow(
                            node.config().dataDir(), node.config().disk().resume()))),
        hasRoom -> CheckRoomAnswer.newBuilder().setHasRoom(hasRoom).build());
  }
}
