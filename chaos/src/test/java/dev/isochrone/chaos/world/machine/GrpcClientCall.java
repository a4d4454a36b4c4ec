package dev.isochrone.chaos.world.machine;

import dev.isochrone.chaos.world.kernel.Scheduler;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The client's end of a simulated gRPC call. */
final class GrpcClientCall<Q, A> extends ClientCall<Q, A> {
  private final GrpcChannel channel;
  private final MethodDescriptor<Q, A> method;
  private final CallOptions options;
  private final Executor callbacks;
  private final int answerBytesMax;
  private final Context context = Context.current();
  private final Context.CancellationListener onContextCancelled =
      cancelled -> fail(Contexts.statusFromCancelled(cancelled));
  private final Metadata headers = new Metadata();

  final GrpcFlow requests = new GrpcFlow();
  final GrpcFlow answers = new GrpcFlow();

  /** The packets that wait for a connection. */
  private final List<Runnable> unsent = new ArrayList<>();

  private Listener<A> listener = new Listener<>() {};
  private @Nullable Connection connection;
  private @Nullable GrpcServerCall<?, ?> server;
  private Scheduler.@Nullable Timer expiry;
  private boolean hasEnded;

  GrpcClientCall(
      GrpcChannel channel,
      MethodDescriptor<Q, A> method,
      CallOptions options,
      Executor callbacks,
      int answerBytesMax) {
    this.channel = channel;
    this.method = method;
    this.options = options;
    this.callbacks = context.fixedContextExecutor(callbacks);
    this.answerBytesMax = answerBytesMax;
  }

  @Override
  public void start(Listener<A> starting, Metadata given) {
    listener = starting;
    headers.merge(given);
    answers.receiveAt(new GrpcFlow.Receiver(callbacks, this::onAnswer));
    context.addListener(onContextCancelled, Runnable::run);
    Optional<Duration> timeout = timeout();
    Status expired = Status.DEADLINE_EXCEEDED.withDescription("the deadline has passed");
    if (timeout.filter(left -> left.toNanos() <= 0).isPresent()) {
      fail(expired);
    } else if (!hasEnded) {
      timeout.ifPresent(
          left -> expiry = channel.scheduler().after(left.toNanos(), () -> fail(expired)));
      channel.onStarted(this);
    }
  }

  private Optional<Duration> timeout() {
    return Stream.of(options.getDeadline(), context.getDeadline())
        .filter(Objects::nonNull)
        .min(Comparator.naturalOrder())
        .map(deadline -> Duration.ofNanos(deadline.timeRemaining(TimeUnit.NANOSECONDS)));
  }

  /** Sends the call's start, and what has waited for a connection. */
  void open(Connection to) {
    connection = to;
    ClientStreamTracer.StreamInfo info = ClientStreamTracer.StreamInfo.newBuilder().build();
    for (ClientStreamTracer.Factory tracers : options.getStreamTracerFactories()) {
      tracers.newClientStreamTracer(info, headers).streamCreated(Attributes.EMPTY, headers);
    }
    Optional<Duration> timeout = timeout();
    to.send(() ->
        server =
            to.peerUser(GrpcPort.Caller.class)
                .start(this, method.getFullMethodName(), headers, timeout));
    unsent.forEach(to::send);
    unsent.clear();
    answers.onReady(
        () -> send(() -> Optional.ofNullable(server).ifPresent(GrpcServerCall::onReady)));
    if (!method.getType().clientSendsOneMessage()) {
      onReady();
    }
  }

  private void send(Runnable packet) {
    if (connection == null) {
      unsent.add(packet);
    } else if (!hasEnded) {
      connection.send(packet);
    }
  }

  @Override
  public void sendMessage(Q request) {
    byte[] bytes = GrpcFlow.encode(method, method.getRequestMarshaller(), request);

    send(requests.packet(bytes));
  }

  @Override
  public void halfClose() {
    send(() -> Optional.ofNullable(server).ifPresent(GrpcServerCall::onHalfClose));
  }

  @Override
  public void request(int count) {
    answers.request(count);
  }

  @Override
  public boolean isReady() {
    return connection != null && !hasEnded && requests.isReady();
  }

  @Override
  public void cancel(@Nullable String message, @Nullable Throwable cause) {
    fail(Status.CANCELLED.withDescription(message).withCause(cause));
  }

  void onReady() {
    callbacks.execute(() -> {
      if (!hasEnded) {
        listener.onReady();
      }
    });
  }

  void onHeaders(Metadata received) {
    callbacks.execute(() -> {
      if (!hasEnded) {
        listener.onHeaders(received);
      }
    });
  }

  private void onAnswer(byte[] answer) {
    if (answer.length > answerBytesMax) {
      fail(GrpcFlow.tooLarge(answer, answerBytesMax));
    } else {
      listener.onMessage(GrpcFlow.decode(method.getResponseMarshaller(), answer));
    }
  }

  /** The server has ended the call. After a success, the client first gets all answers. */
  void onClose(Status status, Metadata trailers) {
    answers.end(() -> {
      if (tryEnd()) {
        listener.onClose(status, trailers);
      }
    });
    if (!status.isOk()) {
      answers.request(Integer.MAX_VALUE);
    }
  }

  /** Ends the call at this end, and tells the server. */
  void fail(Status status) {
    send(() -> Optional.ofNullable(server).ifPresent(GrpcServerCall::onCancel));
    if (tryEnd()) {
      callbacks.execute(() -> listener.onClose(status, new Metadata()));
    }
  }

  private boolean tryEnd() {
    if (hasEnded) {
      return false;
    }
    hasEnded = true;
    answers.discard();
    channel.onEnded(this);
    context.removeListener(onContextCancelled);
    if (expiry != null) {
      expiry.cancel();
    }
    return true;
  }
}
