package dev.isochrone.chaos.world.machine;

import dev.isochrone.chaos.world.kernel.Loop;
import dev.isochrone.server.ConnectionLimit;
import dev.isochrone.server.ListenConfig;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Stands in for {@code NettyPort}. */
public final class GrpcPort implements Connection.Acceptor {
  private static final Duration SILENCE_MAX = Duration.ofSeconds(30);

  private final Program program = Program.current();
  private final ListenConfig config;
  private final HandlerRegistry fallback;
  private final Loop loop;
  private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
  private final Set<Caller> callers = new LinkedHashSet<>();

  public GrpcPort(
      ListenConfig config,
      List<ServerServiceDefinition> services,
      HandlerRegistry fallback,
      List<ServerInterceptor> interceptors,
      BooleanSupplier unusedIsCertificateOptional,
      ConnectionLimit unusedLimit) {
    this.config = config;
    this.fallback = fallback;
    this.loop = program.newLoop("port-" + config.port());
    for (ServerServiceDefinition service : services) {
      for (ServerMethodDefinition<?, ?> method :
          ServerInterceptors.intercept(service, interceptors).getMethods()) {
        methods.put(method.getMethodDescriptor().getFullMethodName(), method);
      }
    }
    program.machine().listen(config.port(), this);
  }

  /** A connection to this port, and its open calls. */
  final class Caller {
    private final Connection connection;
    private final Set<GrpcServerCall<?, ?>> calls = new LinkedHashSet<>();

    private Caller(Connection connection) {
      this.connection = connection;
    }

    /** Starts the server's end of a call; null if this port lacks the method. */
    @Nullable GrpcServerCall<?, ?> start(
        GrpcClientCall<?, ?> client, String method, Metadata headers, Optional<Duration> timeout) {
      ServerMethodDefinition<?, ?> service =
          methods.containsKey(method) ? methods.get(method) : fallback.lookupMethod(method);
      if (service == null) {
        Status missing = Status.UNIMPLEMENTED.withDescription("Method not found: " + method);
        connection.send(() -> client.onClose(missing, new Metadata()));
        return null;
      }
      GrpcServerCall<?, ?> call = new GrpcServerCall<>(service, client, this, timeout);
      calls.add(call);
      call.start(headers);
      return call;
    }

    void onEnded(GrpcServerCall<?, ?> call) {
      calls.remove(call);
    }

    Connection connection() {
      return connection;
    }

    Loop loop() {
      return loop;
    }

    int requestBytesMax() {
      return config.limits().messageBytesMax();
    }

    private void close() {
      callers.remove(this);
      connection.close();
      List.copyOf(calls).forEach(GrpcServerCall::onCancel);
    }
  }

  @Override
  public Program program() {
    return program;
  }

  @Override
  public void accept(Connection end) {
    Caller caller = new Caller(end);
    callers.add(caller);
    end.use(caller, SILENCE_MAX, /* needsProgram= */ true, caller::close);
  }

  public int number() {
    return config.port();
  }

  public void close(Duration grace) {
    program.machine().stopListening(config.port(), this);
    if (callers.stream().anyMatch(caller -> !caller.calls.isEmpty())) {
      program.scheduler().sleep(grace);
    }
    cancelAll();
  }

  public void cancelAll() {
    program.machine().stopListening(config.port(), this);
    List.copyOf(callers).forEach(Caller::close);
    loop.shutdown();
  }
}
