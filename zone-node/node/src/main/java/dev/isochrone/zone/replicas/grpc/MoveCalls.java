package dev.isochrone.zone.replicas.grpc;

import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.EndMoveRequest;
import dev.isochrone.api.internal.v1.MembersRequest;
import dev.isochrone.api.internal.v1.TermsGrpc;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.zone.grpc.ControllerLink;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * The calls that a node makes while the replicas of a Raft log move between nodes. Thread-safe;
 * never blocks.
 */
public record MoveCalls(ClusterId cluster, ControllerLink controllers, Channels channels) {
  /**
   * Asks a member for the members of its group. Only the leader knows them; the answer of another
   * member is empty, and shows that it has the replica.
   */
  public CompletableFuture<Outcome<Set<MemberId>>> members(
      GrpcPeerTermClient.Subject group, MemberId member, Endpoint server) {
    MembersRequest request = MembersRequest.newBuilder().setSubject(group.to(member)).build();
    return new ControllerClient(channels, List.of(Address.of(server)))
        .callAny(TermsGrpc.getMembersMethod(), request)
        .thenApply(answer ->
            answer.map(members ->
                members.getMemberList().stream()
                    .map(MemberId::new)
                    .collect(Collectors.toUnmodifiableSet())));
  }

  /**
   * Tells the controllers that a log has moved. A lost call is repeated by the caller.
   *
   * @param version identifies the move
   */
  public CompletableFuture<?> endMove(int log, long version) {
    return controllers.callLeader(
        DirectoriesGrpc.getEndMoveMethod(),
        EndMoveRequest.newBuilder()
            .setClusterId(cluster.hex())
            .setLog(log)
            .setVersion(version)
            .build(),
        "this cluster has no controllers, so nothing moves");
  }
}
