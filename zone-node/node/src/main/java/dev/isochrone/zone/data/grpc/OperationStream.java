package dev.isochrone.zone.data.grpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.api.v1.Operation;
import dev.isochrone.api.v1.OperationAnswers;
import dev.isochrone.api.v1.Operations;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.RequestId;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.server.UnaryResponses;
import dev.isochrone.wire.AnswerBatch;
import dev.isochrone.wire.OperationWire;
import dev.isochrone.wire.RequestWire;
import dev.isochrone.wire.StreamHeader;
import dev.isochrone.zone.health.stats.MessageStats;
import dev.isochrone.zone.health.stats.RequestOutcome;
import dev.isochrone.zone.read.RowReads;
import dev.isochrone.zone.routing.ShownRows;
import dev.isochrone.zone.security.grpc.OperationGuard;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one long-lived gRPC stream, over which a client or another gateway sends reads and writes,
 * many in each message. Messages arrive on the connection's event loop. Operations complete on any
 * thread, and their answers are collected, so that all answers to one log entry leave in one
 * message.
 *
 * <p>Memory is bounded: the next message is requested only while few enough operations are
 * unanswered and the caller reads its answers.
 */
final class OperationStream {
  private static final Logger LOG = LoggerFactory.getLogger(OperationStream.class);

  private static final Duration TIMEOUT_MAX = Duration.ofSeconds(10);
  private static final int UNANSWERED_MAX = 16_384;
  private static final Refusal TOO_MANY_ROWS =
      Refusal.later(
          RefusalCode.OVERLOADED,
          "the rows that were read at once don't fit into one message; read this one again",
          Duration.ZERO);

  private final OperationStreams.Context context;

  /**
   * Checks the permission for each operation. Empty for another gateway, which has checked its own
   * caller.
   */
  private final Optional<OperationGuard> guard;

  /** Whether the caller is another gateway, and not a client. */
  private final boolean isForwarded;

  private final ServerCallStreamObserver<OperationAnswers> caller;
  private final Consumer<OperationStream> onEnd;
  private final Object lock = new Object();
  private final Runnable flush = this::flush;
  private final String requestId;

  /** The header fields that the stream's opening message sets for all operations. */
  private volatile StreamHeader header = StreamHeader.EMPTY; // Written by the event loop only.

  /** Whether the opening message asks for SQL columns instead of stored fields. */
  private volatile boolean asksForColumns; // The same.

  @GuardedBy("lock") private AnswerBatch batch = new AnswerBatch();

  /**
   * The statistics of the collected answers, including those for callers that have disconnected.
   */
  @GuardedBy("lock") private final MessageStats stats;

  @GuardedBy("lock") private final SlowOperationBuffer slowOperations;

  @GuardedBy("lock") private int unanswered;

  /** Whether the last message is handled, but the next one has not been requested yet. */
  @GuardedBy("lock") private boolean isPaused;

  /** Whether new operations are refused. The stream ends once the pending ones are answered. */
  @GuardedBy("lock") private boolean isClosing;

  /** Whether the stream has ended, so that nothing more may be sent. */
  @GuardedBy("lock") private boolean isEnded;

  OperationStream(
      OperationStreams.Context context,
      Optional<OperationGuard> guard,
      ServerCallStreamObserver<OperationAnswers> caller,
      SlowOperationBuffer slowOperations,
      boolean isForwarded,
      Consumer<OperationStream> onEnd) {
    this.context = context;
    this.guard = guard;
    this.isForwarded = isForwarded;
    this.stats =
        new MessageStats(isForwarded ? context.stats().gateways() : context.stats().clients());
    this.slowOperations = slowOperations;
    this.caller = caller;
    this.requestId = context.requestIds().get();
    this.onEnd = onEnd;
    caller.disableAutoRequest();
    caller.setOnReadyHandler(this::resumeIfPossible);
    caller.setOnCancelHandler(this::onCallerEnd);
  }

  /** The id for requests that have neither an id nor a number of their own. */
  private String requestId() {
    return requestId;
  }

