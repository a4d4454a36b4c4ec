package dev.isochrone.server;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCalls;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Collects the services of one port: whole ones, and single methods. Not thread-safe. */
public final class Services {
  /** Serves the requests of one method. It must not block. */
  @FunctionalInterface
  public interface Handler<Q, T> {
    CompletableFuture<Outcome<T>> handle(Q request) throws RefusedException;
  }

  private final List<BindableService> services = new ArrayList<>();
  private final Map<String, List<ServerMethodDefinition<?, ?>>> methods = new LinkedHashMap<>();

  /** Adds a whole service. No single method may belong to it. */
  public void add(BindableService service) {
    services.add(service);
  }

  /** Adds a unary method that completes its calls itself. */
  public <Q, A> void add(MethodDescriptor<Q, A> method, ServerCalls.UnaryMethod<Q, A> handler) {
    add(ServerMethodDefinition.create(method, ServerCalls.asyncUnaryCall(handler)));
  }

  /** Adds a method of any kind. */
  public void add(ServerMethodDefinition<?, ?> method) {
    String service = Objects.requireNonNull(method.getMethodDescriptor().getServiceName());
    methods.computeIfAbsent(service, name -> new ArrayList<>()).add(method);
  }

  /** Adds a unary method. A refusal that its handler throws or returns ends the call. */
  public <Q, T, A> void add(
      MethodDescriptor<Q, A> method, Handler<Q, T> handler, Function<T, A> toAnswer) {
    add(
        method,
        (request, observer) ->
            UnaryResponses.send(handle(handler, request), observer, /* requestId= */ "", toAnswer));
  }

  private static <Q, T> CompletableFuture<Outcome<T>> handle(Handler<Q, T> handler, Q request) {
    try {
      return handler.handle(request);
    } catch (RefusedException e) {
      return CompletableFuture.completedFuture(Outcome.refused(e.refusal()));
    }
  }

  /** All services, for {@link RpcServer#listen}. */
  public List<BindableService> all() {
    List<BindableService> all = new ArrayList<>(services);
    methods.forEach((name, ofService) -> all.add(() -> define(name, ofService)));
    return all;
  }

  private static ServerServiceDefinition define(
      String name, List<ServerMethodDefinition<?, ?>> methods) {
    // Reflection finds the service's file through the schema of any of its methods.
    ServiceDescriptor.Builder descriptor =
        ServiceDescriptor.newBuilder(name)
            .setSchemaDescriptor(methods.get(0).getMethodDescriptor().getSchemaDescriptor());
    methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
    ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(descriptor.build());
    methods.forEach(service::addMethod);
    return service.build();
  }
}
