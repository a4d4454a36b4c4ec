package dev.isochrone.zone.replicas.grpc;

import dev.isochrone.api.internal.v1.CurrentTermRequest;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.PeerTermClient;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Endpoint;
import dev.isochrone.wire.grpc.Channels;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks the other members of a group for their terms over gRPC, using one stream for each. Answers
 * count only if the stream confirmed the expected member and group.
 */
public final class GrpcPeerTermClient implements PeerTermClient {
  private final Subject subject;
  private final Function<MemberId, Optional<Endpoint>> servers;
  private final Channels channels;
  private final Map<MemberId, ServerStream> streams = new ConcurrentHashMap<>();

  private record ServerStream(Endpoint server, TermStream stream) {}

  /** A partition and its Raft group. */
  public record Subject(ClusterId cluster, int partition, GroupId group) {
    /** The protobuf form, addressed to one of the members. */
    CurrentTermRequest.Subject to(MemberId member) {
      return CurrentTermRequest.Subject.newBuilder()
          .setClusterId(cluster.hex())
          .setPartition(partition)
          .setToNode(member.name())
          .setGroupId(GroupMembers.bytes(group))
          .build();
    }
  }

  /**
   * Creates a client for one partition.
   *
   * @param servers finds the current internal endpoint of a member
   */
  public GrpcPeerTermClient(
      Subject subject, Function<MemberId, Optional<Endpoint>> servers, Channels channels) {
    this.subject = subject;
    this.servers = servers;
    this.channels = channels;
  }

  @Override
  public void requestTerm(MemberId member, LongConsumer answer) {
    // A member without an endpoint never answers.
    servers
        .apply(member)
        .ifPresent(server ->
            streams.compute(member, (id, known) -> streamTo(server, id, known)).stream()
                .ask(answer));
  }

  private ServerStream streamTo(Endpoint server, MemberId member, @Nullable ServerStream known) {
    return known != null && known.server().equals(server)
        ? known
        : new ServerStream(server, new TermStream(channels, server, subject.to(member)));
  }
}
