package dev.isochrone.client;

import dev.isochrone.client.RowRequest.Target;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.wire.grpc.GrpcRefusals.SendState;
import io.grpc.StatusRuntimeException;
import java.time.Duration;

/** Describes attempts of a request that got no usable answer. */
final class AttemptRefusals {
  static final Refusal NOT_ASKED =
      Refusal.later(
          RefusalCode.HOME_UNREACHABLE,
          "the deadline expired before a server was asked",
          Duration.ZERO);

  private AttemptRefusals() {}

  /** The refusal for an attempt whose call failed. */
  static Refusal ofFailure(
      RowRequest<?> request, Target target, StatusRuntimeException failure, SendState sendState) {
    if (!request.isWrite()) {
      Refusal refusal = GrpcRefusals.ofRead(failure);
      return target == Target.READ_AT_HOME && refusal.code() == RefusalCode.HOME_UNREACHABLE
          ? Refusal.later(
              refusal.code(),
              refusal.message() + "; a read with consistency eventual does not need the home",
              refusal.retryAfter())
          : refusal;
    }
    // If the write was sent, any refusal in the failure's trailers is left out. So the outcome is
    // unknown, unless the server lacks the method.
    return GrpcRefusals.ofWrite(
        sendState == SendState.SENT ? new StatusRuntimeException(failure.getStatus()) : failure,
        sendState);
  }

  /**
   * The refusal that ends a request whose answer can't be decoded. Another server would give the
   * same answer, and a write has probably taken effect.
   */
  static Refusal ofInvalidAnswer(RowRequest<?> request, Refusal cause) {
    return request.isWrite()
        ? Refusal.of(
            RefusalCode.OUTCOME_UNKNOWN, "can't decode the answer to the write: " + cause.message())
        : cause;
  }

  /**
   * Whether to report this refusal instead of that of a later attempt which expired unsent. A
   * redirect to another region is not worth reporting, because that region may be the cause of the
   * delay.
   */
  static boolean namesCause(Refusal refusal) {
    return !refusal.equals(NOT_ASKED)
        && (!isRedirect(refusal) || refusal.code() == RefusalCode.NOT_LEADER);
  }

  static boolean isRedirect(Refusal refusal) {
    return refusal.kind() == RefusalKind.ELSEWHERE
        && (refusal.region().isPresent() || refusal.endpoint().isPresent());
  }
}
