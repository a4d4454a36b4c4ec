package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.model.refusal.Refusal;

/** How a transaction has ended. */
public enum Ending {
  COMMITTED,
  ROLLED_BACK,
  CONFLICT,
  DEADLOCK,
  EXPIRED,
  /** Its commit was refused for another reason, without effect. */
  REFUSED,
  UNKNOWN;

  static Ending of(Refusal refusal) {
    return switch (refusal.code()) {
      case TRANSACTION_CONFLICT -> CONFLICT;
      case DEADLOCK -> DEADLOCK;
      case OUTCOME_UNKNOWN -> UNKNOWN;
      case TOO_FEW_REGIONS, COMMITTED_NOT_APPLIED -> COMMITTED;
      default -> REFUSED;
    };
  }
}
