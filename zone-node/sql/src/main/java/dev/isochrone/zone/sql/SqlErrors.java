package dev.isochrone.zone.sql;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.util.Optional;

/** Turns refusals into the errors of SQL, and back. */
public final class SqlErrors {
  private SqlErrors() {}

  /** The detail of the error has the refusal's code, and the hint its next step. */
  public static SqlException of(Refusal refusal) {
    return state(refusal.code())
        .error("%s", refusal.message())
        .withDetail("Isochrone's code is " + refusal.code() + ".")
        .withHint(
            refusal.code() == RefusalCode.NOT_HOME
                ? "Connect to a node of the region that the message names."
                : refusal.code().nextStep())
        .causedBy(refusal);
  }

  public static <T> T valueOf(Outcome<T> outcome) {
    if (outcome instanceof Outcome.Refused<T> refused) {
      throw of(refused.refusal());
    }
    return ((Outcome.Done<T>) outcome).value();
  }

  public static void throwIfRefused(Optional<Refusal> refusal) {
    if (refusal.isPresent()) {
      throw of(refusal.get());
    }
  }

  /** Clients repeat after 40001, so a request that may have taken effect never gets 40001. */
  static SqlState state(RefusalCode code) {
    return switch (code) {
      case DEADLOCK -> SqlState.DEADLOCK_DETECTED;
      case OVERLOADED, DISK_FULL -> SqlState.INSUFFICIENT_RESOURCES;
      case LOCKED -> SqlState.LOCK_NOT_AVAILABLE;
      case HOME_UNREACHABLE,
          REGIONS_UNREACHABLE,
          NOT_TRUSTED,
          CHANGES_LOST,
          DIRECTORY_REVERTED,
          STALE,
          NOT_CAUGHT_UP,
          REGION_REMOVED,
          WRONG_CLUSTER ->
          SqlState.SYSTEM_ERROR;
      case CORRUPT -> SqlState.DATA_CORRUPTED;
      case NOT_PERMITTED, NOT_RESIDENT, NOT_HOME -> SqlState.INSUFFICIENT_PRIVILEGE;
      case NOT_AUTHENTICATED -> SqlState.INVALID_AUTHORIZATION_SPECIFICATION;
      case NO_HOME, INVALID_KEY, SUBJECT_ERASED, CONSTRAINT_VIOLATED -> SqlState.CHECK_VIOLATION;
      case INVALID_DOCUMENT -> SqlState.DATATYPE_MISMATCH;
      case TOO_LARGE -> SqlState.PROGRAM_LIMIT_EXCEEDED;
      case NO_SUCH_TABLE -> SqlState.UNDEFINED_TABLE;
      case NOT_SUPPORTED, NO_SINGLE_HOME, NEWER_FORMAT -> SqlState.FEATURE_NOT_SUPPORTED;
      case UNREAD -> SqlState.CARDINALITY_VIOLATION;
      case REGION_BUSY, HISTORY_GONE, TRANSACTION_ENDED ->
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE;
      default ->
          switch (code.kind()) {
            case UNKNOWN -> SqlState.STATEMENT_COMPLETION_UNKNOWN;
            case NEVER -> SqlState.INVALID_PARAMETER_VALUE;
            case ELSEWHERE, LATER, READ_AGAIN -> SqlState.SERIALIZATION_FAILURE;
          };
    };
  }

  /** The refusal for a caller of gRPC. It quotes no values, because refusals reach logs. */
  public static Refusal toRefusal(SqlException error) {
    if (error.refusal().isPresent()) {
      return error.refusal().get();
    }
    String code = error.state().code();
    if (code.startsWith("40")) {
      return Refusal.of(RefusalCode.TRANSACTION_CONFLICT, String.valueOf(error.getMessage()));
    }
    RefusalCode kind =
        switch (code.substring(0, 2)) {
          case "23", "P0" -> RefusalCode.CONSTRAINT_VIOLATED;
          case "22" -> RefusalCode.INVALID_DOCUMENT;
          case "54" -> RefusalCode.TOO_LARGE;
          case "0A" -> RefusalCode.NOT_SUPPORTED;
          case "57" -> RefusalCode.DEADLINE_PASSED;
          default -> RefusalCode.INVALID_REQUEST;
        };
    String message =
        kind == RefusalCode.INVALID_DOCUMENT
            ? "a value does not fit its column or a check"
            : error.getMessage();
    return Refusal.of(kind, message + " (SQLSTATE " + code + ")");
  }
}
