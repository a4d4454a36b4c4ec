package dev.isochrone.wire.grpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.api.v1.Operation;
import dev.isochrone.api.v1.OperationAnswer;
import dev.isochrone.api.v1.OperationAnswers;
import dev.isochrone.api.v1.Operations;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.wire.SharedHeader;
import dev.isochrone.wire.grpc.GrpcRefusals.SendState;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Sends operations to one server over a long-lived stream and matches the answers. Callers add
 * operations to a queue; the channels' event loop sends all queued operations as one message. Under
 * load this batching raises the rate from 20,000 to 50,000 operations a second.
 *
 * <p>Operations stay in the queue until the stream is connected and they are put into a message. If
 * the stream breaks, sent operations fail. Unsent ones go to the next stream, or fail as never sent
 * if it can't be opened.
 *
 * <p>{@link #send} is thread-safe; everything else runs on the event loop.
 */
public final class OperationClient<Q> {
  /** An operation with less time left is not sent: its timeout is in whole milliseconds. */
  public static final long SEND_TIME_MIN_NANOS = 1_000_000;

  /**
   * Maximum number of unsent operations. Further ones are refused; callers keep their own limits
   * far below it.
   */
  static final int UNSENT_MAX = 65_536;

  private static final int MESSAGE_OPERATIONS_MAX = 1_024;
  private static final int MESSAGE_BYTES_MAX = 1 << 20;

  /**
   * Connecting around the world takes well under a second, so a server that takes longer is
   * unreachable.
   */
  private static final Duration CONNECT_MAX = Duration.ofSeconds(2);

  /** Interval at which operations are checked for their deadline. */
  private static final long SWEEP_MILLIS = 20;

  private final Channels channels;
  private final Address server;
  private final OperationClients.StreamProtocol<Q> protocol;
  private final ScheduledExecutorService loop;

  /** The operations in {@code queue} and {@code unsent} together. */
  private final AtomicInteger unsentCount = new AtomicInteger();

  private final Object lock = new Object();

  /** The operations that callers have added, until the event loop moves them to {@code unsent}. */
  @GuardedBy("lock") private Queue<Pending> queue = new ArrayDeque<>();

  @GuardedBy("lock") private boolean drainScheduled;

  // Accessed only by the event loop.
  private final Queue<Pending> unsent = new ArrayDeque<>();
  private @Nullable Stream stream;
  private boolean sweeping;

  OperationClient(Channels channels, Address server, OperationClients.StreamProtocol<Q> protocol) {
    this.channels = channels;
    this.server = server;
    this.protocol = protocol;
    this.loop = channels.eventLoop();
  }

  /**
   * Receives the result of an operation: exactly one of {@link #onAnswer} and {@link #onFailure} is
   * called, once. Must not block.
   */
  public interface Reply {
    /**
     * The server answered, possibly with a refusal.
     *
     * @param shared the header fields that all answers of the message share
     */
    void onAnswer(OperationAnswer answer, SharedHeader shared);

    /** The operation failed without an answer. */
    void onFailure(StatusRuntimeException failure, SendState sendState);

    /**
     * The operation was sent and its attempt deadline has passed without an answer. Called at most
     * once, before one of the other two.
     */
    default void onOverdue() {}
  }

  private static final class Pending {
    final Operation.Builder operation;
    final TimeLimit attemptDeadline;
    final TimeLimit deadline;
    final Reply reply;
    private boolean overdueReported; // Accessed only by the event loop.

    Pending(
        Operation.Builder operation, TimeLimit attemptDeadline, TimeLimit deadline, Reply reply) {
      this.operation = operation;
      this.attemptDeadline = attemptDeadline;
      this.deadline = deadline;
      this.reply = reply;
    }

    void fail(Status status, @Nullable Metadata trailers, SendState sendState) {
      reply.onFailure(new StatusRuntimeException(status, trailers), sendState);
    }

    /** Whether the operation has just become overdue; true at most once. */
    boolean becomesOverdue() {
      boolean isNewlyOverdue = !overdueReported && attemptDeadline.isExpired();
      overdueReported |= isNewlyOverdue;
      return isNewlyOverdue;
    }
  }

  /**
   * Queues an operation, which must not have an id yet. The reply is called on the event loop, or
   * on this thread if the operation is refused at once.
   *
   * @param deadline the reply is called at the latest when it expires
   */
  public void send(Operation.Builder operation, TimeLimit deadline, Reply reply) {
    send(operation, deadline, deadline, reply);
  }

  /**
   * Like {@link #send(Operation.Builder, TimeLimit, Reply)}, for callers that want to try another
   * server before the deadline.
   *
   * @param attemptDeadline the attempt deadline, not after {@code deadline}. When it expires, an
   *     unsent operation fails, and for a sent one {@link Reply#onOverdue} is called
   * @param deadline the reply is called at the latest when it expires
   */
  public void send(
      Operation.Builder operation, TimeLimit attemptDeadline, TimeLimit deadline, Reply reply) {
    Pending pending = new Pending(operation, attemptDeadline, deadline, reply);
    boolean mustSchedule;
    if (unsentCount.incrementAndGet() > UNSENT_MAX) {
      unsentCount.decrementAndGet();
      reply.onFailure(
          GrpcRefusals.toStatus(
              Refusal.later(
                  RefusalCode.OVERLOADED,
                  "too many requests are waiting for " + server,
                  Duration.ofMillis(50)),
              /* requestId= */ ""),
          SendState.NOT_SENT);
      return;
    }
    synchronized (lock) {
      mustSchedule = !drainScheduled;
      queue.add(pending);
      drainScheduled = true;
    }
    if (mustSchedule) {
      scheduleDrain();
    }
  }

  /** Fails an operation that was never sent. */
  private void failUnsent(Pending pending, Status status, @Nullable Metadata trailers) {
    unsentCount.decrementAndGet();
    pending.fail(status, trailers, SendState.NOT_SENT);
  }

  private void scheduleDrain() {
    try {
      loop.execute(this::drain);
    } catch (RejectedExecutionException e) {
      Status status = Status.UNAVAILABLE.withDescription("closed");
      takeQueue().forEach(pending -> failUnsent(pending, status, null));
    }
  }

  private Queue<Pending> takeQueue() {
    synchronized (lock) {
      drainScheduled = false;
      Queue<Pending> all = queue;
      queue = new ArrayDeque<>(all.size());
      return all;
    }
  }

  private void drain() {
    unsent.addAll(takeQueue());
    if (unsent.isEmpty()) {
      return;
    }
    if (stream == null) {
      try {
        stream = new Stream();
        stream.open();
      } catch (IllegalStateException e) {
        stream = null;
        failAllUnsent(Status.UNAVAILABLE.withDescription(e.getMessage()), null);
        return;
      }
    }
    if (stream != null) {
      stream.send();
    }
    scheduleSweep();
  }

  private void failAllUnsent(Status status, @Nullable Metadata trailers) {
    for (Pending next = unsent.poll(); next != null; next = unsent.poll()) {
      failUnsent(next, status, trailers);
    }
  }

  private void scheduleSweep() {
    boolean hasPending = !unsent.isEmpty() || (stream != null && !stream.unanswered.isEmpty());
    if (hasPending && !sweeping) {
      sweeping = true;
      try {
        var unused = loop.schedule(this::sweep, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
      } catch (RejectedExecutionException e) {
        // The channels are closed, which ends the stream and its operations.
      }
    }
  }

  private void sweep() {
    sweeping = false;
    List<Pending> late = new ArrayList<>();
    unsent.removeIf(pending -> pending.attemptDeadline.isExpired() && late.add(pending));
    Status status = Status.DEADLINE_EXCEEDED.withDescription("no answer in time");
    late.forEach(pending -> failUnsent(pending, status, null));
    if (stream != null) {
      List<Pending> expired = stream.unanswered.takeAll(pending -> pending.deadline.isExpired());
      List<Pending> overdue = stream.unanswered.find(Pending::becomesOverdue);
      expired.forEach(pending -> pending.fail(status, null, SendState.SENT));
      overdue.forEach(pending -> pending.reply.onOverdue());
    }
    scheduleSweep();
  }

  /** One stream, from opening to its end. */
  private final class Stream extends ClientCall.Listener<OperationAnswers> {
    private final ClientCall<Q, OperationAnswers> call =
        channels.to(server).newCall(protocol.method(), CallOptions.DEFAULT);
    private final PendingOperations<Pending> unanswered = new PendingOperations<>();
    private boolean isConnected;

    /** Whether the stream's first message, which differs from the later ones, has been sent. */
    private boolean isOpened;

    /**
     * The caller's access token that the server has, or an older one. When the token changes, the
     * next message carries the new one.
     */
    private String token = channels.token();

    void open() {
      call.start(this, new Metadata());
      call.request(Integer.MAX_VALUE); // The operations in flight bound the number of answers.
      checkConnected(TimeLimit.in(CONNECT_MAX, channels.ticker()));
    }

    private void checkConnected(TimeLimit limit) {
      if (isConnected || stream != this) {
        return;
      } else if (limit.isExpired()) {
        call.cancel("the connection took too long", null);
        return;
      }
      var unused = loop.schedule(() -> checkConnected(limit), SWEEP_MILLIS, TimeUnit.MILLISECONDS);
    }

    void send() {
      while (!unsent.isEmpty() && !unanswered.isFull() && call.isReady()) {
        Operations.Builder message = Operations.newBuilder();
        long nowNanos = channels.ticker().nanos();
        int bytes = 0;
        while (!unsent.isEmpty()
            && !unanswered.isFull()
            && message.getOperationCount() < MESSAGE_OPERATIONS_MAX
            && bytes < MESSAGE_BYTES_MAX) {
          Pending pending = unsent.remove();
          if (pending.attemptDeadline.endNanos() - nowNanos < SEND_TIME_MIN_NANOS) {
            failUnsent(pending, Status.DEADLINE_EXCEEDED, null);
            continue;
          }
          long leftMillis = (pending.deadline.endNanos() - nowNanos) / 1_000_000;
          unsentCount.decrementAndGet();
          Operation operation =
              pending
                  .operation
                  .setTimeoutMillis((int) Math.min(leftMillis, Integer.MAX_VALUE))
                  .setId(unanswered.put(pending))
                  .build();
          message.addOperation(operation);
          bytes += operation.getSerializedSize();
        }
        if (message.getOperationCount() > 0) {
          String current = channels.token();
          if (!current.equals(token)) {
            token = current;
            message.setToken(current);
          }
          call.sendMessage(
              isOpened ? protocol.next().apply(message) : protocol.first().apply(message));
          isOpened = true;
        }
      }
    }

    @Override
    public void onReady() {
      isConnected = true;
      send();
    }

    @Override
    public void onMessage(OperationAnswers message) {
      SharedHeader shared = SharedHeader.of(message.getHeader());
      for (OperationAnswer answer : message.getAnswerList()) {
        Pending pending = unanswered.take(answer.getId());
        if (pending != null) { // Null if its deadline expired and its reply was called.
          pending.reply.onAnswer(answer, shared);
        }
      }
      if (!unsent.isEmpty()) {
        send();
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (stream == this) {
        stream = null;
      }
      Status cause =
          status.isOk()
              ? Status.UNAVAILABLE.withDescription("the server ended the stream")
              : status;
      if (status.getCode() == Status.Code.UNAUTHENTICATED) {
        // A server ends a stream like this only before it has read any operation.
        unanswered.takeAll(pending -> true).forEach(p -> p.fail(status, trailers, SendState.SENT));
        failAllUnsent(status, trailers);
        return;
      }
      // The refusal in the trailers is about the stream. A sent operation may have been executed
      // before that, so it must not be reported as refused.
      unanswered.takeAll(pending -> true).forEach(p -> p.fail(cause, null, SendState.SENT));
      if (!isConnected) {
        failAllUnsent(cause, trailers);
      } else if (!unsent.isEmpty()) {
        drain();
      }
    }
  }
}
