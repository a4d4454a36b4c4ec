package dev.isochrone.server.diagnostics;

import dev.isochrone.api.v1.CollectAnswer;
import dev.isochrone.api.v1.CollectRequest;
import dev.isochrone.api.v1.ServersGrpc;
import dev.isochrone.api.v1.SetLogLevelAnswer;
import dev.isochrone.api.v1.SetLogLevelRequest;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.server.Threads;
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.wire.inside.LogOrder;
import dev.isochrone.wire.inside.ServersWire;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gRPC service {@code isochrone.v1.Servers}, with which an operator sets a server's log level,
 * or collects its diagnostic files. Each request names a server. The service answers requests for
 * its own server, and a node forwards the others to its controllers. Collecting takes time, so it
 * runs on a separate thread with a short queue.
 */
public final class ServersService extends ServersGrpc.ServersImplBase implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServersService.class);
  private static final int WAITING_MAX = 4;

  /** The controllers to which a server forwards requests. */
  public interface Controllers {
    /** Calls all of them in parallel. By default there are none. */
    default <Q, A> Collection<CompletableFuture<Outcome<A>>> callAll(
        MethodDescriptor<Q, A> method, Q request) {
      return List.of();
    }
  }

  private final ServerDiagnostics self;
  private final Controllers controllers;
  private final ExecutorService executor;

  /** Creates the service of a controller, which forwards nothing. */
  public ServersService(ServerDiagnostics self) {
    this(self, new Controllers() {});
  }

  /** Creates the service of a node. */
  public ServersService(ServerDiagnostics self, Controllers controllers) {
    this.self = self;
    this.controllers = controllers;
    this.executor = Threads.worker("collect-" + self.name(), WAITING_MAX);
  }

  @Override
  public void setLogLevel(SetLogLevelRequest request, StreamObserver<SetLogLevelAnswer> observer) {
    if (!self.matches(request.getServer())) {
      forwardToControllers(
          ServersGrpc.getSetLogLevelMethod(), request, request.getServer(), observer);
      return;
    }
    Outcome<LogOrder.Done> done =
        ServersWire.fromProto(request).fold(self::setLogLevel, Outcome::refused);
    if (done instanceof Outcome.Done<LogOrder.Done> changed) {
      LOG.warn(
          "an operator set the log level of {} from {} to {}",
          changed.value().logger(),
          changed.value().before(),
          changed.value().level());
    }
    respond(done.map(ServersWire::toProto), observer);
  }

  @Override
  public void collect(CollectRequest request, StreamObserver<CollectAnswer> observer) {
    if (!self.matches(request.getServer())) {
      forwardToControllers(ServersGrpc.getCollectMethod(), request, request.getServer(), observer);
      return;
    }
    // With a handler, gRPC ignores an answer to a cancelled call, instead of throwing.
    ((ServerCallStreamObserver<CollectAnswer>) observer).setOnCancelHandler(() -> {});
    try {
      executor.execute(() -> collect(observer));
    } catch (RejectedExecutionException e) {
      Refusal refusal =
          Refusal.later(
              RefusalCode.OVERLOADED,
              self.name() + " is busy with other diagnostic requests; try again later",
              Duration.ofSeconds(1));
      respond(Outcome.refused(refusal), observer);
    }
  }

  private void collect(StreamObserver<CollectAnswer> observer) {
    try {
      respond(Outcome.done(ServersWire.toProto(self.collect())), observer);
    } catch (RuntimeException e) {
      LOG.error("could not collect the diagnostic files", e);
      observer.onError(Status.INTERNAL.withDescription("internal error").asRuntimeException());
    }
  }

  /** Sends the request to all controllers. Only the matching one accepts it. */
  private <Q, A> void forwardToControllers(
      MethodDescriptor<Q, A> method, Q request, String server, StreamObserver<A> observer) {
    Refusal unknown =
        Refusal.of(
            RefusalCode.INVALID_REQUEST,
            "server: this is "
                + self.name()
                + ", and it knows no controller with the requested name");
    if (server.length() > ServerDiagnostics.NAME_MAX) {
      respond(Outcome.refused(unknown), observer);
      return;
    }
    // With a handler, gRPC ignores an answer to a cancelled call, instead of throwing.
    ((ServerCallStreamObserver<A>) observer).setOnCancelHandler(() -> {});
    Collection<CompletableFuture<Outcome<A>>> responses = controllers.callAll(method, request);
    var _ =
        CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new))
            .thenRun(() -> respond(best(responses, unknown), observer));
  }

  /**
   * Chooses among the controllers' answers: a success, else a refusal that does not just say that
   * the request names another server, else {@code unknown}. A controller says that with {@code
   * INVALID_REQUEST}. Any other refusal, such as that for an unreachable controller, may concern
   * the requested one, and so tells the operator more.
   */
  private static <A> Outcome<A> best(
      Collection<CompletableFuture<Outcome<A>>> answers, Refusal unknown) {
    Outcome<A> best = Outcome.refused(unknown);
    for (CompletableFuture<Outcome<A>> answer : answers) {
      Outcome<A> outcome = answer.join();
      if (outcome instanceof Outcome.Done<A>) {
        return outcome;
      } else if (outcome instanceof Outcome.Refused<A> refused
          && refused.refusal().code() != RefusalCode.INVALID_REQUEST) {
        best = outcome; // The unreachable controller may be the requested one.
      }
    }
    return best;
  }

  private static <A> void respond(Outcome<A> outcome, StreamObserver<A> observer) {
    if (outcome instanceof Outcome.Refused<A> refused) {
      observer.onError(GrpcRefusals.toStatus(refused.refusal(), /* requestId= */ ""));
    } else if (outcome instanceof Outcome.Done<A> done) {
      observer.onNext(done.value());
      observer.onCompleted();
    } else {
      throw new AssertionError(outcome);
    }
  }

  /** Stops collecting. */
  @Override
  public void close() {
    executor.shutdownNow();
  }
}