  /**
   * The operation's id: its own, or the caller's id and its request number, or this stream's id and
   * its operation number.
   */
  private RequestId idOf(Operation operation) {
    String clientId = OperationWire.requestId(operation);
    if (!clientId.isEmpty()) {
      return RequestId.of(clientId);
    }
    boolean isNumbered = !header.clientName().isEmpty() && operation.getRequestNumber() != 0;
    return isNumbered
        ? new RequestId(header.clientName(), operation.getRequestNumber())
        : new RequestId(requestId, operation.getId());
  }

  /** Requests the first message. */
  void start() {
    caller.request(1);
  }

  /** Handles a message. All its operations have been started when this returns. */
  void receive(Operations message) {
    if (message.hasOpening()) {
      Outcome<StreamHeader> parsed = StreamHeader.fromProto(message.getOpening());
      if (parsed instanceof Outcome.Refused<StreamHeader> refused) {
        abort(refused.refusal());
        return;
      }
      header = ((Outcome.Done<StreamHeader>) parsed).value();
      asksForColumns = message.getOpening().getSqlColumns();
    }
    guard.ifPresent(present -> present.onMessage(message));
    long arrivalNanos = context.ticker().nanos(); // Read once for all operations.
    boolean isAccepted;
    synchronized (lock) {
      unanswered += message.getOperationCount();
      isAccepted = !isClosing;
    }
    context
        .responseBatch()
        .run(() -> {
          if (isAccepted) {
            execute(message.getOperationList(), arrivalNanos);
          } else {
            Refusal stopping =
                Refusal.later(
                    RefusalCode.NOT_READY, "the server is stopping", Duration.ofMillis(100));
            message
                .getOperationList()
                .forEach(operation -> addRefusal(operation, stopping, arrivalNanos));
          }
        });
    synchronized (lock) {
      isPaused = true;
    }
    resumeIfPossible();
  }

  /**
   * Starts the operations of a message. Writes start one by one, and all reads start together at
   * the end.
   */
  private void execute(List<Operation> operations, long arrivalNanos) {
    // The three lists are parallel: one index stands for one read.
    List<Operation> reads = new ArrayList<>();
    List<RowReads.PendingRead> pendingReads = new ArrayList<>();
    List<ShownRows> shown = new ArrayList<>();
    for (Operation operation : operations) {
      Optional<Refusal> refusal =
          guard.isPresent() ? guard.get().admit(operation) : Optional.empty();
      if (refusal.isPresent()) {
        addRefusal(operation, refusal.get(), arrivalNanos);
        continue;
      }
      switch (operation.getOperationCase()) {
        case PUT ->
            write(
                operation,
                RequestWire.fromProto(operation.getPut(), this::requestId),
                arrivalNanos);
        case PATCH ->
            write(
                operation,
                RequestWire.fromProto(operation.getPatch(), this::requestId),
                arrivalNanos);
        case DELETE ->
            write(
                operation,
                RequestWire.fromProto(operation.getDelete(), this::requestId),
                arrivalNanos);
        case WRITE ->
            write(
                operation,
                RequestWire.fromProto(operation.getWrite(), this::requestId),
                arrivalNanos);
        case GET -> {
          Outcome<ReadRequest> read = RequestWire.fromProto(operation.getGet(), this::requestId);
          if (read instanceof Outcome.Done<ReadRequest> done) {
            reads.add(operation);
            shown.add(
                context
                    .views()
                    .open(done.value().table(), done.value().moment(), isByColumn(operation)));
            pendingReads.add(pendingRead(operation, done.value(), arrivalNanos));
          } else {
            addRefusal(operation, ((Outcome.Refused<ReadRequest>) read).refusal(), arrivalNanos);
          }
        }
        case OPERATION_NOT_SET ->
            addRefusal(
                operation,
                Refusal.of(
                    RefusalCode.NOT_SUPPORTED,
                    "the operation is missing or not supported by this release"),
                arrivalNanos);
      }
    }
    if (!pendingReads.isEmpty()) {
      context
          .gateway()
          .readAll(
              pendingReads,
              (index, outcome) ->
                  addRead(
                      reads.get(index),
                      pendingReads.get(index).request(),
                      shown.get(index).show(outcome),
                      arrivalNanos));
    }
  }

