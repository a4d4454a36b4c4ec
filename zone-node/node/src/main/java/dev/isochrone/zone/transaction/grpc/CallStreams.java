package dev.isochrone.zone.transaction.grpc;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.isochrone.api.internal.v1.ParticipantCall;
import dev.isochrone.api.v1.Operation;
import dev.isochrone.api.v1.OperationAnswer;
import dev.isochrone.api.v1.OperationAnswers;
import dev.isochrone.api.v1.Operations;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.server.UnaryResponses;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.RefusalWire;
import dev.isochrone.zone.grpc.CallDeadlines;
import dev.isochrone.zone.partition.replica.ResponseBatch;
import dev.isochrone.zone.transaction.protocol.CallCodec;
import dev.isochrone.zone.transaction.protocol.Reply;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Serves the streams on which other nodes send the calls of their transactions. The commits of one
 * message can share a log entry, and the replies to one entry share a message. Thread-safe; never
 * blocks.
 */
final class CallStreams {
  private static final int MESSAGE_BYTES_MAX = 1 << 20;
  private static final Refusal STOPPING =
      Refusal.later(RefusalCode.HOME_UNREACHABLE, "the server is stopping", Duration.ZERO);

  @FunctionalInterface
  interface Handler {
    CompletableFuture<Outcome<Reply>> serve(ParticipantCall call, TimeLimit deadline)
        throws RefusedException;
  }

  private final Handler handler;

  /**
   * Collects the answers that a thread produces in one unit of work, such as applying a log entry,
   * and runs their deferred {@code flush} once at its end.
   */
  private final ResponseBatch batch;

  private final Ticker ticker;
  private final Set<Inbound> streams = ConcurrentHashMap.newKeySet();
  private final LongAdder messages = new LongAdder();
  private volatile boolean isClosed;

  CallStreams(Handler handler, ResponseBatch batch, Ticker ticker) {
    this.handler = handler;
    this.batch = batch;
    this.ticker = ticker;
  }

  StreamObserver<Operations> open(StreamObserver<OperationAnswers> answers) {
    var caller = (ServerCallStreamObserver<OperationAnswers>) answers;
    Inbound stream = new Inbound(caller);
    streams.add(stream);
    caller.setOnCancelHandler(() -> streams.remove(stream));
    caller.setOnReadyHandler(stream::resume);
    caller.disableAutoRequest();
    caller.request(1);
    return stream;
  }

  /** The messages that it has received. */
  long messages() {
    return messages.sum();
  }

  /** Refuses further calls. Each stream ends after its last answer. */
  void close() {
    isClosed = true;
    streams.forEach(Inbound::flush);
  }

  private CompletableFuture<Outcome<Reply>> serve(Operation call) {
    try {
      return isClosed
          ? CompletableFuture.completedFuture(Outcome.refused(STOPPING))
          : handler.serve(
              ParticipantCall.parseFrom(CallField.in(call)),
              CallDeadlines.of(ticker, Duration.ofMillis(call.getTimeoutMillis())));
    } catch (RefusedException e) {
      return CompletableFuture.completedFuture(Outcome.refused(e.refusal()));
    } catch (InvalidProtocolBufferException | RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private static OperationAnswer.Builder toAnswer(Outcome<Reply> outcome) {
    OperationAnswer.Builder answer = OperationAnswer.newBuilder();
    return outcome.fold(
        reply -> answer.setUnknownFields(CallField.of(ProtoBytes.toProto(CallCodec.encode(reply)))),
        refusal -> answer.setRefused(RefusalWire.toProto(refusal, /* requestId= */ "")));
  }

  /** An empty answer stands for an internal error. */
  private static OperationAnswer.Builder onFailure(Throwable failure) {
    UnaryResponses.logFailure(/* requestId= */ "", failure);
    return OperationAnswer.newBuilder();
  }

  /**
   * The stream of one node. It takes no further calls while that node does not read the answers.
   */
  private final class Inbound implements StreamObserver<Operations> {
    private final ServerCallStreamObserver<OperationAnswers> caller;

    /** One object for all answers, because the batch runs equal tasks only once. */
    private final Runnable flush = this::flush;

    private final OperationAnswers.Builder unsent = OperationAnswers.newBuilder();
    private int unsentBytes;

    /** The calls that were received, and have no answer yet. */
    private int unanswered;

    /** Whether the next message has yet to be requested from the caller. */
    private boolean isPaused;

    Inbound(ServerCallStreamObserver<OperationAnswers> caller) {
      this.caller = caller;
    }

    @Override
    public void onNext(Operations calls) {
      messages.increment();
      synchronized (this) {
        unanswered += calls.getOperationCount();
        isPaused = true;
      }
      batch.run(() -> calls.getOperationList().forEach(this::start));
      resume();
    }

    private void start(Operation call) {
      long id = call.getId();
      var _ =
          serve(call)
              .thenApply(CallStreams::toAnswer)
              .exceptionally(CallStreams::onFailure)
              .thenAccept(answer -> add(answer.setId(id).build()));
    }

    private synchronized void add(OperationAnswer answer) {
      unanswered--;
      unsent.addAnswer(answer);
      unsentBytes += answer.getSerializedSize();
      if (unsentBytes > MESSAGE_BYTES_MAX) {
        flush();
      } else {
        batch.defer(flush);
      }
    }

    /**
     * Sends the collected answers. It catches exceptions, because one would stop an apply thread.
     */
    synchronized void flush() {
      try {
        if (unsentBytes > 0 && streams.contains(this)) {
          caller.onNext(unsent.build());
        }
        if (isClosed && unanswered == 0) {
          onCompleted();
        }
      } catch (RuntimeException e) {
        UnaryResponses.logFailure(/* requestId= */ "", e);
      }
      unsent.clear();
      unsentBytes = 0;
    }

    /** Requests the next message, if that is due and the caller is reading its answers. */
    void resume() {
      synchronized (this) {
        if (!isPaused || !caller.isReady()) {
          return;
        }
        isPaused = false;
      }
      caller.request(1);
    }

    @Override
    public void onError(Throwable failure) {
      streams.remove(this);
    }

    @Override
    public synchronized void onCompleted() {
      if (streams.remove(this)) {
        caller.onCompleted();
      }
    }
  }
}
