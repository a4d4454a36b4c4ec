package dev.isochrone.server;

import dev.isochrone.model.refusal.Refusal;
import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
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

  private final ListenConfig config;
  private final NettyPort port;
  private final Health health;
  private final ScheduledExecutorService deadlines;
  private final AtomicBoolean closed = new AtomicBoolean();

  private RpcServer(
      ListenConfig config, NettyPort port, Health health, ScheduledExecutorService deadlines) {
    this.config = config;
    this.port = port;
    this.health = health;
    this.deadlines = deadlines;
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
   * Starts to listen with this limit of connections, and with a guard that sees all calls,
   * including those of health and reflection.
   */
  public static RpcServer listen(
      ListenConfig config,
      List<BindableService> services,
      Optional<CallGuard> guard,
      ConnectionLimit connections)
      throws CannotListenException {
    return listen(config, services, guard, connections, new MissingMethods(Optional.empty()));
  }

  /**
   * Listens with the first services of a server that is still starting. Calls of all other services
   * get the refusal.
   */
  public static RpcServer listenWhileStarting(
      ListenConfig config, List<BindableService> services, Refusal refusal)
      throws CannotListenException {
    return listen(
        config,
        services,
        Optional.empty(),
        Connections.ofProcess().internal(),
        new MissingMethods(Optional.of(refusal)));
  }

  private static RpcServer listen(
      ListenConfig config,
      List<BindableService> services,
      Optional<CallGuard> guard,
      ConnectionLimit connections,
      MissingMethods missing)
      throws CannotListenException {
    List<ServerServiceDefinition> all =
        new ArrayList<>(services.stream().map(BindableService::bindService).toList());
    Health health =
        new Health(
            new HealthStatusManager(),
            all.stream().map(service -> service.getServiceDescriptor().getName()).toList());
    health.announce(ServingStatus.NOT_SERVING);
    all.add(health.manager().getHealthService().bindService());
    all.add(ProtoReflectionServiceV1.newInstance().bindService());
    ScheduledExecutorService deadlines = Threads.scheduler("rpc-deadlines");
    List<ServerInterceptor> interceptors = new ArrayList<>(guard.stream().toList());
    interceptors.add(new DefaultDeadlineInterceptor(config.limits().deadlineDefault(), deadlines));
    NettyPort port =
        new NettyPort(
            config,
            all,
            missing,
            interceptors,
            () -> guard.isPresent() && guard.get().isCertificateOptional(),
            connections);
    LOG.info("listening on {}:{}", config.host(), port.number());
    return new RpcServer(config, port, health, deadlines);
  }

  /** The port of the server; available after close, too. */
  public int port() {
    return port.number();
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
    port.close(config.closeGrace());
    deadlines.shutdownNow();
  }

  /** Cancels all calls immediately, like a crash. A later {@link #close} does nothing. */
  public void cancelAll() {
    if (closed.getAndSet(true)) {
      return;
    }
    port.cancelAll();
    deadlines.shutdownNow();
  }
}
