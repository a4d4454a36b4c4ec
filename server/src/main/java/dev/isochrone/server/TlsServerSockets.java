package dev.isochrone.server;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.wire.grpc.RevocationGuard;
import dev.isochrone.wire.grpc.TlsContexts;
import dev.isochrone.wire.tls.TlsFailureMessage;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelDuplexHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.DuplexChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts TLS connections for a gRPC server and logs failed handshakes. gRPC does not report why a
 * handshake failed or who the caller was. This class therefore observes each connection from its
 * first byte to the end of the handshake, and logs each rejected caller at most once a minute.
 */
public final class TlsServerSockets implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TlsServerSockets.class);

  /** How long a rejected caller has to read the TLS alert; more than a round trip. */
  private static final long LINGER_MILLIS = 500;

  /** The first byte of every TLS connection. */
  private static final byte HANDSHAKE = 22;

  /** A fatal TLS alert, sent to callers that do not use TLS. */
  private static final byte[] UNEXPECTED_MESSAGE = {21, 3, 3, 0, 2, 2, 10};

  private static final long LOOP_QUIET_MILLIS = 0;
  private static final long LOOP_END_MILLIS = 1_000;

  private final ListenConfig.Tls tls;
  private final BooleanSupplier isCertificateOptional;
  private final EventLoopGroup loops;
  private final RejectedCallerLog rejectedCallers = new RejectedCallerLog(Ticker.system());

  private TlsServerSockets(
      ListenConfig.Tls tls, BooleanSupplier isCertificateOptional, EventLoopGroup loops) {
    this.tls = tls;
    this.isCertificateOptional = isCertificateOptional;
    this.loops = loops;
  }

  /**
   * Creates the event loops, one thread per core as in gRPC. Threads start on first use.
   *
   * @param isCertificateOptional asked before each handshake. A certificate that a caller shows
   *     must be valid in any case
   */
  public static TlsServerSockets open(ListenConfig.Tls tls, BooleanSupplier isCertificateOptional) {
    return new TlsServerSockets(
        tls, isCertificateOptional, LimitedSockets.newLoops("isochrone-tls"));
  }

  /** Configures the server to use these sockets. */
  public void configure(NettyServerBuilder builder, ConnectionLimit limit) {
    builder
        .sslContext(TlsContexts.forServer(tls.credentials(), CallerCertificatePolicy.forPort(tls)))
        .bossEventLoopGroup(loops)
        .workerEventLoopGroup(loops)
        .channelFactory(() -> createServerChannel(limit));
  }

  @Override
  public void close() {
    var _ = loops.shutdownGracefully(LOOP_QUIET_MILLIS, LOOP_END_MILLIS, TimeUnit.MILLISECONDS);
  }

  private ServerChannel createServerChannel(ConnectionLimit limit) {
    ServerChannel channel = LimitedSockets.newChannel(limit);
    channel.pipeline().addLast(new ConnectionInitializer());
    return channel;
  }

  /** Adds a {@link HandshakeObserver} handler to each accepted connection before gRPC sees it. */
  private final class ConnectionInitializer extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
      if (accepted instanceof Channel connection) {
        RevocationGuard.install(connection, tls.credentials().revocations());
        connection.pipeline().addFirst(new HandshakeObserver());
      }
      context.fireChannelRead(accepted);
    }
  }

  /**
   * Observes the handshake of one connection. It is the handler closest to the socket.
   *
   * <p>After a failed handshake the connection is not closed immediately: if it had unread bytes,
   * the caller's operating system would discard the alert that explains the failure. Instead the
   * server closes only its sending side, discards incoming bytes for a moment, and then closes the
   * connection.
   */
  private final class HandshakeObserver extends ChannelDuplexHandler {
    private boolean started;
    private boolean plaintext;
    private boolean closing;

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
      if (closing) {
        var _ = ReferenceCountUtil.release(bytes);
        return;
      }
      if (!started) {
        started = true;
        plaintext =
            bytes instanceof ByteBuf first
                && first.isReadable()
                && first.getByte(first.readerIndex()) != HANDSHAKE;
        awaitHandshake(context, context.pipeline().get(SslHandler.class));
      }
      context.fireChannelRead(bytes);
    }

    private void awaitHandshake(ChannelHandlerContext context, @Nullable SslHandler handshake) {
      if (handshake == null) {
        throw new IllegalStateException("gRPC did not set up TLS before the first bytes");
      }
      if (isCertificateOptional.getAsBoolean()) {
        handshake.engine().setWantClientAuth(true);
      }
      var _ =
          handshake
              .handshakeFuture()
              .addListener(ended -> {
                if (!ended.isSuccess()) {
                  logRejection(context.channel(), ended.cause());
                } else if (!context.isRemoved()) {
                  context.pipeline().remove(this);
                }
              });
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
      if (closing || !(context.channel() instanceof DuplexChannel connection)) {
        var _ = context.close(promise);
        return;
      }
      closing = true;
      if (plaintext) {
        var _ = context.writeAndFlush(Unpooled.wrappedBuffer(UNEXPECTED_MESSAGE));
      }
      var _ = connection.shutdownOutput();
      var unusedClosing =
          context
              .executor()
              .schedule(
                  () -> {
                    var unusedClose = context.close(promise);
                  },
                  LINGER_MILLIS,
                  TimeUnit.MILLISECONDS);
    }
  }

  private void logRejection(Channel connection, Throwable why) {
    String caller =
        connection.remoteAddress() instanceof InetSocketAddress address
            ? address.getAddress().getHostAddress()
            : String.valueOf(connection.remoteAddress());
    if (rejectedCallers.shouldLog(caller)) {
      LOG.warn(
          "{}: rejected a connection from {}: {}",
          connection.localAddress(),
          caller,
          TlsFailureMessage.ofCaller(why));
    }
  }
}
