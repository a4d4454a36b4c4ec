package dev.isochrone.server;

import dev.isochrone.server.ListenConfig.Limits;
import io.grpc.HandlerRegistry;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The socket of an {@link RpcServer}: gRPC's server on Netty, with TLS and the port's limits. */
final class NettyPort {
  private static final Logger LOG = LoggerFactory.getLogger(NettyPort.class);

  /** How long to wait for the sockets to close after all calls were cancelled. */
  private static final long CANCEL_MILLIS = 1_000;

  /**
   * A connection that has not begun HTTP/2 after this time is closed. A TLS handshake around the
   * world takes about a second.
   */
  private static final long HANDSHAKE_MAX_SECONDS = 10;

  /**
   * A silent connection is pinged after this time, and closed if the same time passes without an
   * answer. That ends the calls of a caller whose machine has vanished, and frees their locks.
   */
  private static final long PING_SECONDS = 15;

  private final Server server;
  private final int number;
  private final Optional<TlsServerSockets> sockets;

  /**
   * Starts to listen.
   *
   * @param missing answers the calls of methods that none of the services has
   * @param interceptors the last one sees a call first
   * @param isCertificateOptional whether a caller may connect over TLS without a certificate
   */
  NettyPort(
      ListenConfig config,
      List<ServerServiceDefinition> services,
      HandlerRegistry missing,
      List<ServerInterceptor> interceptors,
      BooleanSupplier isCertificateOptional,
      ConnectionLimit connections)
      throws CannotListenException {
    Limits limits = config.limits();
    NettyServerBuilder builder =
        applyLimits(limits, NettyServerBuilder.forAddress(config.socketAddress()));
    interceptors.forEach(builder::intercept);
    MessageSizeInterceptor sizes = new MessageSizeInterceptor(limits.messageBytesMax());
    builder
        .directExecutor()
        .addStreamTracerFactory(sizes)
        .intercept(sizes)
        .addServices(services)
        .fallbackHandlerRegistry(missing);
    sockets = config.tls().map(tls -> TlsServerSockets.open(tls, isCertificateOptional));
    sockets.ifPresentOrElse(
        opened -> opened.configure(builder, connections),
        () -> LimitedSockets.configurePlaintext(builder, connections));
    try {
      server = builder.build().start();
    } catch (IOException e) {
      sockets.ifPresent(TlsServerSockets::close);
      throw CannotListenException.cannotBind(config, e);
    }
    number = server.getPort();
  }

  int number() {
    return number;
  }

  /** Rejects new calls, waits for the running ones, and cancels those that remain. */
  void close(Duration grace) {
    server.shutdown();
    try {
      if (!server.awaitTermination(grace.toMillis(), TimeUnit.MILLISECONDS)) {
        LOG.info("port {}: cancelling calls that still run after {}", number, grace);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    cancelAll();
  }

  /** Cancels all calls, and closes the socket. */
  void cancelAll() {
    server.shutdownNow();
    try {
      server.awaitTermination(CANCEL_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      sockets.ifPresent(TlsServerSockets::close);
    }
  }

  private static NettyServerBuilder applyLimits(Limits limits, NettyServerBuilder builder) {
    return builder
        .handshakeTimeout(HANDSHAKE_MAX_SECONDS, TimeUnit.SECONDS)
        .maxInboundMessageSize(limits.messageBytesMax())
        .maxInboundMetadataSize(limits.metadataBytesMax())
        .maxConcurrentCallsPerConnection(limits.callsPerConnectionMax())
        .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
        .keepAliveTimeout(PING_SECONDS, TimeUnit.SECONDS)
        .permitKeepAliveTime(limits.pingPermitted().toMillis(), TimeUnit.MILLISECONDS)
        .permitKeepAliveWithoutCalls(true);
  }
}
