package dev.isochrone.wire.grpc;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.wire.grpc.GrpcRefusals.SendState;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A unary call that knows whether it was sent. gRPC's status does not distinguish a connection that
 * could not be opened from one that broke. Its stream tracer does: gRPC calls {@code streamCreated}
 * exactly when it hands the call to a connected transport.
 *
 * <p>Thread-safe. The reply is called on the channel's event loop, or on the calling thread if the
 * channel fails at once.
 */
public final class UnaryCall<Q, A> {
  private final ClientCall<Q, A> call;
  private final SendTracer sendTracer;

  private UnaryCall(ClientCall<Q, A> call, SendTracer sendTracer) {
    this.call = call;
    this.sendTracer = sendTracer;
  }

  /** Receives the result of a call: exactly one of the two methods is called, once. */
  public interface Reply<A> {
    void onAnswer(A answer);

    void onFailure(StatusRuntimeException failure, SendState sendState);
  }

  /** Sends the request; the call fails if there is no answer within {@code timeout}. */
  public static <Q, A> UnaryCall<Q, A> send(
      Channel channel, MethodDescriptor<Q, A> method, Q request, Duration timeout, Reply<A> reply) {
    SendTracer sendTracer = new SendTracer();
    ClientCall<Q, A> call =
        channel.newCall(
            method,
            CallOptions.DEFAULT
                .withStreamTracerFactory(sendTracer)
                .withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS));
    ClientCalls.asyncUnaryCall(call, request, new SingleAnswerListener<>(reply, sendTracer));
    return new UnaryCall<>(call, sendTracer);
  }

  /**
   * Sends a request of a server, and passes on the answer or the refusal for a failure. A server
   * that stops has closed its channels; the call is then refused with {@code NOT_READY}.
   */
  public static <Q, A> void sendFromServer(
      Supplier<Channel> channel,
      MethodDescriptor<Q, A> method,
      Q request,
      Duration timeout,
      BiFunction<StatusRuntimeException, SendState, Refusal> toRefusal,
      Consumer<Outcome<A>> onOutcome) {
    Reply<A> reply =
        new Reply<>() {
          @Override
          public void onAnswer(A answer) {
            onOutcome.accept(Outcome.done(answer));
          }

          @Override
          public void onFailure(StatusRuntimeException failure, SendState sendState) {
            onOutcome.accept(Outcome.refused(toRefusal.apply(failure, sendState)));
          }
        };
    try {
      var unused = send(channel.get(), method, request, timeout, reply);
    } catch (IllegalStateException e) {
      onOutcome.accept(
          Outcome.refused(Refusal.of(RefusalCode.NOT_READY, "this server is stopping")));
    }
  }

  /**
   * Cancels the call if it still waits for a connection, so that the caller can try another server.
   * Does nothing if it was sent. The reply is called in any case and says whether the call was
   * sent.
   */
  public void cancelUnlessSent() {
    if (sendTracer.state() == SendState.NOT_SENT) {
      call.cancel("the connection took too long", null);
    }
  }

  /**
   * Records whether the call was handed to a transport. gRPC calls it once, before it sends
   * anything.
   */
  private static final class SendTracer extends ClientStreamTracer.Factory {
    private volatile boolean sent;

    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata headers) {
      return new ClientStreamTracer() {
        @Override
        public void streamCreated(Attributes transport, Metadata headers) {
          sent = true;
        }
      };
    }

    SendState state() {
      return sent ? SendState.SENT : SendState.NOT_SENT;
    }
  }

  /** Passes on the answer when the call ends. A call that ends without an answer has failed. */
  private static final class SingleAnswerListener<A> implements StreamObserver<A> {
    private final Reply<A> reply;
    private final SendTracer sendTracer;
    private @Nullable A answer;

    SingleAnswerListener(Reply<A> reply, SendTracer sendTracer) {
      this.reply = reply;
      this.sendTracer = sendTracer;
    }

    @Override
    public void onNext(A value) {
      answer = value;
    }

    @Override
    public void onError(Throwable failure) {
      reply.onFailure(
          failure instanceof StatusRuntimeException status
              ? status
              : new StatusRuntimeException(Status.fromThrowable(failure)),
          sendTracer.state());
    }

    @Override
    public void onCompleted() {
      if (answer == null) {
        reply.onFailure(
            new StatusRuntimeException(Status.INTERNAL.withDescription("no answer")),
            sendTracer.state());
      } else {
        reply.onAnswer(answer);
      }
    }
  }
}
