package dev.isochrone.client;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.wire.grpc.GrpcRefusals.SendState;
import dev.isochrone.wire.grpc.UnaryCall;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Sends a request to one server after another until one answers. This is unrelated to the failover
 * of a region. The request must be idempotent, except for {@link #sendOnce}. Used once; not
 * thread-safe.
 *
 * @param <Q> the request's message
 * @param <A> the answer's message
 * @param <V> the parsed answer
 */
final class AnyServerCall<Q, A, V> {
  /**
   * Maximum time for one server while there are others to try. Connecting around the world takes
   * well under a second, but on a busy machine the first connection of a process can take this
   * long.
   */
  static final Duration ATTEMPT_TIMEOUT_MAX = Duration.ofSeconds(2);

  private final Channels channels;
  private final MethodDescriptor<Q, A> method;
  private final Q request;
  private final Function<A, Outcome<V>> parser;
  private final TimeLimit deadline;
  private final CompletableFuture<V> result = new CompletableFuture<>();
  private boolean isRepeatable = true;
  private final Set<RefusalCode> refusals = EnumSet.noneOf(RefusalCode.class);

  AnyServerCall(
      Channels channels,
      MethodDescriptor<Q, A> method,
      Q request,
      Function<A, Outcome<V>> parser,
      TimeLimit deadline) {
    this.channels = channels;
    this.method = method;
    this.request = request;
    this.parser = parser;
    this.deadline = deadline;
  }

  /** Returns the deadline for one server when several are asked in parallel. */
  static TimeLimit attemptDeadline(TimeLimit deadline) {
    return deadline.remaining().compareTo(ATTEMPT_TIMEOUT_MAX) < 0
        ? deadline
        : TimeLimit.in(ATTEMPT_TIMEOUT_MAX, deadline.ticker());
  }

  /**
   * Lengthens the attempt of a request that is repeated until a deadline. The attempt gets at least
   * a third of the time that has passed, so that a longer timeout helps if all servers are slow.
   *
   * @param timeout the whole time of the request, which ends at the deadline
   */
  static TimeLimit lengthen(TimeLimit attempt, Duration timeout, TimeLimit deadline) {
    long remaining = deadline.remainingNanos();
    long wanted = Math.min((timeout.toNanos() - remaining) / 3, remaining);
    return wanted > attempt.remainingNanos()
        ? TimeLimit.in(Duration.ofNanos(wanted), deadline.ticker())
        : attempt;
  }

  /** Returns the first answer, or fails with the refusal of the last server if none answers. */
  CompletableFuture<V> send(List<Address> servers) {
    send(servers, 0, AttemptRefusals.NOT_ASKED);
    return result;
  }

  /**
   * Like {@link #send(List)}, but tries the next server only if the request had no effect at the
   * last one. Otherwise it fails with {@code OUTCOME_UNKNOWN}.
   */
  CompletableFuture<V> sendOnce(List<Address> servers) {
    isRepeatable = false;
    return send(servers);
  }

  /**
   * Whether a server was not ready, or named another one, so that a later call may succeed. Call it
   * after the result.
   */
  boolean wasAnyBehind() {
    return refusals.contains(RefusalCode.NOT_READY) || refusals.contains(RefusalCode.NOT_LEADER);
  }

  /**
   * Whether an election explains the refusal that has ended this call, and the request may be sent
   * again. That is so if a server found no leader, or a former one. It is also so if the request is
   * idempotent, and a leader has lost its role before it knew the outcome.
   */
  boolean mayRepeatAfterElection(Refusal last) {
    return switch (last.kind()) {
      case LATER, ELSEWHERE ->
          refusals.contains(RefusalCode.NO_LEADER)
              || refusals.contains(RefusalCode.NOT_LEADER)
              || refusals.contains(RefusalCode.NOT_CONFIRMED);
      case UNKNOWN -> isRepeatable && refusals.contains(RefusalCode.OUTCOME_UNKNOWN);
      case READ_AGAIN, NEVER -> false;
    };
  }

  /**
   * Sends the request to the server at {@code next}, or fails if no server or no time is left. A
   * call gets {@code ATTEMPT_TIMEOUT_MAX}, so that a silent server leaves time for the others. It
   * gets all remaining time instead if no other server follows, if less time than that remains, or
   * if the request can't be repeated. A timeout would leave the outcome of such a request unknown.
   */
  private void send(List<Address> servers, int next, Refusal lastRefusal) {
    Duration remaining = deadline.remaining();
    if (next == servers.size() || remaining.isNegative() || remaining.isZero()) {
      result.completeExceptionally(lastRefusal.asException());
      return;
    }
    boolean isLast = next == servers.size() - 1;
    Duration timeout =
        isLast || !isRepeatable || remaining.compareTo(ATTEMPT_TIMEOUT_MAX) < 0
            ? remaining
            : ATTEMPT_TIMEOUT_MAX;
    try {
      UnaryCall<Q, A> call =
          UnaryCall.send(
              channels.to(servers.get(next)), method, request, timeout, reply(servers, next));
      // A request that can't be repeated keeps its whole timeout once it is sent. Until then, it
      // may still be given up in favour of the next server.
      if (!isRepeatable && !isLast) {
        var unused =
            channels
                .eventLoop()
                .schedule(
                    call::cancelUnlessSent, ATTEMPT_TIMEOUT_MAX.toMillis(), TimeUnit.MILLISECONDS);
      }
    } catch (RuntimeException e) {
      // The channels were closed; the caller must still get a result.
      result.completeExceptionally(e);
    }
  }

  private UnaryCall.Reply<A> reply(List<Address> servers, int index) {
    return new UnaryCall.Reply<>() {
      @Override
      public void onAnswer(A answer) {
        Outcome<V> outcome = parser.apply(answer);
        if (outcome instanceof Outcome.Refused<V> refused) {
          result.completeExceptionally(refused.refusal().asException());
        } else {
          outcome.map(result::complete);
        }
      }

      @Override
      public void onFailure(StatusRuntimeException failure, SendState sendState) {
        // LATER and ELSEWHERE mean that the request had no effect, or may be repeated. If a server
        // does not answer a request that was sent, `ofRead` gives such a refusal, but `ofWrite`
        // gives OUTCOME_UNKNOWN, which ends the call.
        Refusal refusal =
            isRepeatable ? GrpcRefusals.ofRead(failure) : GrpcRefusals.ofWrite(failure, sendState);
        refusals.add(refusal.code());
        if (refusal.kind() == RefusalKind.LATER || refusal.kind() == RefusalKind.ELSEWHERE) {
          send(servers, index + 1, withServer(servers.get(index), refusal));
        } else if (GrpcRefusals.isUnimplemented(failure)) {
          send(servers, index + 1, refusal); // Another server may have been upgraded.
        } else {
          result.completeExceptionally(refusal.asExceptionOf(GrpcRefusals.requestId(failure)));
        }
      }
    };
  }

  private static Refusal withServer(Address server, Refusal refusal) {
    return Refusal.later(refusal.code(), server + ": " + refusal.message(), refusal.retryAfter());
  }
}
