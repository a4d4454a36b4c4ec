package dev.isochrone.client;

import static dev.isochrone.client.AttemptRefusals.NOT_ASKED;
import static dev.isochrone.client.AttemptRefusals.isRedirect;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.api.v1.Operation;
import dev.isochrone.api.v1.OperationAnswer;
import dev.isochrone.client.retry.RetryState;
import dev.isochrone.client.retry.RetryStep;
import dev.isochrone.client.routing.PartitionReplicas;
import dev.isochrone.client.routing.RoutingTable;
import dev.isochrone.client.session.WriteSessionManager;
import dev.isochrone.client.session.WriteSessionManager.AssignedSequence;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.RequestId;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.wire.SharedHeader;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.GrpcRefusals.SendState;
import dev.isochrone.wire.grpc.OperationClient;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Executes one row request, including retries, redirects and timeouts. Most requests are answered
 * by the first server and never create a {@link RetryState}.
 *
 * <p>A {@link RequestPlan} lists the servers to ask. It is <b>near</b> if any replica may serve the
 * request. A write first gets a sequence number in the client's write session, with which its
 * partition applies it only once, however often it is sent. Each send is an <b>attempt</b>. After a
 * refusal, the retry state chooses the next <b>step</b>: send again, pause, fetch the directory,
 * renew the session or fail.
 *
 * <p>Each step runs on the thread that finished the previous one: the caller's thread, the
 * channels' event loop or the client's timer. If a server does not answer in time, its attempt is
 * <b>overdue</b>, and the client also asks the next server. A slow get may also be sent to a second
 * replica, as a <b>hedge</b>. The first answer from any of them completes the request.
 *
 * <p>The request holds one of the dispatcher's permits, which it releases when it ends.
 */
final class RequestExecution<V> implements WriteSessionManager.Waiter {
  /**
   * How long to wait for one server before asking another. An election takes one to two seconds, so
   * by then the others may know a new leader.
   */
  private static final long ATTEMPT_TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

  private final Dispatcher dispatcher;
  private final RowRequest<V> request;
  private final TimeLimit deadline;

  /** All attempts use the same id. */
  private final RequestId id;

  private final CompletableFuture<V> result = new CompletableFuture<>();

  // Written by one step and read by the next, so never accessed concurrently.
  private RequestPlan plan;
  private Endpoint endpoint;
  private @Nullable AssignedSequence assignedSequence;
  private @Nullable RetryState retryState;

  /** How long to wait for the current server before asking another; 0 before the first attempt. */
  private long attemptTimeoutNanos;

  /**
   * What to report if the request ends without an answer. Redirects don't replace an earlier
   * refusal: the client follows them itself, so they do not tell the caller what is wrong.
   */
  private volatile Refusal lastRefusal = NOT_ASKED;

  @GuardedBy("this") private boolean ended;

  private RequestExecution(
      Dispatcher dispatcher, RowRequest<V> request, TimeLimit deadline, RequestPlan plan) {
    this.dispatcher = dispatcher;
    this.request = request;
    this.deadline = deadline;
    this.id = dispatcher.requestIds().next();
    this.plan = plan;
    this.endpoint = plan.candidates().get(0);
  }

  /**
   * Starts a request. The future completes by the deadline, with the answer or the last refusal.
   */
  static <V> CompletableFuture<V> execute(
      Dispatcher dispatcher, RowRequest<V> request, TimeLimit deadline) {
    Outcome<RequestPlan> plan = plan(dispatcher, request);
    return plan instanceof Outcome.Refused<RequestPlan>
        ? executeAfterFetch(dispatcher, request, deadline)
        : execute(dispatcher, request, deadline, plan);
  }

  /**
   * Fetches a newer directory for a request that can't be routed, and tries once more. Since the
   * client got its directory, the table may have been created or renamed, or have got another key
   * or a home for the row.
   */
  private static <V> CompletableFuture<V> executeAfterFetch(
      Dispatcher dispatcher, RowRequest<V> request, TimeLimit deadline) {
    CompletableFuture<V> result = new CompletableFuture<>();
    var unused =
        dispatcher
            .directories()
            .fetch(dispatcher.directories().servers().get(0), deadline)
            .handle((routes, failure) -> plan(dispatcher, request))
            .thenCompose(plan -> execute(dispatcher, request, deadline, plan))
            // Callers get the refusal itself, which a dependent stage has wrapped.
            .handle((answer, failure) ->
                failure == null
                    ? result.complete(answer)
                    : result.completeExceptionally(failure.getCause()));
    return result;
  }

