package dev.isochrone.server;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.wire.grpc.GrpcRefusals;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Completes unary calls with a response or a refusal status. */
public final class UnaryResponses {
  private static final Logger LOG = LoggerFactory.getLogger(UnaryResponses.class);

  private UnaryResponses() {}

  /** Completes the call when the outcome is available, on the thread that provides it. */
  public static <T, A> void send(
      CompletableFuture<Outcome<T>> outcome,
      StreamObserver<A> observer,
      String requestId,
      Function<T, A> toProto) {
    // Without a cancel handler, responding to a disconnected caller would throw.
    ((ServerCallStreamObserver<A>) observer).setOnCancelHandler(() -> {});
    CompletableFuture<Outcome<T>> _ =
        outcome.whenComplete((result, failure) -> {
          if (failure != null) {
            logFailure(requestId, failure);
            observer.onError(
                Status.INTERNAL
                    .withDescription("internal error; request " + requestId)
                    .asRuntimeException());
          } else {
            complete(result, observer, requestId, toProto);
          }
        });
  }

  private static <T, A> void complete(
      Outcome<T> outcome, StreamObserver<A> observer, String requestId, Function<T, A> toProto) {
    if (outcome instanceof Outcome.Refused<T> refused) {
      refuse(observer, refused.refusal(), requestId);
    } else {
      observer.onNext(toProto.apply(((Outcome.Done<T>) outcome).value()));
      observer.onCompleted();
    }
  }

  /** Logs an unexpected failure with the request id that the caller's error also names. */
  public static void logFailure(String requestId, Throwable failure) {
    LOG.atError()
        .setCause(failure)
        .addKeyValue("request", requestId)
        .log("request {} failed", requestId);
  }

  /** Logs only the refusal's code, because its message may contain keys or values. */
  public static void logRefusal(Refusal refusal, String requestId) {
    LOG.atDebug()
        .addKeyValue("request", requestId)
        .addKeyValue("code", refusal.code())
        .log("request {} was refused: {}", requestId, refusal.code());
  }

  public static void refuse(StreamObserver<?> observer, Refusal refusal, String requestId) {
    if (LOG.isDebugEnabled()) {
      logRefusal(refusal, requestId);
    }
    observer.onError(GrpcRefusals.toStatus(refusal, requestId));
  }
}
