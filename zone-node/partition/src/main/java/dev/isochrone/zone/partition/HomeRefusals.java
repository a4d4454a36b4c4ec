package dev.isochrone.zone.partition;

import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import java.time.Duration;

/**
 * The answers to requests that meet a move of homes.
 *
 * <p>When rows move, the former home logs a freeze, and the new home serves the rows only once that
 * freeze has arrived, and with it all earlier writes. A node can learn of a move from its
 * directory, from its log, or from the links of other regions, in any order. Most of these refusals
 * ask the caller to retry until those sources agree.
 */
public final class HomeRefusals {
  /** A directory reaches all nodes within moments. */
  private static final Duration DIRECTORY_DELAY = Duration.ofMillis(20);

  /** For requests that a node routed by a directory that is older than its log. */
  public static final Refusal ROUTED_BEFORE_FREEZE =
      Refusal.later(
          RefusalCode.HOME_MOVING,
          "homes have moved, and this node does not know yet where to",
          DIRECTORY_DELAY);

  /** For requests at a node that has heard of its region's failover from links alone. */
  public static final Refusal FAILED_OVER =
      Refusal.later(
          RefusalCode.HOME_MOVING,
          "this region may have been failed over, and this node does not know yet where to; start the region's controllers, or use an endpoint in another region",
          DIRECTORY_DELAY);

  /** For requests to moved rows at a node that has heard of a restore from links alone. */
  public static final Refusal DIRECTORY_RESTORED =
      Refusal.later(
          RefusalCode.HOME_MOVING,
          "the directory was restored, and this node does not know yet whether the row's move was kept; start the region's controllers, and see 'isochrone status'",
          DIRECTORY_DELAY);

  /** For requests that need a freeze which the leader is about to log. */
  public static final Refusal NOT_FROZEN =
      Refusal.later(
          RefusalCode.HOME_MOVING,
          "the row's home moves, and its partition has not logged that yet",
          DIRECTORY_DELAY);

  /**
   * For requests to inherited rows of transactional tables while the heirs have not finished
   * undoing the failed region's writes after the cut.
   */
  public static final Refusal REVERTING =
      Refusal.later(
          RefusalCode.HOME_MOVING,
          "the row's region was failed over, and its heirs still revert its last transactions; see 'isochrone status'",
          Duration.ofMillis(100));

  /**
   * For a write that is repeated at the row's former home, whose log has no result of an earlier
   * attempt.
   */
  public static final Refusal NEVER_WRITTEN =
      Refusal.of(
          RefusalCode.HOME_MOVED,
          "the row has another home now, and no attempt of this write took effect here; refresh the directory");

  /**
   * For a write at the row's new home in a client session that is older than the move. The former
   * home may have applied an earlier attempt, and only it would recognize the repetition.
   */
  public static final Refusal SESSION_BEFORE_MOVE =
      Refusal.of(
          RefusalCode.SESSION_EXPIRED,
          "the row has moved, and its new home can't tell what this session wrote before; open a new one");

  private HomeRefusals() {}

  /** For requests at a new home that still lacks writes of a former one. */
  public static Refusal waitingFor(Region formerHome, Duration retryAfter) {
    return Refusal.later(
        RefusalCode.HOME_MOVING,
        "the row moves here, and the last writes of "
            + formerHome
            + " have not arrived; if that region is down, see 'isochrone region failover'",
        retryAfter);
  }

  /** For requests at a new region that has inherited rows before it had their first copy. */
  public static Refusal waitingForFirstCopy(Region formerHome) {
    return Refusal.later(
        RefusalCode.NOT_READY,
        "this region is new, and still lacks rows of "
            + formerHome
            + "; start that region, or see 'isochrone region forget' if it is lost",
        Duration.ofMillis(200));
  }
}