  private static Outcome<RequestPlan> plan(Dispatcher dispatcher, RowRequest<?> request) {
    return RequestPlan.of(request, dispatcher.directories().routingTable(), dispatcher);
  }

  private static <V> CompletableFuture<V> execute(
      Dispatcher dispatcher, RowRequest<V> request, TimeLimit deadline, Outcome<RequestPlan> plan) {
    if (plan instanceof Outcome.Refused<RequestPlan> unroutable) {
      dispatcher.release();
      return CompletableFuture.failedFuture(unroutable.refusal().asException());
    } else if (plan instanceof Outcome.Done<RequestPlan> done) {
      RequestExecution<V> execution =
          new RequestExecution<>(dispatcher, request, deadline, done.value());
      execution.start();
      return execution.result;
    }
    throw new AssertionError(plan);
  }

  @Override
  public TimeLimit deadline() {
    return deadline;
  }

  @Override
  public PartitionReplicas.PartitionId partition() {
    return plan.route().homeReplicas().id();
  }

  /**
   * Fails the request because the client closes. Called between attempts, so the last refused
   * attempt has no later effect.
   */
  void abort() {
    giveUp(lastRefusal);
  }

  private void start() {
    Optional<WriteSessionManager> sessions =
        usesSession() ? dispatcher.sessions() : Optional.empty();
    if (sessions.isPresent()) {
      sessions.get().acquire(this);
    } else {
      perform(new RetryStep.Send(endpoint));
    }
  }

  /**
   * Whether the request needs a sequence number of the write session. A write to a table of SQL
   * with homes gets none, because it runs as a transaction, whose answer no partition remembers.
   */
  private boolean usesSession() {
    TableSpec table = plan.route().table();
    return request.isWrite() && (table.isMultiMaster() || !table.attributes().hasDefinition());
  }

  @Override
  public void onAcquired(@Nullable AssignedSequence assigned) {
    assignedSequence = assigned;
    if (assigned == null) {
      // The write now goes without a session, and so can't be repeated. A retry state from before
      // would allow that, so it is dropped. No earlier attempt can have taken effect, so nothing is
      // lost with it.
      retryState = null;
    }
    perform(new RetryStep.Send(endpoint));
  }

  @Override
  public void onRejected(Refusal refusal) {
    giveUp(refusal);
  }