  private RowReads.PendingRead pendingRead(
      Operation operation, ReadRequest read, long arrivalNanos) {
    RequestHeader whole = OperationWire.withStreamHeader(header, read.header(), idOf(operation));
    return new RowReads.PendingRead(read.withHeader(whole), deadline(operation, arrivalNanos));
  }

  /**
   * Whether the operation's documents have SQL columns instead of stored fields. The two differ
   * because SQL renames, drops and adds columns without rewriting rows. Gateways always exchange
   * stored fields.
   *
   * <p>A client gets columns if the stream's opening message or the operation asks for them. They
   * are also the default once the format level allows it, except for packed documents, which travel
   * as one encoded byte string.
   */
  private boolean isByColumn(Operation operation) {
    return !isForwarded
        && (asksForColumns
            || context
                .views()
                .isByColumn(
                    OperationWire.header(operation).getSqlColumns(),
                    OperationWire.isPacked(operation)));
  }

  private void write(Operation operation, Outcome<WriteRequest> request, long arrivalNanos) {
    if (request instanceof Outcome.Refused<WriteRequest> refused) {
      addRefusal(operation, refused.refusal(), arrivalNanos);
      return;
    }
    WriteRequest parsed = ((Outcome.Done<WriteRequest>) request).value();
    WriteRequest write =
        parsed.withHeader(OperationWire.withStreamHeader(header, parsed.header(), idOf(operation)));
    CompletableFuture<Outcome<WriteAnswer>> _ =
        context
            .writes()
            .write(
                guard.map(OperationGuard::caller).orElse(null),
                write,
                isByColumn(operation),
                deadline(operation, arrivalNanos))
            .whenComplete((outcome, failure) -> {
              if (failure == null) {
                addWrite(operation, write, outcome, arrivalNanos);
              } else {
                RequestId id = write.header().id();
                LOG.atError()
                    .setCause(failure)
                    .addKeyValue("request", id)
                    .log("request {} failed", id);
                addRefusal(
                    operation,
                    Refusal.of(RefusalCode.OUTCOME_UNKNOWN, "internal error"),
                    arrivalNanos);
              }
            });
  }

  private TimeLimit deadline(Operation operation, long arrivalNanos) {
    int millis = operation.getTimeoutMillis();
    boolean hasTimeout = millis > 0 && millis < TIMEOUT_MAX.toMillis();
    Duration timeout = hasTimeout ? Duration.ofMillis(millis) : TIMEOUT_MAX;
    return new TimeLimit(context.ticker(), arrivalNanos + timeout.toNanos());
  }

  private void addWrite(
      Operation operation, WriteRequest request, Outcome<WriteAnswer> written, long arrivalNanos) {
    RequestHeader own = request.header();
    Outcome<WriteAnswer> outcome =
        hasDirectory(own) ? written : context.gateway().redirects().complete(written, request);
    addAnswer(
        operation,
        outcome,
        arrivalNanos,
        answers -> answers.addWrite(operation, outcome, own.id(), sessionToken(own)));
  }

  /**
   * Adds the answer to a read, or refuses the read if the collected answers already fill a message.
   * A request of a few bytes can ask for a large row, so the limit on the size of requests does not
   * bound the answers.
   */
  private void addRead(
      Operation operation, ReadRequest request, Outcome<ReadAnswer> read, long arrivalNanos) {
    RequestHeader own = request.header();
    Outcome<ReadAnswer> fitting = hasRoomForRow() ? read : Outcome.refused(TOO_MANY_ROWS);
    Outcome<ReadAnswer> outcome =
        hasDirectory(own) ? fitting : context.gateway().redirects().complete(fitting, request);
    addAnswer(
        operation,
        outcome,
        arrivalNanos,
        answers -> answers.addRead(operation, outcome, own.id(), sessionToken(own)));
  }

