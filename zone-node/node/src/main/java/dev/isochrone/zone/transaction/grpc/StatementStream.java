package dev.isochrone.zone.transaction.grpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.api.v1.TransactionAnswer;
import dev.isochrone.api.v1.TransactionRequest;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.server.UnaryResponses;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client's stream of statements. It reads one request at a time, and the next one only when the
 * client takes its answers, so its memory is bounded. Its end rolls back the open transaction.
 *
 * <p>Requests arrive on the connection's event loop; answers leave from any thread. No lock is held
 * while the transaction is called.
 */
final class StatementStream implements StreamObserver<TransactionRequest> {
  private static final Refusal STOPPING =
      Refusal.later(RefusalCode.NOT_READY, "the server is stopping", Duration.ZERO);

  private final StatementRunner runner;
  private final Executor turns;
  private final ServerCallStreamObserver<TransactionAnswer> caller;
  private final Consumer<StatementStream> onEnd;

  @GuardedBy("this") private State state = State.WRITING;

  /** How to end the call once the running request is answered; null while the stream goes on. */
  @GuardedBy("this") private @Nullable Runnable closing;

  private enum State {
    /** Waits until the client takes more answers. */
    WRITING,
    /** Waits for a request. */
    READING,
    /** Executes a request. */
    RUNNING,
    ENDED
  }

  StatementStream(
      StatementRunner runner,
      Executor turns,
      ServerCallStreamObserver<TransactionAnswer> caller,
      Consumer<StatementStream> onEnd) {
    this.runner = runner;
    this.turns = turns;
    this.caller = caller;
    this.onEnd = onEnd;
    caller.disableAutoRequest();
    caller.setOnReadyHandler(this::proceed);
    caller.setOnCancelHandler(() -> end(() -> {}));
  }

  @Override
  public void onNext(TransactionRequest request) {
    synchronized (this) {
      if (state != State.READING || closing != null) {
        return;
      }
      state = State.RUNNING;
    }
    turns.execute(() -> run(request));
  }

  private void run(TransactionRequest request) {
    var _ = runner.run(request).thenAccept(this::answer).exceptionally(this::fail);
  }

  private void answer(TransactionAnswer answer) {
    boolean isEnded;
    synchronized (this) {
      isEnded = state == State.ENDED;
      if (!isEnded) {
        caller.onNext(answer);
        state = State.WRITING;
      }
    }
    if (isEnded) {
      runner.rollBack(); // The request may have begun a transaction after the end.
    } else {
      proceed();
    }
  }

  /**
   * Ends the call after an internal error. The status has no refusal, because the request may have
   * committed.
   */
  private @Nullable Void fail(Throwable failure) {
    UnaryResponses.logFailure(runner.transactionId(), failure);
    end(() -> caller.onError(Status.INTERNAL.withDescription("internal error").asException()));
    return null;
  }

  /** Ends a closing stream or asks for the next request, unless a request runs. */
  void proceed() {
    Runnable close;
    boolean reads;
    synchronized (this) {
      close = state == State.RUNNING ? null : closing;
      reads = close == null && state == State.WRITING && caller.isReady();
      if (reads) {
        state = State.READING;
      }
    }
    if (close != null) {
      end(close);
    } else if (reads) {
      caller.request(1); // May deliver the request on this thread.
    }
  }

  @Override
  public void onCompleted() {
    closeWith(caller::onCompleted);
  }

  @Override
  public void onError(Throwable cause) {
    end(() -> {});
  }

  /** Answers the running request, and executes no other. */
  void close() {
    closeWith(() -> UnaryResponses.refuse(caller, STOPPING, /* requestId= */ ""));
  }

  private void closeWith(Runnable close) {
    synchronized (this) {
      closing = close;
    }
    proceed();
  }

  private void end(Runnable close) {
    synchronized (this) {
      if (state != State.ENDED) {
        state = State.ENDED;
        close.run();
      }
    }
    runner.rollBack();
    onEnd.accept(this);
  }
}
