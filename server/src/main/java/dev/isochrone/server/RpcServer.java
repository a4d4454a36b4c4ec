package dev.isochrone.server;

import dev.isochrone.server.ListenConfig.Limits;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A gRPC server with the given services, {@code grpc.health.v1} and reflection, so that any gRPC
 * tool can call it.
 *
 * <p>Calls run directly on gRPC's event loops, so services must not block. Thread-safe.
 */
public final class RpcServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RpcServer.class);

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

  private final ListenConfig config;
  private final Server server;
  private final int port;
  private final Health health;
  private final ScheduledExecutorService deadlines;
  private final Optional<TlsServerSockets> sockets;
  private final AtomicBoolean closed = new AtomicBoolean();

  private RpcServer(
      ListenConfig config,
      Server server,
      Health health,
      ScheduledExecutorService deadlines,
      Optional<TlsServerSockets> sockets) {
    this.config = config;
    this.server = server;
    this.port = server.getPort();
    this.health = health;
    this.deadlines = deadlines;
    this.sockets = sockets;
  }

  /** The health of the whole server (the empty name) and of each service. */
  private record Health(HealthStatusManager manager, List<String> services) {
    void announce(ServingStatus status) {
      manager.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, status);
      services.forEach(service -> manager.setStatus(service, status));
    }
  }

  /**
   * Starts to listen. Health reports {@code NOT_SERVING} until {@link #announceServing}. The server
   * accepts calls at once; services refuse requests that they are not ready for.
   *
   * @throws CannotListenException if the host or port can't be bound
   */
  public static RpcServer listen(ListenConfig config, List<BindableService> services)
      throws CannotListenException {
    return listen(config, services, Optional.empty(), Connections.ofProcess().internal());
  }

  /**
   * The same with another limit of connections, and a guard that sees all calls, including those of
   * health and reflection.
   */
  public static RpcServer listen(
      ListenConfig config,
      List<BindableService> services,
      Optional<CallGuard> guard,
      ConnectionLimit connections)
      throws CannotListenException {
    InetSocketAddress address = config.socketAddress();
    Limits limits = config.limits();
    ScheduledThreadPoolExecutor deadlines = Threads.scheduler("rpc-deadlines");
    deadlines.setRemoveOnCancelPolicy(
        true); // Otherwise every finished call would stay queued until its deadline.
    MessageSizeInterceptor sizeInterceptor = new MessageSizeInterceptor(limits.messageBytesMax());
    NettyServerBuilder builder = applyLimits(limits, NettyServerBuilder.forAddress(address));
    guard.ifPresent(builder::intercept);
    builder
        .directExecutor()
        .intercept(new DefaultDeadlineInterceptor(limits.deadlineDefault(), deadlines))
        .addStreamTracerFactory(sizeInterceptor)
        .intercept(sizeInterceptor); // The last interceptor runs first.
    Optional<TlsServerSockets> sockets =
        config
            .tls()
            .map(
                tls ->
                    TlsServerSockets.open(
                        tls, () -> guard.isPresent() && guard.get().isCertificateOptional()));
    sockets.ifPresentOrElse(
        opened -> opened.configure(builder, connections),
        () -> LimitedSockets.configurePlaintext(builder, connections));
    List<String> names = new ArrayList<>();
    for (BindableService service : services) {
      ServerServiceDefinition definition = service.bindService();
      names.add(definition.getServiceDescriptor().getName());
      builder.addService(definition);
    }
    Health health = new Health(new HealthStatusManager(), List.copyOf(names));
    health.announce(ServingStatus.NOT_SERVING);
    builder.addService(health.manager().getHealthService());
    builder.addService(ProtoReflectionServiceV1.newInstance());
    try {
      Server server = builder.build().start();
      LOG.info("listening on {}:{}", config.host(), server.getPort());
      return new RpcServer(config, server, health, deadlines, sockets);
    } catch (IOException e) {
      deadlines.shutdownNow();
      sockets.ifPresent(TlsServerSockets::close);
      throw CannotListenException.cannotBind(config, e);
    }
  }

  /** The port of the server; available after close, too. */
  public int port() {
    return port;
  }

  /** Sets the health to {@code SERVING}. */
  public void announceServing() {
    announce(ServingStatus.SERVING);
  }

  /** Sets the health to {@code NOT_SERVING}. The server still takes calls. */
  public void announceNotServing() {
    announce(ServingStatus.NOT_SERVING);
  }

  private void announce(ServingStatus status) {
    if (!closed.get()) { // Otherwise gRPC logs a warning.
      health.announce(status);
    }
  }

  /**
   * Sets the health to {@code NOT_SERVING} permanently, rejects new calls, waits {@code closeGrace}
   * for running calls, and cancels the remaining ones. Blocks. Idempotent.
   */
  @Override
  public void close() {
    if (closed.getAndSet(true)) {
      return;
    }
    health.manager().enterTerminalState();
    server.shutdown();
    try {
      if (!server.awaitTermination(config.closeGrace().toMillis(), TimeUnit.MILLISECONDS)) {
        LOG.info("port {}: cancelling calls that still run after {}", port, config.closeGrace());
        server.shutdownNow();
        server.awaitTermination(CANCEL_MILLIS, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      server.shutdownNow();
      Thread.currentThread().interrupt();
    } finally {
      deadlines.shutdownNow();
      sockets.ifPresent(TlsServerSockets::close);
    }
  }

  /** Cancels all calls immediately, like a crash. A later {@link #close} does nothing. */
  public void cancelAll() {
    if (closed.getAndSet(true)) {
      return;
    }
    server.shutdownNow();
    try {
      server.awaitTermination(CANCEL_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      deadlines.shutdownNow();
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
