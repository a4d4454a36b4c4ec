package dev.isochrone.chaos.grpc;

import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.table.TableName;
import dev.isochrone.wire.AnswerWire;
import dev.isochrone.wire.RequestWire;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.wire.grpc.GrpcRefusals.SendState;
import dev.isochrone.wire.grpc.UnaryCall;
import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.wire.tls.TlsConfig;
import dev.isochrone.wire.tls.TlsFileException;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Sends requests to one given node, without retries, so that a drill can catch a former leader that
 * still serves. That node forwards the requests for partitions that it does not lead, and serves
 * the others as long as it believes that it leads them. The client library would send requests to
 * the leader it knows, so it rarely meets a node that is no longer the leader. Thread-safe; calls
 * block.
 */
public final class NodeCalls implements AutoCloseable {
  /**
   * Shorter than the time for which two nodes may consider themselves leaders. Otherwise a worker
   * could wait for a node that forwards to an unreachable leader, and miss that moment.
   */
  private static final Duration TIMEOUT = Duration.ofMillis(700);

  private final Channels channels;
  private final AtomicLong requests = new AtomicLong();

  /**
   * Creates an instance without connecting.
   *
   * @throws UncheckedIOException if a file of {@code tls} can't be read
   */
  public NodeCalls(Optional<TlsConfig> tls, Ticker ticker) {
    try {
      channels = Channels.open(ChannelConfig.DEFAULT, ticker, Credentials.openIfAny(tls));
    } catch (TlsFileException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads a row with strong consistency. */
  public ReadAnswer get(Endpoint node, TableName table, String key) throws RefusedException {
    ReadRequest request =
        new ReadRequest(header(), table, new KeyForm.Text(key), Consistency.STRONG);
    return call(
        node,
        DataGrpc.getGetMethod(),
        RequestWire.toGet(request),
        AnswerWire::fromProto,
        (failure, sendState) -> GrpcRefusals.ofRead(failure));
  }

  /** Writes a row without condition or context. */
  public WriteAnswer put(Endpoint node, TableName table, String key, Document document)
      throws RefusedException {
    WriteRequest request =
        new WriteRequest(header(), table, List.of(RowWrite.put(new KeyForm.Text(key), document)));
    return call(
        node,
        DataGrpc.getPutMethod(),
        RequestWire.toPut(request).orThrow(),
        AnswerWire::fromProto,
        GrpcRefusals::ofWrite);
  }

  private RequestHeader header() {
    return new RequestHeader(
        "drill-" + requests.incrementAndGet(),
        Optional.empty(),
        /* noForward= */ false,
        Optional.empty());
  }

  private <Q, A, V> V call(
      Endpoint node,
      MethodDescriptor<Q, A> method,
      Q request,
      Function<A, Outcome<V>> parser,
      BiFunction<StatusRuntimeException, SendState, Refusal> refusal)
      throws RefusedException {
    CompletableFuture<Outcome<V>> result = new CompletableFuture<>();
    var _ =
        UnaryCall.send(
            channels.to(node),
            method,
            request,
            TIMEOUT,
            new UnaryCall.Reply<A>() {
              @Override
              public void onAnswer(A answer) {
                result.complete(parser.apply(answer));
              }

              @Override
              public void onFailure(StatusRuntimeException failure, SendState sendState) {
                result.complete(Outcome.refused(refusal.apply(failure, sendState)));
              }
            });
    try {
      return result.get().orThrow();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", interrupted);
    } catch (ExecutionException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public void close() {
    channels.close();
  }
}
