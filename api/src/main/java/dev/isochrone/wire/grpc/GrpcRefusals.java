package dev.isochrone.wire.grpc;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.wire.RefusalWire;
import dev.isochrone.wire.tls.TlsFailureMessage;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Converts refusals to gRPC statuses and back. The complete refusal is sent in the trailers, where
 * Isochrone's own clients read it. The status is for other tools; a short refusal is also included
 * in its details.
 */
public final class GrpcRefusals {
  /** The trailer with the serialized {@code isochrone.v1.Refusal}. */
  public static final Metadata.Key<byte[]> DETAILS =
      Metadata.Key.of("isochrone-refusal-bin", Metadata.BINARY_BYTE_MARSHALLER);

  /**
   * The trailer in which tools expect a {@code google.rpc.Status}, whose details they decode by
   * reflection.
   */
  private static final Metadata.Key<byte[]> STATUS_DETAILS =
      Metadata.Key.of("grpc-status-details-bin", Metadata.BINARY_BYTE_MARSHALLER);

  /** Larger details are not repeated for tools, because the size of trailers is limited. */
  private static final int STATUS_DETAILS_BYTES_MAX = 1_024;

  /** A larger current row is omitted, because the size of trailers is limited. */
  private static final int CURRENT_ROW_BYTES_MAX = 4_096;

  private GrpcRefusals() {}

  /** Whether the request was handed to the transport. */
  public enum SendState {
    /** The request was never handed to a transport, so it has no effect. */
    NOT_SENT,
    /** The request may have reached a server. */
    SENT
  }

  /**
   * Returns the status that ends a refused call.
   *
   * @param requestId from the request's header; empty if it has none
   */
  public static StatusRuntimeException toStatus(Refusal refusal, String requestId) {
    dev.isochrone.api.v1.Refusal details =
        withoutLargeRow(RefusalWire.withCurrentFields(refusal, requestId));
    Metadata trailers = new Metadata();
    trailers.put(DETAILS, details.toByteArray());
    Status status = status(refusal.code()).withDescription(details.getMessage());
    if (details.getSerializedSize() <= STATUS_DETAILS_BYTES_MAX) {
      trailers.put(STATUS_DETAILS, toStatusDetails(status, details).toByteArray());
    }
    return new RefusedCall(status, trailers);
  }

  private static com.google.rpc.Status toStatusDetails(
      Status status, dev.isochrone.api.v1.Refusal details) {
    return com.google.rpc.Status.newBuilder()
        .setCode(status.getCode().value())
        .setMessage(details.getMessage())
        .addDetails(Any.pack(details))
        .build();
  }

  private static dev.isochrone.api.v1.Refusal withoutLargeRow(
      dev.isochrone.api.v1.Refusal details) {
    int packed = details.getCurrentRow().size();
    if (packed > CURRENT_ROW_BYTES_MAX) {
      return details.toBuilder()
          .clearShowsCurrent()
          .clearCurrentVersion()
          .clearCurrentRow()
          .clearCurrentFields()
          .build();
    }
    return packed + details.getCurrentFields().getSerializedSize() > CURRENT_ROW_BYTES_MAX
        ? details.toBuilder().clearCurrentFields().build()
        : details;
  }

  /**
   * Returns why a read failed. If the server sent no refusal, the result is {@code NOT_TRUSTED} if
   * TLS failed, otherwise {@code HOME_UNREACHABLE}: a read has no effect, so it can always be
   * retried at another server.
   */
  public static Refusal ofRead(StatusRuntimeException failure) {
    return details(failure)
        .orElseGet(() ->
            isUnimplemented(failure)
                ? notSupported()
                : unreachable(
                    failure, "the server did not answer (" + failure.getStatus().getCode() + ")"));
  }

  /**
   * Returns why a write failed. If the server sent no refusal, the result is {@code
   * OUTCOME_UNKNOWN}, except in two cases in which gRPC guarantees that no server executed the
   * call: it was never sent, or the server does not have the method ({@code UNIMPLEMENTED}).
   */
  public static Refusal ofWrite(StatusRuntimeException failure, SendState sendState) {
    Optional<Refusal> details = details(failure);
    if (details.isPresent()) {
      return details.get();
    } else if (sendState == SendState.NOT_SENT) {
      return unreachable(failure, "the server could not be reached; the write was not sent");
    } else if (isUnimplemented(failure)) {
      return notSupported();
    }
    return Refusal.of(
        RefusalCode.OUTCOME_UNKNOWN,
        "the server did not answer the write (" + failure.getStatus().getCode() + ")");
  }

  private static Refusal unreachable(StatusRuntimeException failure, String message) {
    return TlsFailureMessage.ofServer(failure)
        .map(explanation -> Refusal.of(RefusalCode.NOT_TRUSTED, explanation))
        .orElseGet(() -> Refusal.later(RefusalCode.HOME_UNREACHABLE, message, Duration.ZERO));
  }

  private static Status status(RefusalCode code) {
    return switch (code) {
      case NOT_AUTHENTICATED -> Status.UNAUTHENTICATED;
      case NOT_PERMITTED -> Status.PERMISSION_DENIED;
      default -> status(code.kind());
    };
  }

  static Status status(RefusalKind kind) {
    return switch (kind) {
      case ELSEWHERE -> Status.FAILED_PRECONDITION;
      case LATER -> Status.UNAVAILABLE;
      case READ_AGAIN -> Status.ABORTED;
      case NEVER -> Status.INVALID_ARGUMENT;
      case UNKNOWN -> Status.UNKNOWN;
    };
  }

  private static Optional<Refusal> details(StatusRuntimeException failure) {
    return trailer(failure).map(RefusalWire::fromProto);
  }

  private static Optional<dev.isochrone.api.v1.Refusal> trailer(StatusRuntimeException failure) {
    @Nullable Metadata trailers = failure.getTrailers();
    byte @Nullable [] details = trailers == null ? null : trailers.get(DETAILS);
    try {
      return details == null
          ? Optional.empty()
          : Optional.of(dev.isochrone.api.v1.Refusal.parseFrom(details));
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty(); // Without valid details, the status describes the failure.
    }
  }

  /** Returns the request id in the server's refusal; empty if there is none. */
  public static String requestId(StatusRuntimeException failure) {
    return trailer(failure).map(refusal -> refusal.getRequestId()).orElse("");
  }

  /** Whether the server does not have the method, because it runs an earlier release. */
  public static boolean isUnimplemented(StatusRuntimeException failure) {
    return failure.getStatus().getCode() == Status.Code.UNIMPLEMENTED;
  }

  private static Refusal notSupported() {
    return Refusal.of(
        RefusalCode.NOT_SUPPORTED,
        "a server runs an earlier release, which does not support this call; upgrade it");
  }

  /**
   * An expected failure, without the cost of a stack trace: an overloaded server refuses many
   * calls.
   */
  private static final class RefusedCall extends StatusRuntimeException {
    private static final long serialVersionUID = 1L;

    RefusedCall(Status status, Metadata trailers) {
      super(status, trailers);
    }

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized") // Does nothing, so it needs no lock.
    public Throwable fillInStackTrace() {
      return this;
    }
  }
}
