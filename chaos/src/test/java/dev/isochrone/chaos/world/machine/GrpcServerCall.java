package dev.isochrone.chaos.world.machine;

import static com.google.common.base.Preconditions.checkState;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** The server's end of a simulated gRPC call. The service runs on the port's event loop. */
final class GrpcServerCall<Q, A> extends ServerCall<Q, A> {
  private final ServerMethodDefinition<Q, A> service;
  private final GrpcClientCall<?, ?> client;
  private final GrpcPort.Caller caller;
  private final Context.CancellableContext context;
  private final Executor callbacks;

  private Listener<Q> listener = new Listener<>() {};
  private boolean isClosed;
  private boolean hasEnded;

  GrpcServerCall(
      ServerMethodDefinition<Q, A> service,
      GrpcClientCall<?, ?> client,
      GrpcPort.Caller caller,
      Optional<Duration> timeout) {
    this.service = service;
    this.client = client;
    this.caller = caller;
    this.context =
        timeout
            .map(left ->
                Context.ROOT.withDeadlineAfter(left.toNanos(), TimeUnit.NANOSECONDS, caller.loop()))
            .orElseGet(Context.ROOT::withCancellation);
    this.callbacks = context.fixedContextExecutor(caller.loop());
  }

  void start(Metadata headers) {
    callbacks.execute(() -> listener = service.getServerCallHandler().startCall(this, headers));
    client.requests.onReady(() -> caller.connection().send(client::onReady));
    client.requests.receiveAt(new GrpcFlow.Receiver(callbacks, this::onRequest));
    onReady();
    context.addListener(cancelled -> onContextCancelled(), Runnable::run);
  }

  private void onRequest(byte[] request) {
    if (request.length > caller.requestBytesMax()) {
      close(GrpcFlow.tooLarge(request, caller.requestBytesMax()), new Metadata());
    } else {
      listener.onMessage(GrpcFlow.decode(getMethodDescriptor().getRequestMarshaller(), request));
    }
  }

  void onHalfClose() {
    client.requests.end(() -> listener.onHalfClose());
  }

  void onReady() {
    callbacks.execute(() -> {
      if (!hasEnded) {
        listener.onReady();
      }
    });
  }

  /** The client has cancelled the call, or its connection has broken. */
  void onCancel() {
    end(() -> {
      context.cancel(null);
      listener.onCancel();
    });
  }

  private void onContextCancelled() {
    if (!hasEnded) {
      Status status = Contexts.statusFromCancelled(context);
      caller.connection().send(() -> client.onClose(status, new Metadata()));
      onCancel();
    }
  }

  private void end(Runnable tellService) {
    if (!hasEnded) {
      hasEnded = true;
      client.requests.discard();
      caller.onEnded(this);
      callbacks.execute(tellService);
    }
  }

  @Override
  public void sendHeaders(Metadata headers) {
    if (!hasEnded) {
      caller.connection().send(() -> client.onHeaders(headers));
    }
  }

  @Override
  public void sendMessage(A answer) {
    checkState(!isClosed, "call is closed");
    if (!hasEnded) {
      byte[] bytes =
          GrpcFlow.encode(
              getMethodDescriptor(), getMethodDescriptor().getResponseMarshaller(), answer);

      caller.connection().send(client.answers.packet(bytes));
    }
  }

  @Override
  public void close(Status status, Metadata trailers) {
    checkState(!isClosed, "call already closed");
    isClosed = true;
    if (!hasEnded) {
      caller.connection().send(() -> client.onClose(status.withCause(null), trailers));
    }
    end(() -> {
      listener.onComplete();
      context.cancel(null);
    });
  }

  @Override
  public void request(int count) {
    client.requests.request(count);
  }

  @Override
  public boolean isReady() {
    return !hasEnded && client.answers.isReady();
  }

  @Override
  public boolean isCancelled() {
    return context.isCancelled() && !isClosed;
  }

  @Override
  public Attributes getAttributes() {
    return Attributes.newBuilder()
        .set(
            Grpc.TRANSPORT_ATTR_REMOTE_ADDR,
            new InetSocketAddress(caller.connection().peerMachine().host(), 0))
        .build();
  }

  @Override
  public MethodDescriptor<Q, A> getMethodDescriptor() {
    return service.getMethodDescriptor();
  }
}
