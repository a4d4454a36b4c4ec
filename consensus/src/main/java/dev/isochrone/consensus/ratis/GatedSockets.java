package dev.isochrone.consensus.ratis;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.ServerChannel;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.Epoll;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.EpollServerSocketChannel;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioServerSocketChannel;

/**
 * Asks a {@link ConnectionGate} whether to keep each new connection of the Raft port. Ratis has its
 * own copy of Netty, so it can't share this code with the other ports.
 */
final class GatedSockets extends ChannelInboundHandlerAdapter {
  /** A connection that has not begun HTTP/2 after this time is closed. */
  private static final long HANDSHAKE_MAX_SECONDS = 10;

  private final ConnectionGate gate;
  private final Optional<RaftTls> tls;

  private GatedSockets(ConnectionGate gate, Optional<RaftTls> tls) {
    this.tls = tls;
    this.gate = gate;
  }

  static NettyServerBuilder configure(
      NettyServerBuilder builder, ConnectionGate gate, Optional<RaftTls> tls) {
    return builder
        .channelFactory(() -> newChannel(new GatedSockets(gate, tls)))
        .handshakeTimeout(HANDSHAKE_MAX_SECONDS, TimeUnit.SECONDS);
  }

  /**
   * Creates the listening channel. It uses epoll if that is available, because Ratis chooses its
   * event loops by the same condition.
   */
  private static ServerChannel newChannel(GatedSockets sockets) {
    ServerChannel channel =
        Epoll.isAvailable() ? new EpollServerSocketChannel() : new NioServerSocketChannel();
    channel.pipeline().addLast(sockets);
    return channel;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object accepted) {
    Channel connection = (Channel) accepted;
    FirstBytes first = new FirstBytes();
    CompletableFuture<Void> closed = new CompletableFuture<>();
    if (gate.admit(first.arrived, closed, () -> abort(connection))) {
      connection.pipeline().addFirst(first);
      context.fireChannelRead(connection);
      var _ = connection.closeFuture().addListener(ended -> closed.complete(null));
    } else {
      connection.unsafe().closeForcibly(); // It has no event loop yet.
    }
  }

  /** Bypasses gRPC, which would wait ten seconds for the caller to confirm the close. */
  private static void abort(Channel connection) {
    connection.eventLoop().execute(() -> connection.unsafe().close(connection.voidPromise()));
  }

  /**
   * Tells the gate that the caller has sent something, adds the check for revoked certificates, and
   * then removes itself.
   */
  private final class FirstBytes extends ChannelInboundHandlerAdapter {
    final CompletableFuture<Void> arrived = new CompletableFuture<>();

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
      arrived.complete(null);
      tls.ifPresent(secured -> secured.guard(context.pipeline()));
      context.pipeline().remove(this);
      context.fireChannelRead(bytes);
    }
  }
}
