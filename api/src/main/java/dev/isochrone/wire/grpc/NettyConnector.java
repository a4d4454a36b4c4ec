package dev.isochrone.wire.grpc;

import dev.isochrone.wire.tls.Revocations;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Opens gRPC channels on Netty, which share one event loop. Thread-safe. */
final class NettyConnector {
  /**
   * How long the event loop stays alive after a close, to notify the calls that the close ended.
   */
  private static final long LOOP_QUIET_MILLIS = 20;

  private static final long LOOP_END_MILLIS = 1_000;

  private final ChannelConfig config;
  private final Optional<SslContext> tls;
  private final Revocations revocations;
  private final EventLoopGroup eventLoop =
      new MultiThreadIoEventLoopGroup(
          /* nThreads= */ 1,
          new DefaultThreadFactory("isochrone-channels", /* daemon= */ true),
          Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());

  NettyConnector(ChannelConfig config, Optional<SslContext> tls, Revocations revocations) {
    this.config = config;
    this.tls = tls;
    this.revocations = revocations;
  }

  /** Another connector with the same settings, and its own event loop. */
  NettyConnector copy() {
    return new NettyConnector(config, tls, revocations);
  }

  ScheduledExecutorService eventLoop() {
    return eventLoop.next();
  }

  /** Opens a channel. The last interceptor sees a call first. */
  ManagedChannel connect(Address address, List<ClientInterceptor> interceptors) {
    NettyChannelBuilder builder = NettyChannelBuilder.forAddress(address.host(), address.port());
    tls.ifPresentOrElse(builder::sslContext, builder::usePlaintext);
    return builder
        .eventLoopGroup(eventLoop)
        .channelFactory(this::newSocket)
        .executor(this::runOnEventLoop)
        .intercept(interceptors)
        .disableRetry()
        .disableServiceConfigLookUp()
        .maxInboundMessageSize(config.messageBytesMax())
        .maxInboundMetadataSize(config.metadataBytesMax())
        .keepAliveTime(config.keepAlive().toMillis(), TimeUnit.MILLISECONDS)
        .keepAliveTimeout(config.keepAliveTimeout().toMillis(), TimeUnit.MILLISECONDS)
        .keepAliveWithoutCalls(true)
        .build();
  }

  /** Ends the event loop, after the caller has shut the channels down. */
  void close() {
    var unused =
        eventLoop.shutdownGracefully(LOOP_QUIET_MILLIS, LOOP_END_MILLIS, TimeUnit.MILLISECONDS);
  }

  private Channel newSocket() {
    Channel socket = Epoll.isAvailable() ? new EpollSocketChannel() : new NioSocketChannel();
    RevocationGuard.install(socket, revocations);
    return socket;
  }

  /**
   * Runs a callback on the event loop. Most callbacks already are on it; failed name lookups and
   * closes come from other threads.
   */
  private void runOnEventLoop(Runnable callback) {
    EventLoop loop = eventLoop.next();
    if (loop.inEventLoop()) {
      callback.run();
      return;
    }
    try {
      loop.execute(callback);
    } catch (RejectedExecutionException e) {
      callback.run(); // The loop has run its last task, so nothing runs concurrently.
    }
  }
}
