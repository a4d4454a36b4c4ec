package dev.isochrone.client;

import dev.isochrone.api.v1.Statement;
import dev.isochrone.api.v1.TransactionAnswer;
import dev.isochrone.api.v1.TransactionRequest;
import dev.isochrone.api.v1.TransactionsGrpc;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Endpoint;
import dev.isochrone.wire.TransactionWire;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.wire.grpc.GrpcRefusals.SendState;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A stream that runs transactions at one node, one after another. One thread at a time sends a
 * request and waits; gRPC's thread delivers the answer.
 */
final class TransactionStream {
  /** A node that takes longer to connect is unreachable. */
  private static final Duration CONNECT_MAX = Duration.ofSeconds(2);

  private final Channels channels;
  private final Endpoint node;
  private final ClientCall<TransactionRequest, TransactionAnswer> call;
  private final CompletableFuture<Boolean> connected = new CompletableFuture<>();
  private volatile CompletableFuture<TransactionAnswer> answer = new CompletableFuture<>();
  private volatile @Nullable StatusRuntimeException end;

  /**
   * The access token that the node has, or an older one. A renewed token goes with the next
   * request.
   */
  private String token;

  private TransactionStream(Channels channels, Endpoint node) {
    this.channels = channels;
    this.node = node;
    this.token = channels.token();
    this.call = channels.to(node).newCall(TransactionsGrpc.getRunMethod(), CallOptions.DEFAULT);
  }

  /** Starts to connect. The stream outlives any gRPC call that the caller's thread serves. */
  static TransactionStream open(Channels channels, Endpoint node) {
    Context callers = Context.ROOT.attach();
    try {
      TransactionStream stream = new TransactionStream(channels, node);
      stream.call.start(stream.new Listener(), new Metadata());
      stream.call.request(Integer.MAX_VALUE); // Only a request causes an answer.
      return stream;
    } finally {
      Context.ROOT.detach(callers);
    }
  }

  Endpoint node() {
    return node;
  }

  boolean isEnded() {
    return end != null;
  }

  /**
   * Sends statements and waits for their answer. If none arrives, the stream ends, and the result
   * is an answer with a refusal: {@code OUTCOME_UNKNOWN} if the node may have got a commit.
   */
  TransactionAnswer exchange(List<Statement> statements, TimeLimit deadline) {
    SendState sendState = SendState.NOT_SENT;
    try {
      await(connected, Math.min(CONNECT_MAX.toNanos(), deadline.remainingNanos()));
      // The order of these two lines matters, because onClose can run at any time. It sets `end`,
      // and then fails the future that it finds. So either it fails the new future, or `end` is
      // seen here.
      answer = new CompletableFuture<>();
      StatusRuntimeException ended = end; // A later end fails the new future.
      if (ended != null) {
        throw ended;
      }
      sendState = SendState.SENT;
      call.sendMessage(request(statements, deadline));
      return await(answer, deadline.remainingNanos());
    } catch (StatusRuntimeException failure) {
      cancel();
      return TransactionWire.toAnswer(
          endsWithCommit(statements)
              ? GrpcRefusals.ofWrite(failure, sendState)
              : GrpcRefusals.ofRead(failure));
    }
  }

  static boolean endsWithCommit(List<Statement> statements) {
    return statements.get(statements.size() - 1).hasCommit();
  }

  /** The node gets nine tenths of the time, so that its refusal arrives before the deadline. */
  private TransactionRequest request(List<Statement> statements, TimeLimit deadline) {
    long millis = deadline.remaining().toMillis() * 9 / 10;
    TransactionRequest.Builder request =
        TransactionRequest.newBuilder()
            .addAllStatement(statements)
            .setTimeoutMillis((int) Math.max(1, Math.min(millis, Integer.MAX_VALUE)))
            .setPacked(true)
            .setSqlColumns(true);
    String current = channels.token();
    if (!current.equals(token)) {
      token = current;
      request.setToken(current);
    }
    return request.build();
  }

  private static <V> V await(CompletableFuture<V> future, long nanos) {
    try {
      return future.get(nanos, TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof StatusRuntimeException status
          ? status
          : Status.fromThrowable(e).asRuntimeException();
    } catch (TimeoutException e) {
      throw Status.DEADLINE_EXCEEDED.asRuntimeException();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Status.CANCELLED.asRuntimeException();
    }
  }

  /** Ends the stream, so that the node rolls back its open transaction. Idempotent. */
  void cancel() {
    end = Status.CANCELLED.asRuntimeException();
    call.cancel("the client has ended the stream", null);
  }

  private final class Listener extends ClientCall.Listener<TransactionAnswer> {
    @Override
    public void onReady() {
      connected.complete(true);
    }

    @Override
    public void onMessage(TransactionAnswer message) {
      answer.complete(message);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      StatusRuntimeException failure = status.asRuntimeException(trailers);
      end = failure;
      connected.completeExceptionally(failure);
      answer.completeExceptionally(failure);
    }
  }
}
