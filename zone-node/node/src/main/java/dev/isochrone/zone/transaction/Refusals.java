package dev.isochrone.zone.transaction;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import java.time.Duration;

/** The refusals that several parts of a transaction give. */
final class Refusals {
  static final Refusal CHANGED =
      conflict("another writer has changed rows that the transaction read");
  static final Refusal TABLE_GONE =
      conflict("a table of the transaction was dropped, or replaced by a load");
  static final Refusal RANGE_MOVED = conflict("rows that the transaction scanned have moved");
  static final Refusal ENDED =
      Refusal.of(RefusalCode.TRANSACTION_ENDED, "the transaction has ended");

  static final Refusal OTHER_DIRECTORY =
      Refusal.later(
          RefusalCode.NOT_READY,
          "two servers don't agree yet on a table, a home or a partition",
          Duration.ofMillis(20));

  private Refusals() {}

  static Refusal conflict(String cause) {
    return Refusal.of(RefusalCode.TRANSACTION_CONFLICT, cause);
  }

  static Refusal tooLarge(String limit) {
    return Refusal.of(
        RefusalCode.TOO_LARGE, "a transaction may have at most " + limit + "; divide the work");
  }

  /** Whether a call had no effect, and may succeed when it is routed and sent again. */
  static boolean isTransient(Refusal refusal) {
    return refusal.kind() == RefusalKind.LATER || refusal.kind() == RefusalKind.ELSEWHERE;
  }

  /** Whether only a node in the rows' residency domain can serve the caller. */
  static boolean isForOtherDomain(Refusal refusal) {
    return refusal.code() == RefusalCode.NOT_HOME && refusal.endpoint().isPresent();
  }

  /** As {@link #isTransient}, for a call that may take effect twice. */
  static boolean isTransientOrUnknown(Refusal refusal) {
    return isTransient(refusal) || refusal.kind() == RefusalKind.UNKNOWN;
  }
}