  /**
   * Whether the caller has its own copy of the directory: it is the Java client, a client like it,
   * or another gateway. Such callers find endpoints and compute session tokens themselves, so their
   * answers get neither.
   */
  private boolean hasDirectory(RequestHeader request) {
    return isForwarded || request.routedBy().isPresent();
  }

  private Optional<SessionToken> sessionToken(RequestHeader request) {
    return hasDirectory(request)
        ? Optional.empty()
        : Optional.of(context.gateway().sessionToken(request));
  }

  private boolean hasRoomForRow() {
    synchronized (lock) {
      return !batch.isFull();
    }
  }

  private void addRefusal(Operation operation, Refusal refusal, long arrivalNanos) {
    addAnswer(
        operation,
        Outcome.refused(refusal),
        arrivalNanos,
        answers -> answers.addRefusal(operation, refusal, idOf(operation)));
  }

  private void addAnswer(
      Operation operation, Outcome<?> outcome, long arrivalNanos, Consumer<AnswerBatch> answer) {
    if (outcome instanceof Outcome.Refused<?> refused && LOG.isDebugEnabled()) {
      UnaryResponses.logRefusal(refused.refusal(), idOf(operation).text());
    }
    synchronized (lock) {
      answer.accept(batch);
      stats.add(RequestClassifier.of(operation), RequestOutcome.of(outcome), arrivalNanos);
      slowOperations.add(operation, outcome);
    }
    context.responseBatch().defer(flush);
  }

  /**
   * Sends the collected answers as one message. Ends the stream if it is closing and these were its
   * last answers.
   */
  private void flush() {
    boolean isLast;
    synchronized (lock) {
      slowOperations.count(stats, this::idOf); // Also counts requests of disconnected callers.
      if (isEnded || batch.size() == 0) {
        return;
      }
      unanswered -= batch.size();
      boolean isSent = send(batch.build());
      batch = new AnswerBatch();
      isLast = !isSent || (isClosing && unanswered == 0);
      isEnded = isLast;
      if (isLast && isSent) {
        caller.onCompleted();
      }
    }
    if (isLast) {
      onEnd.accept(this);
    } else {
      resumeIfPossible();
    }
  }

  /**
   * Sends answers, and returns false if that fails. This may run on an apply thread, so an error of
   * one call must not propagate and stop the replica.
   */
  @GuardedBy("lock") private boolean send(OperationAnswers answers) {
    try {
      caller.onNext(answers);
      return true;
    } catch (RuntimeException e) {
      LOG.warn("could not send answers to a caller; ending its operation stream", e);
      return false;
    }
  }

  /**
   * Requests the next message, unless too many operations are unanswered or the caller does not
   * read its answers.
   */
  private void resumeIfPossible() {
    synchronized (lock) {
      if (!isPaused || isEnded || unanswered >= UNANSWERED_MAX || !caller.isReady()) {
        return;
      }
      isPaused = false;
    }
    caller.request(1);
  }

  /** Ends the stream with an error status; pending operations remain unanswered. */
  void abort(Refusal refusal) {
    synchronized (lock) {
      if (isEnded) {
        return;
      }
      isEnded = true;
      UnaryResponses.refuse(caller, refusal, /* requestId= */ "");
    }
    onEnd.accept(this);
  }

  /** The caller has finished or disconnected. */
  void onCallerEnd() {
    close();
  }

  /** Rejects new operations and ends the stream when all pending ones are answered. */
  void close() {
    boolean isLast;
    synchronized (lock) {
      isClosing = true;
      isLast = !isEnded && (unanswered == 0 || caller.isCancelled());
      if (isLast) {
        isEnded = true;
        if (!caller.isCancelled()) {
          caller.onCompleted();
        }
      }
    }
    if (isLast) {
      onEnd.accept(this);
    }
  }
}
