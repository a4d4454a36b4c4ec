package dev.isochrone.zone.partition;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import java.time.Duration;

/**
 * The refusals of requests that concern a departing region: one that is being removed from the
 * cluster, or was declared lost.
 */
public final class DepartureRefusals {

  /** For writes and strong reads of its rows. */
  public static final Refusal HOME_MOVING =
      Refusal.later(
          RefusalCode.HOME_MOVING,
          "the row's home region leaves the cluster, and the row gets a new home",
          Duration.ofMillis(100));

  /** For its links, once it is <i>sealed</i>: the other regions take nothing more from it. */
  public static final Refusal SEALED =
      Refusal.of(
          RefusalCode.REGION_REMOVED,
          "the sender's region was removed from the cluster; stop its servers");

  /** For calls that reach its nodes after its removal. The caller's next directory has the heir. */
  public static final Refusal REMOVED =
      Refusal.later(
          RefusalCode.NOT_READY,
          "this node's region was removed from the cluster",
          Duration.ofMillis(100));

  /** For the departure of one of its partitions that still takes part in a transaction. */
  public static final Refusal HAS_TRANSACTIONS =
      Refusal.later(
          RefusalCode.NOT_READY,
          "it waits for a transaction; see 'isochrone transactions'",
          Duration.ofMillis(100));

  private DepartureRefusals() {}
}
