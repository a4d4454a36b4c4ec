package dev.isochrone.consensus.ratis;

import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Asks gRPC for several messages of a stream at once. Otherwise the thread that has processed an
 * append wakes the event loop only to ask for the next one. Messages are still processed one at a
 * time and in order. Thread-safe.
 */
final class RequestsAhead implements ServerInterceptor {
  /** As many appends as a leader sends without an answer. */
  static final int MESSAGES = 8;

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (call.getMethodDescriptor().getType().clientSendsOneMessage()) {
      return next.startCall(call, headers);
    }
    return next.startCall(
        new SimpleForwardingServerCall<>(call) {
          /** Messages that gRPC was asked for, but the handler has not asked for yet. */
          private int ahead;

          @Override
          public synchronized void request(int messages) {
            ahead -= messages;
            if (ahead < 0) {
              super.request(MESSAGES - 1 - ahead);
              ahead = MESSAGES - 1;
            }
          }
        },
        headers);
  }
}