  /**
   * Performs a step. The caller's future must complete whatever happens, so exceptions fail the
   * request.
   */
  private void perform(RetryStep step) {
    if (isEnded()) {
      return;
    }
    try {
      if (step instanceof RetryStep.Send send) {
        send(send.server());
      } else if (step instanceof RetryStep.SendAfterDelay later) {
        pause(later);
      } else if (step instanceof RetryStep.RefreshDirectory refresh) {
        fetchDirectory(refresh);
      } else if (step instanceof RetryStep.RenewSession renew) {
        renewSession(renew);
      } else if (step instanceof RetryStep.Fail failure) {
        completeWith(failure.refusal());
      } else {
        throw new AssertionError(step);
      }
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private void send(Endpoint server) {
    long remainingNanos = deadline.remainingNanos();
    if (remainingNanos <= 0) {
      giveUp(lastRefusal);
      return;
    }
    RoutingTable routes = dispatcher.directories().routingTable();
    // Before a retry, check whether the client's directory has changed meanwhile: the home may have
    // been removed or failed over, or the partition may be on other nodes. The plan's servers would
    // then be the wrong ones.
    if (retryState != null
        && (plan.isHomeGone(routes.directory()) || plan.hasOtherReplicas(request, routes))) {
      restart(routes, lastRefusal);
      return;
    }
    Outcome<Operation.Builder> operation = request.operation(header(plan), plan.route());
    if (operation instanceof Outcome.Refused<Operation.Builder> refused) {
      giveUp(refused.refusal());
    } else if (operation instanceof Outcome.Done<Operation.Builder> valid) {
      endpoint = server;
      valid.value().setRequestNumber(id.number());
      TimeLimit attemptDeadline = attemptDeadline(remainingNanos);
      dispatcher
          .operationClient(server)
          .send(valid.value(), attemptDeadline, deadline, newAttempt(server));
    } else {
      throw new AssertionError(operation);
    }
  }

  /**
   * Creates the receiver of an attempt's answer. For a get that any replica may serve, it measures
   * the response time, and plans a hedge of the first attempt. A request that waits for other
   * regions gets neither, because its time says nothing about the server.
   */
  private OperationClient.Reply newAttempt(Endpoint server) {
    RequestPlan sent = plan;
    if (!sent.isNear() || request.isAwaitingRegions()) {
      return new Attempt(sent, /* isHedge= */ false);
    }
    MeasuredReply first = measured(server, new Attempt(sent, /* isHedge= */ false));
    if (retryState == null) {
      dispatcher
          .balancer()
          .planHedge(sent.candidates(), sent.route().routingTable())
          .ifPresent(hedge ->
              dispatcher
                  .hedges()
                  .add(hedge.afterNanos(), result, () -> hedge(sent, hedge.server(), first)));
    }
    return first;
  }

  /**
   * Sends a get to a second replica. This runs beside the steps, so it changes none of their state,
   * and the hedge's refusals and failures cause no retry.
   */
  private void hedge(RequestPlan sent, Endpoint server, MeasuredReply first) {
    if (dispatcher.balancer().admitHedge()
        && request.operation(header(sent), sent.route())
            instanceof Outcome.Done<Operation.Builder> valid) {
      var unused = result.thenRun(first::onOvertaken);
      dispatcher
          .operationClient(server)
          .send(
              valid.value().setRequestNumber(id.number()),
              deadline,
              measured(server, new Attempt(sent, /* isHedge= */ true)));
    }
  }

  private MeasuredReply measured(Endpoint server, Attempt attempt) {
    return new MeasuredReply(
        dispatcher.balancer().healthOf(server.node()), deadline.ticker(), attempt);
  }

  private RequestHeader header(RequestPlan of) {
    RequestHeader.RoutedBy routedBy = of.route().routedBy();
    return new RequestHeader(
        id,
        dispatcher.callerRegion(),
        /* noForward= */ true,
        Optional.of(isUnknown() ? routedBy.repeatingUnknown() : routedBy),
        assignedSequence == null ? Optional.empty() : Optional.of(assignedSequence.sequence()),
        Optional.empty());
  }

  /**
   * Returns when to stop waiting for this server and ask another one. The first attempt gets at
   * most half of the remaining time, so that a second one has a chance. A request waits until its
   * deadline if it has no other server to ask, or is a write without a sequence number, which a
   * second attempt could apply twice.
   */
  private TimeLimit attemptDeadline(long remainingNanos) {
    if (attemptTimeoutNanos == 0) {
      long half = remainingNanos / 2;
      attemptTimeoutNanos =
          request.isAwaitingRegions() ? half : Math.min(ATTEMPT_TIMEOUT_NANOS, half);
    }
    boolean mustWait = request.isWrite() && assignedSequence == null;
    if (mustWait || !plan.hasAlternatives() || remainingNanos <= attemptTimeoutNanos) {
      return deadline;
    }
    return new TimeLimit(
        deadline.ticker(), deadline.endNanos() - remainingNanos + attemptTimeoutNanos);
  }

  /** An attempt at one server. */
  private final class Attempt implements OperationClient.Reply {
    private final RequestPlan attemptPlan;

    /**
     * Whether this attempt is overdue or a hedge. Its answer still counts, but other attempts
     * decide how the request goes on. Accessed only by the event loop.
     */
    private boolean isOverdue;

    Attempt(RequestPlan attemptPlan, boolean isHedge) {
      this.attemptPlan = attemptPlan;
      this.isOverdue = isHedge;
    }

    @Override
    public void onAnswer(OperationAnswer answer, SharedHeader shared) {
      try {
        Outcome<V> value = request.answer(answer, shared, id, attemptPlan.route());
        if (value instanceof Outcome.Done<V> read) {
          complete(read.value(), attemptPlan);
        } else if (value instanceof Outcome.Refused<V> refused) {
          onRefusal(refused.refusal(), answer.hasRefused());
        } else {
          throw new AssertionError(value);
        }
      } catch (RuntimeException e) {
        fail(e);
      }
    }

    /**
     * Handles a refusal. If this attempt is overdue, other attempts have started, so the refusal
     * ends the request only if it applies to all attempts.
     */
    private void onRefusal(Refusal refusal, boolean isFromServer) {
      if (isOverdue) {
        if (RetryState.appliesToAllAttempts(refusal)) {
          completeWith(refusal);
        }
      } else if (isFromServer) {
        onRefused(refusal);
      } else {
        giveUp(AttemptRefusals.ofInvalidAnswer(request, refusal));
      }
    }

    @Override
    public void onFailure(StatusRuntimeException failure, SendState sendState) {
      if (!isOverdue) {
        onNoAnswer(failure, sendState);
      }
    }

    @Override
    public void onOverdue() {
      if (isOverdue) {
        return;
      }
      isOverdue = true;
      // Back off, so that overloaded servers don't get even more requests.
      attemptTimeoutNanos *= 2;
      onNoAnswer(Status.DEADLINE_EXCEEDED.asRuntimeException(), SendState.SENT);
    }
  }

  /**
   * Handles an attempt that got no answer. If the request expired before it was sent, the refusal
   * of an earlier attempt says more.
   */
  private void onNoAnswer(StatusRuntimeException failure, SendState sendState) {
    try {
      Refusal refusal = AttemptRefusals.ofFailure(request, plan.target(), failure, sendState);
      if (sendState == SendState.NOT_SENT
          && deadline.remainingNanos() < OperationClient.SEND_TIME_MIN_NANOS) {
        updateRoutes(refusal);
        giveUp(AttemptRefusals.namesCause(lastRefusal) ? lastRefusal : refusal);
      } else {
        onRefused(refusal);
      }
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private void complete(V value, RequestPlan attemptPlan) {
    AnswerHeader header = request.headerOf(value);
    PartitionReplicas home = attemptPlan.route().homeReplicas();
    if (header.leader().isPresent() && header.home().region().equals(home.id().region())) {
      home.setLeader(header.leader().get());
    }
    if (markEnded()) {
      result.complete(value);
    }
  }

  private void onRefused(Refusal refusal) {
    // A block writes several rows with one request. If an earlier attempt may have been written,
    // and the block is now refused as invalid, its rows have moved apart. WriteBlock then writes
    // them one by one.
    if (refusal.code() == RefusalCode.INVALID_REQUEST
        && isUnknown()
        && request instanceof RowRequest.Write write
        && write.isBlock()) {
      completeWith(WriteBlock.DIVIDED);
      return;
    }
    if (!isRedirect(refusal) || lastRefusal.equals(NOT_ASKED)) {
      lastRefusal = refusal;
    }
    updateRoutes(refusal);
    RetryStep next = retryState().onRefused(refusal);
    perform(dispatcher.isClosed() ? new RetryStep.Fail(retryState().finalRefusal(refusal)) : next);
  }

  private void updateRoutes(Refusal refusal) {
    // Any replica may serve the near reads, so its refusal says nothing about the leader.
    if (!plan.isNear()) {
      plan.leaderReplicas().onRefused(endpoint, refusal);
    }
    dispatcher.directories().onRefused(endpoint, refusal, deadline.ticker());
  }

  private RetryState retryState() {
    RetryState current = retryState;
    if (current == null) {
      current =
          dispatcher.newRetryState(plan.candidates(), /* repeatable= */ assignedSequence != null);
      retryState = current;
    }
    return current;
  }

  private void pause(RetryStep.SendAfterDelay later) {
    if (later.delay().compareTo(deadline.remaining()) >= 0) {
      giveUp(lastRefusal);
    } else {
      dispatcher.continueAfter(
          this, later.delay(), () -> perform(new RetryStep.Send(later.server())));
    }
  }

  private void fetchDirectory(RetryStep.RefreshDirectory refresh) {
    var unused =
        dispatcher
            .directories()
            .fetch(Address.of(refresh.preferredServer()), deadline)
            .whenComplete((routes, failure) -> {
              if (failure != null) {
                giveUp(refresh.refusal());
              } else {
                restart(routes, refresh.refusal());
              }
            });
  }

  /**
   * Continues with a new directory.
   *
   * <p>If the outcome of an attempt is unknown and the row has moved to another partition, the
   * request stays with the former partition, which alone can tell what became of the attempt. It
   * fails if that partition's region was removed or failed over.
   *
   * <p>Otherwise the request takes the new plan. A write then leaves its session if SQL has defined
   * the table meanwhile, and gets a new sequence number if its partition has changed.
   */
  private void restart(RoutingTable routes, Refusal reason) {
    Outcome<RequestPlan> newPlan = RequestPlan.of(request, routes, dispatcher);
    if (newPlan instanceof Outcome.Refused<RequestPlan> unroutable) {
      giveUp(unroutable.refusal());
    } else if (newPlan instanceof Outcome.Done<RequestPlan> done) {
      boolean isSamePartition = plan.hasSamePartition(done.value());
      if (isUnknown() && !isSamePartition) {
        perform(
            plan.isHomeGone(routes.directory())
                ? new RetryStep.Fail(retryState().finalRefusal(reason))
                : retryState().restart(plan.candidates()));
        return;
      }
      if (!plan.hasSameHome(done.value())) {
        retryState().onHomeChanged();
      }
      plan = done.value();
      RetryStep next = retryState().restart(plan.candidates());
      AssignedSequence assigned = assignedSequence;
      if (assigned != null && !usesSession()) {
        leaveSession(assigned, reason);
      } else if (assigned != null && !isSamePartition) {
        renewSequence(assigned);
      } else {
        perform(next);
      }
    } else {
      throw new AssertionError(newPlan);
    }
  }

  /**
   * Acquires a sequence for the row's new partition, because sequences are per partition. No write
   * took effect under the old one.
   */
  private void renewSequence(AssignedSequence expired) {
    WriteSessionManager sessions = dispatcher.sessions().orElseThrow();
    assignedSequence = null;
    sessions.release(expired);
    endpoint = plan.candidates().get(0);
    sessions.acquire(this);
  }

  /**
   * Continues a write without its session, because SQL has defined the table since the first
   * attempt. If an earlier attempt may have taken effect, the write can't be repeated, and fails.
   */
  private void leaveSession(AssignedSequence assigned, Refusal reason) {
    if (isUnknown()) {
      giveUp(reason);
    } else {
      dispatcher.sessions().orElseThrow().release(assigned);
      endpoint = plan.candidates().get(0);
      onAcquired(null);
    }
  }

  private void renewSession(RetryStep.RenewSession renew) {
    WriteSessionManager sessions = dispatcher.sessions().orElseThrow();
    AssignedSequence expired = assignedSequence;
    if (expired != null) {
      assignedSequence = null;
      sessions.expire(expired);
      sessions.release(expired);
    }
    endpoint = renew.server();
    sessions.acquire(this);
  }

  /**
   * Ends the request with this refusal, unless an earlier attempt may have taken effect: the caller
   * then learns that the outcome is unknown.
   */
  private void giveUp(Refusal refusal) {
    completeWith(retryState == null ? refusal : retryState.finalRefusal(refusal));
  }

  /** Ends the request with exactly this refusal. */
  private void completeWith(Refusal refusal) {
    if (markEnded()) {
      result.completeExceptionally(refusal.asExceptionOf(id.text()));
    }
  }

  /**
   * Ends the request after a defect. If a write may have taken effect, that is reported instead.
   */
  private void fail(RuntimeException exception) {
    if (isUnknown()) {
      giveUp(lastRefusal);
    } else if (markEnded()) {
      result.completeExceptionally(exception);
    }
  }

  /** Whether an earlier attempt of a write may have taken effect. */
  private boolean isUnknown() {
    RetryState current = retryState;
    return current != null && current.isUnknown();
  }

  private synchronized boolean isEnded() {
    return ended;
  }

  /**
   * Marks the request as ended and releases its resources; returns true only once. Must run before
   * the caller is notified, because the caller may send its next request at once. After this the
   * write is never sent again.
   */
  private boolean markEnded() {
    synchronized (this) {
      if (ended) {
        return false;
      }
      ended = true;
    }
    AssignedSequence assigned = assignedSequence;
    if (assigned != null) {
      dispatcher.sessions().ifPresent(sessions -> sessions.release(assigned));
    }
    dispatcher.release();
    return true;
  }
}
