package dev.isochrone.zone.data.grpc;

import dev.isochrone.api.internal.v1.ForwardedOperations;
import dev.isochrone.api.v1.OperationAnswers;
import dev.isochrone.api.v1.Operations;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.wire.cluster.ForwardingGateway;
import dev.isochrone.wire.cluster.ForwardingGatewayWire;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.health.stats.NodeStats;
import dev.isochrone.zone.health.stats.SlowRequestLog;
import dev.isochrone.zone.partition.replica.ResponseBatch;
import dev.isochrone.zone.routing.RowViews;
import dev.isochrone.zone.security.grpc.AccessInterceptor;
import dev.isochrone.zone.security.grpc.OperationGuard;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open operation streams of clients and other gateways. An operation stream is one gRPC call
 * that carries many gets and writes, and their answers. It lives as long as its connection, so a
 * node must close the streams before its servers. Thread-safe.
 */
public final class OperationStreams implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OperationStreams.class);

  private final Context context;
  private final Set<OperationStream> openStreams = ConcurrentHashMap.newKeySet();

  /**
   * The parts of a node that operation streams use.
   *
   * @param responseBatch the batch in which partitions collect their responses
   * @param stats must use the same ticker
   * @param slowRequestLog must use the same ticker
   */
  public record Context(
      Gateway gateway,
      Supplier<String> requestIds,
      ResponseBatch responseBatch,
      Ticker ticker,
      NodeStats stats,
      SlowRequestLog slowRequestLog,
      ClientWrites writes,
      RowViews views) {}

  public OperationStreams(Context context) {
    this.context = context;
  }

  Context context() {
    return context;
  }

  StreamObserver<Operations> ofClient(StreamObserver<OperationAnswers> caller) {
    OperationStream stream = open(caller, /* forwarded= */ false);
    return new Inbound<>(stream) {
      @Override
      public void onNext(Operations message) {
        stream.receive(message);
      }
    };
  }

  /**
   * Opens a stream for another gateway, which identifies itself in the first message. Its
   * operations are not forwarded again.
   */
  StreamObserver<ForwardedOperations> ofGateway(StreamObserver<OperationAnswers> caller) {
    OperationStream stream = open(caller, /* forwarded= */ true);
    return new Inbound<>(stream) {
      private boolean isIdentified;

      @Override
      public void onNext(ForwardedOperations message) {
        if (!isIdentified) {
          Outcome<ForwardingGateway> gateway =
              ForwardingGatewayWire.fromProto(
                  message.getHeader(), context.gateway().directory().cluster().id());
          if (gateway instanceof Outcome.Refused<ForwardingGateway> refused) {
            stream.abort(refused.refusal());
            return;
          }
          isIdentified = true;
          // An opening message applies to the whole stream, so this forbids forwarding for all its
          // operations.
          stream.receive(
              message.getOperations().toBuilder()
                  .setOpening(Operations.Opening.newBuilder().setNoForward(true))
                  .build());
          return;
        }
        stream.receive(message.getOperations());
      }
    };
  }

  private OperationStream open(StreamObserver<OperationAnswers> caller, boolean forwarded) {
    OperationStream stream =
        new OperationStream(
            context,
            Optional.ofNullable(AccessInterceptor.CALLER.get())
                .map(known -> new OperationGuard(known, context.gateway()::directory)),
            (ServerCallStreamObserver<OperationAnswers>) caller,
            new SlowOperationBuffer(context.slowRequestLog(), context.gateway(), forwarded),
            forwarded,
            openStreams::remove);
    openStreams.add(stream);
    stream.start();
    return stream;
  }

  /** Rejects new operations; each stream ends when its pending ones are answered. */
  @Override
  public void close() {
    openStreams.forEach(OperationStream::close);
  }

  /** The receiving side of a stream. */
  private abstract static class Inbound<Q> implements StreamObserver<Q> {
    private final OperationStream stream;

    Inbound(OperationStream stream) {
      this.stream = stream;
    }

    @Override
    public void onError(Throwable exception) {
      LOG.debug("an operation stream broke", exception);
      stream.onCallerEnd();
    }

    @Override
    public void onCompleted() {
      stream.onCallerEnd();
    }
  }
}
