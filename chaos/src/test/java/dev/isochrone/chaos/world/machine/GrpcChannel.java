package dev.isochrone.chaos.world.machine;

import static java.util.Objects.requireNonNull;

import dev.isochrone.chaos.world.kernel.Loop;
import dev.isochrone.chaos.world.kernel.Scheduler;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.ChannelConfig;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC channel over a simulated connection.
 *
 * <pre>
 *   state               a new call                 next state
 *   IDLE                waits, and connects        CONNECTING
 *   CONNECTING          waits                      READY, or TRANSIENT_FAILURE
 *   READY               is sent                    IDLE, when the connection breaks
 *   TRANSIENT_FAILURE   fails unsent               READY, after one of the attempts each second
 *   SHUTDOWN            fails unsent
 * </pre>
 */
final class GrpcChannel extends ManagedChannel {
  private static final long BACKOFF_NANOS = Duration.ofSeconds(1).toNanos();

  private final Program program;
  private final Loop loop;
  private final Address address;
  private final ChannelConfig config;
  private final Channel intercepted;
  private final Set<GrpcClientCall<?, ?>> calls = new LinkedHashSet<>();

  private ConnectivityState state = ConnectivityState.IDLE;
  private @Nullable Connection connection;
  private boolean isConnecting;

  GrpcChannel(
      Program program,
      Loop loop,
      Address address,
      ChannelConfig config,
      List<ClientInterceptor> interceptors) {
    this.program = program;
    this.loop = loop;
    this.address = address;
    this.config = config;
    this.intercepted = ClientInterceptors.intercept(new Plain(), interceptors);
  }

  private final class Plain extends Channel {
    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
      Executor callbacks = Objects.requireNonNullElse(options.getExecutor(), loop);
      int bytesMax =
          Objects.requireNonNullElse(options.getMaxInboundMessageSize(), config.messageBytesMax());
      return new GrpcClientCall<>(GrpcChannel.this, method, options, callbacks, bytesMax);
    }

    @Override
    public String authority() {
      return address.toString();
    }
  }

  @Override
  public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
    return intercepted.newCall(method, options);
  }

  Scheduler scheduler() {
    return program.scheduler();
  }

  void onStarted(GrpcClientCall<?, ?> call) {
    calls.add(call);
    switch (getState(/* requestConnection= */ true)) {
      case READY -> call.open(requireNonNull(connection));
      case TRANSIENT_FAILURE, SHUTDOWN -> call.fail(unavailable("has no connection"));
      case IDLE, CONNECTING -> {}
    }
  }

  void onEnded(GrpcClientCall<?, ?> call) {
    calls.remove(call);
  }

  private void connect() {
    if (!isConnecting) {
      isConnecting = true;
      Connection.open(program, address.host(), address.port(), this::onConnected);
    }
  }

  private void onConnected(Optional<Connection> opened) {
    isConnecting = false;
    if (isShutdown()) {
      opened.ifPresent(Connection::close);
    } else if (opened.isEmpty()) {
      enter(ConnectivityState.TRANSIENT_FAILURE, "could not connect");
      var _ = scheduler().after(BACKOFF_NANOS, this::resetConnectBackoff);
    } else {
      connection = opened.get();
      state = ConnectivityState.READY;
      connection.use(
          this,
          config.keepAlive().plus(config.keepAliveTimeout()),
          /* needsProgram= */ true,
          () -> enter(ConnectivityState.IDLE, "has lost its connection"));
      List.copyOf(calls).forEach(call -> call.open(opened.get()));
    }
  }

  /** Enters a state without a connection, which ends all calls. */
  private void enter(ConnectivityState next, String why) {
    state = next;
    if (connection != null) {
      connection.close();
      connection = null;
    }
    List.copyOf(calls).forEach(call -> call.fail(unavailable(why)));
  }

  private Status unavailable(String why) {
    return Status.UNAVAILABLE.withDescription("the channel to " + address + " " + why);
  }

  @Override
  public ConnectivityState getState(boolean requestConnection) {
    if (requestConnection && state == ConnectivityState.IDLE) {
      state = ConnectivityState.CONNECTING;
      connect();
    }
    return state;
  }

  @Override
  public void resetConnectBackoff() {
    if (state == ConnectivityState.TRANSIENT_FAILURE) {
      connect();
    }
  }

  @Override
  public ManagedChannel shutdownNow() {
    enter(ConnectivityState.SHUTDOWN, "was shut down");
    return this;
  }

  @Override
  public ManagedChannel shutdown() {
    return shutdownNow();
  }

  @Override
  public boolean isShutdown() {
    return state == ConnectivityState.SHUTDOWN;
  }

  @Override
  public boolean isTerminated() {
    return isShutdown();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return isShutdown();
  }

  @Override
  public String authority() {
    return intercepted.authority();
  }
}
