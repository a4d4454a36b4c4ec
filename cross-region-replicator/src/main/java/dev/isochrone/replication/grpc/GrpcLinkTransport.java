package dev.isochrone.replication.grpc;

import dev.isochrone.api.internal.v1.ReplicationGrpc;
import dev.isochrone.hlc.TickResult;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.Region;
import dev.isochrone.replication.Hello;
import dev.isochrone.replication.LinkConfig;
import dev.isochrone.replication.driver.LinkLoop;
import dev.isochrone.replication.driver.LinkTransport;
import io.grpc.ManagedChannel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Opens replication streams to the servers of peer regions over gRPC. Links to the same server
 * share one stream, if all servers accept that. The owner of the channels configures keep-alive and
 * limits and shuts them down.
 *
 * <p>A peer's server that does not lead the link's partition refuses, and names the leader by node
 * id and client port. The transport finds the leader's server port by the node id, among the
 * servers of the region.
 */
public final class GrpcLinkTransport implements LinkTransport {
  /** Notified of the bytes that links send. Called on the links' threads; must not block. */
  @FunctionalInterface
  public interface TrafficListener {
    /**
     * A batch was sent.
     *
     * @param rawBytes uncompressed size of the changes
     * @param wireBytes size of the message, compressed if that made it smaller
     */
    void onSent(Region to, int rawBytes, int wireBytes);
  }

  /** The newest stream to each server of a region. Only the region's loop uses it. */
  private record PeerStreams(
      OutgoingStream.Context context, Map<Endpoint, OutgoingStream> byServer) {}

  private final Function<Region, List<Endpoint>> servers;
  private final Function<Endpoint, ManagedChannel> channels;
  private final Function<Region, PeerStreams> newPeer;
  private final Map<Region, PeerStreams> peers = new ConcurrentHashMap<>();

  /**
   * Creates a transport without open streams.
   *
   * @param servers the server ports of a region's nodes; read for each new stream
   * @param channels always returns the same open channel for the same endpoint
   * @param clock its time is sent with each batch
   * @param mayShare whether all servers accept streams with several links
   */
  public GrpcLinkTransport(
      Function<Region, List<Endpoint>> servers,
      Function<Endpoint, ManagedChannel> channels,
      Supplier<TickResult> clock,
      TrafficListener traffic,
      Function<Region, LinkLoop> loops,
      BooleanSupplier mayShare) {
    this.servers = servers;
    this.channels = channels;
    this.newPeer =
        region ->
            new PeerStreams(
                new OutgoingStream.Context(
                    loops.apply(region), new PeerServerSelector(), mayShare, clock, traffic),
                new HashMap<>());
  }

  @Override
  public LinkLoop loop(Region peer) {
    return peers.computeIfAbsent(peer, newPeer).context().loop();
  }

  @Override
  public Optional<Stream> open(Hello hello, Listener listener) {
    Region region = hello.to().region();
    PeerStreams peer = peers.computeIfAbsent(region, newPeer);
    return peer.context()
        .selector()
        .next(servers.apply(region))
        .map(server -> streamTo(peer, server).open(hello, listener));
  }

  private OutgoingStream streamTo(PeerStreams peer, Endpoint server) {
    OutgoingStream stream = peer.byServer().get(server);
    if (stream == null || !stream.takesMoreLinks()) {
      stream = new OutgoingStream(peer.context(), server);
      peer.byServer().put(server, stream);
      ManagedChannel channel = channels.apply(server);
      channel.resetConnectBackoff(); // Links have their own backoff.
      var _ =
          ReplicationGrpc.newStub(channel)
              .withOnReadyThreshold(LinkConfig.DEFAULT.batchBytesMax())
              .link(stream);
    }
    return stream;
  }
}
