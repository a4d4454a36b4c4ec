package dev.isochrone.server;

import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.CompletableFuture;

/**
 * Asks a gRPC port's {@link ConnectionLimit} about each connection that the port accepts, and
 * closes the connection if it is not admitted. It is a handler of the listening socket, whose
 * messages are the accepted connections.
 */
final class LimitedSockets extends ChannelInboundHandlerAdapter {
  /** All plaintext ports share these event loops, as they would share those of gRPC. */
  private static final class Plaintext {
    static final EventLoopGroup LOOPS = newLoops("isochrone-plaintext");
  }

  private final ConnectionLimit limit;

  private LimitedSockets(ConnectionLimit limit) {
    this.limit = limit;
  }

  /** Configures a port without TLS. */
  static void configurePlaintext(NettyServerBuilder builder, ConnectionLimit limit) {
    builder
        .bossEventLoopGroup(Plaintext.LOOPS)
        .workerEventLoopGroup(Plaintext.LOOPS)
        .channelFactory(() -> newChannel(limit));
  }

  /** Creates one event loop per core, as gRPC does. Threads start on first use. */
  static EventLoopGroup newLoops(String name) {
    return new MultiThreadIoEventLoopGroup(
        Runtime.getRuntime().availableProcessors(),
        new DefaultThreadFactory(name, /* daemon= */ true),
        Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
  }

  /**
   * Creates a listening socket for the loops of {@code newLoops}. Handlers that are added to it
   * later see only admitted connections.
   */
  static ServerChannel newChannel(ConnectionLimit limit) {
    ServerChannel channel =
        Epoll.isAvailable() ? new EpollServerSocketChannel() : new NioServerSocketChannel();
    channel.pipeline().addLast(new LimitedSockets(limit));
    return channel;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object accepted) {
    Channel connection = (Channel) accepted;
    FirstBytes first = new FirstBytes();
    CompletableFuture<Void> closed = new CompletableFuture<>();
    if (limit.admit(first.arrived, closed, () -> abort(connection))) {
      connection.pipeline().addFirst(first);
      context.fireChannelRead(connection);
      var _ = connection.closeFuture().addListener(ended -> closed.complete(null));
    } else {
      connection.unsafe().closeForcibly(); // It has no event loop yet.
    }
  }

  /**
   * Closes a connection at once. This bypasses gRPC, which would wait ten seconds for the caller to
   * confirm the close.
   */
  private static void abort(Channel connection) {
    connection.eventLoop().execute(() -> connection.unsafe().close(connection.voidPromise()));
  }

  private static final class FirstBytes extends ChannelInboundHandlerAdapter {
    final CompletableFuture<Void> arrived = new CompletableFuture<>();

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
      arrived.complete(null);
      context.pipeline().remove(this);
      context.fireChannelRead(bytes);
    }
  }
}
