package dev.isochrone.zone.transaction.protocol;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.zone.partition.HomeRefusals;
import dev.isochrone.zone.routing.AwayRefusals;
import java.time.Duration;

/**
 * The refusals that several parts of a transaction give, and tests that classify refusals. Several
 * tests compare messages, so the wording of these messages is part of the protocol between nodes.
 */
public final class Refusals {
  public static final Refusal CHANGED =
      conflict("another writer has changed rows that the transaction read");
  public static final Refusal CHECKED =
      conflict("another transaction may have referred to a row that this one removes");
  public static final Refusal TABLE_GONE =
      conflict("a table of the transaction was dropped, or replaced by a load");
  public static final Refusal RANGE_MOVED =
      conflict("rows that the transaction scanned have moved");
  public static final Refusal REVERTED =
      conflict("a failover may have lost rows that the transaction read");
  public static final Refusal SKIPPED =
      conflict(
          "another session may have locked a table of the transaction while this node was cut off");
  public static final Refusal SNAPSHOT_TOO_OLD =
      conflict(
          "the snapshot is too old: the history of a table does not reach back to it, or its rows were moved or loaded since");
  public static final Refusal TOO_MUCH =
      Refusal.of(RefusalCode.TOO_LARGE, "the rows have more than 2 MiB; get fewer at once");
  public static final Refusal ENDED =
      Refusal.of(RefusalCode.TRANSACTION_ENDED, "the transaction has ended");

  public static final Refusal OTHER_DIRECTORY =
      Refusal.later(
          RefusalCode.NOT_READY,
          "two servers don't agree yet on a table, a home or a partition",
          Duration.ofMillis(20));

  private Refusals() {}

  public static Refusal conflict(String cause) {
    return Refusal.of(RefusalCode.TRANSACTION_CONFLICT, cause);
  }

  /**
   * The conflict for a transaction that has waited in vain for a leader or standby. It names a
   * delay before a retry, and a real conflict, which a new snapshot would avoid, names none. {@code
   * isOutage} tells the two apart by that.
   */
  public static Refusal gaveUp(String cause) {
    return Refusal.later(RefusalCode.TRANSACTION_CONFLICT, cause, Duration.ofMillis(20));
  }

  /** Turns a refusal into one that ends the transaction, and lets its caller begin again. */
  public static Refusal asConflict(Refusal cause) {
    return asConflict("", cause);
  }

  /**
   * Like the other {@code asConflict}, with some words before the message. If the cause is
   * transient or has an unknown outcome, the transaction has waited in vain, and the result is
   * {@code gaveUp}. {@code LOCKED} is the exception: it becomes a real conflict, as all other
   * causes do.
   */
  public static Refusal asConflict(String prefix, Refusal cause) {
    return isTransientOrUnknown(cause) && cause.code() != RefusalCode.LOCKED
        ? gaveUp(prefix + cause.message())
        : conflict(prefix + cause.message());
  }

  public static Refusal tooLarge(String limit) {
    return Refusal.of(
        RefusalCode.TOO_LARGE, "a transaction may have at most " + limit + "; divide the work");
  }

  /** Whether a refusal, which may have come from another node, is one of these constants. */
  public static boolean is(Refusal constant, Refusal refusal) {
    return refusal.message().equals(constant.message());
  }

  /** Whether a call had no effect, and may succeed when it is routed and sent again. */
  public static boolean isTransient(Refusal refusal) {
    return refusal.kind() == RefusalKind.LATER || refusal.kind() == RefusalKind.ELSEWHERE;
  }

  /** Whether a call or transaction had no effect, and only needs more time. */
  public static boolean isOutage(Refusal refusal) {
    return isTransient(refusal)
        || (refusal.kind() == RefusalKind.READ_AGAIN && !refusal.retryAfter().isZero());
  }

  /**
   * As {@link #isTransient}, unless its region is away: for calls that a statement can do without.
   */
  public static boolean isTransientUnlessAway(Refusal refusal) {
    return isTransient(refusal) && !AwayRefusals.isAway(refusal);
  }

  /** Whether a load or staged commit has closed a table to the call, which had no effect. */
  public static boolean isClosed(Refusal refusal) {
    return refusal.code() == RefusalCode.LOCKED
        && refusal.message().endsWith("; try again when it has ended");
  }

  /** Whether a call failed because its servers had different versions of the directory. */
  public static boolean isOfOtherVersion(Refusal refusal) {
    return refusal.message().endsWith(OTHER_DIRECTORY.message())
        || refusal.message().endsWith(HomeRefusals.ROUTED_BEFORE_FREEZE.message());
  }

  /**
   * Whether only a node in the rows' residency domain can serve the caller. Such a refusal is
   * {@code NOT_HOME} with the endpoint of a node to ask instead. It also passes {@code
   * isTransient}, but repeating the call from this node can't help, so a loop that repeats
   * transient refusals must test for it.
   */
  public static boolean isForOtherDomain(Refusal refusal) {
    return refusal.code() == RefusalCode.NOT_HOME && refusal.endpoint().isPresent();
  }

  /**
   * As {@link #isTransient}, but also for an unknown outcome. It suits calls that can safely take
   * effect twice.
   */
  public static boolean isTransientOrUnknown(Refusal refusal) {
    return isTransient(refusal) || refusal.kind() == RefusalKind.UNKNOWN;
  }
}
