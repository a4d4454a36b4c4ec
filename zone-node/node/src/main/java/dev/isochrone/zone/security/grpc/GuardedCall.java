package dev.isochrone.zone.security.grpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.access.Caller;
import dev.isochrone.server.access.Demand;
import dev.isochrone.server.audit.AuditEvent;
import dev.isochrone.server.audit.AuditLevel;
import dev.isochrone.server.audit.AuditTrail;
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.zone.grpc.Permission;
import dev.isochrone.zone.grpc.RowDemands;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Guards a gRPC call with one request: its service runs only if the request is permitted. An
 * administrative change also waits until its audit record is on the disk, and its result is
 * recorded before the caller gets it. A <b>rescue</b>, which is a change that helps a node with a
 * failing disk, starts even if its record can't be written.
 *
 * <p>gRPC starts the service of such a call at the half-close that follows the request. So this
 * class holds back the request and the half-close until the checks have passed.
 */
final class GuardedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
  private static final Logger LOG = LoggerFactory.getLogger(GuardedCall.class);

  private static final Refusal NOT_RECORDED =
      Refusal.later(
          RefusalCode.DISK_FULL,
          "this node can't write its audit log, so it starts no change",
          Duration.ofSeconds(1));

  /** How long a result, or the start of a rescue, waits for a disk that may hang. */
  private static final long RECORD_MILLIS_MAX = 500;

  private final Check<Q, A> check;
  private final AuditTrail audit;

  /** The records of a change that has started. */
  private volatile List<AuditEvent> started = List.of();

  /**
   * How to check one call.
   *
   * @param name of the method, for refusals and the audit log
   */
  record Check<Q, A>(
      String name,
      Caller caller,
      Permission.OfRequest<Q, A> permission,
      boolean isRescue,
      Supplier<Directory> directory) {
    RowDemands rows() {
      return new RowDemands(directory.get(), caller.clock());
    }
  }

  GuardedCall(ServerCall<Q, A> call, Check<Q, A> check, AuditTrail audit) {
    super(call);
    this.check = check;
    this.audit = audit;
  }

  static void refuse(ServerCall<?, ?> call, Refusal refusal) {
    StatusRuntimeException status = GrpcRefusals.toStatus(refusal, /* requestId= */ "");
    call.close(status.getStatus(), Objects.requireNonNull(status.getTrailers()));
  }

  ServerCall.Listener<Q> start(Context context, Metadata headers, ServerCallHandler<Q, A> next) {
    return new RequestListener(Contexts.interceptCall(context, this, headers, next));
  }

  /** Sends an answer, after the permission's filter has removed what the caller may not see. */
  @Override
  public void sendMessage(A answer) {
    super.sendMessage(check.permission().filter().apply(answer, check.caller(), check.rows()));
  }

  /**
   * Ends the call. If a change has started, its result is recorded first. The change has already
   * happened or failed, so the call ends even if that record is slow or can't be written.
   */
  @Override
  public void close(Status status, Metadata trailers) {
    List<AuditEvent> change = started;
    if (change.isEmpty()) {
      super.close(status, trailers);
      return;
    }
    String result =
        status.isOk()
            ? AuditEvent.DONE
            : GrpcRefusals.ofWrite(status.asRuntimeException(trailers), GrpcRefusals.SendState.SENT)
                .code()
                .name();
    var _ = recordIfPossible(change, result).thenRun(() -> super.close(status, trailers));
  }

  private CompletableFuture<Boolean> record(List<AuditEvent> events, String result) {
    return events.stream()
        .map(event -> audit.appendDurably(event.withResult(result)))
        .reduce(
            CompletableFuture.completedFuture(true),
            (all, next) -> all.thenCombine(next, Boolean::logicalAnd));
  }

  private CompletableFuture<Boolean> recordIfPossible(List<AuditEvent> events, String result) {
    return record(events, result)
        .completeOnTimeout(false, RECORD_MILLIS_MAX, TimeUnit.MILLISECONDS);
  }

  /** Synchronized, because another thread delivers the half-close of a change. */
  private final class RequestListener extends ServerCall.Listener<Q> {
    private final ServerCall.Listener<Q> service;

    @GuardedBy("this") private @Nullable Q request;

    @GuardedBy("this") private boolean isEnded;

    RequestListener(ServerCall.Listener<Q> service) {
      this.service = service;
    }

    @Override
    public synchronized void onMessage(Q message) {
      if (request == null) {
        request = message;
      } else {
        end(Refusal.of(RefusalCode.INVALID_REQUEST, "this method takes one request"));
      }
    }

    @Override
    public synchronized void onHalfClose() {
      Q received = request;
      if (isEnded || received == null) {
        end(Refusal.of(RefusalCode.INVALID_REQUEST, "the request is missing"));
        return;
      }
      List<Demand> demands = check.permission().demands().apply(check.rows(), received);
      for (Demand demand : demands) {
        Optional<Refusal> refusal = check.caller().admit(check.name(), demand);
        if (refusal.isPresent()) {
          end(refusal.get());
          return;
        }
      }
      // All demands of a request have the same audit level.
      if (demands.get(0).level() == AuditLevel.ADMIN) {
        List<AuditEvent> events =
            demands.stream()
                .map(demand -> check.caller().event(check.name(), demand, AuditEvent.STARTED))
                .toList();
        CompletableFuture<Boolean> mayStart =
            check.isRescue()
                ? recordIfPossible(events, AuditEvent.STARTED).thenApply(isRecorded -> true)
                : record(events, AuditEvent.STARTED);
        var _ = mayStart.thenAccept(may -> startChange(events, may, received));
      } else {
        serve(received);
      }
    }

    /**
     * Continues a change once the attempt to record its start has ended. If the caller has left
     * meanwhile, the change never runs, and a second record says so.
     */
    private synchronized void startChange(List<AuditEvent> events, boolean mayStart, Q received) {
      if (!mayStart) {
        end(NOT_RECORDED);
      } else if (isEnded) {
        var _ = record(events, RefusalCode.DEADLINE_PASSED.name());
      } else {
        started = events;
        try {
          serve(received);
        } catch (RuntimeException e) {
          LOG.error("{} failed", check.name(), e); // On gRPC's threads, gRPC does this.
          close(Status.INTERNAL.withDescription("internal error"), new Metadata());
        }
      }
    }

    private void serve(Q received) {
      service.onMessage(received);
      service.onHalfClose();
    }

    @GuardedBy("this") private void end(Refusal refusal) {
      if (!isEnded) {
        isEnded = true;
        refuse(GuardedCall.this, refusal);
      }
    }

    @Override
    public synchronized void onReady() {
      service.onReady();
    }

    @Override
    public synchronized void onCancel() {
      isEnded = true;
      service.onCancel();
    }

    @Override
    public synchronized void onComplete() {
      isEnded = true;
      service.onComplete();
    }
  }
}
