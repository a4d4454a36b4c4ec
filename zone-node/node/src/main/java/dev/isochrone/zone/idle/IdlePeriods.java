package dev.isochrone.zone.idle;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.row.OriginPartition;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The periods without writes that this node has heard of: the last two of each partition in the
 * cluster. Thread-safe; never blocks.
 */
public final class IdlePeriods {
  /**
   * Notices only bridge the time between two closed timestamps. A replica that has received none
   * for this long states their age, as the lag figures do, because its link or log has stopped.
   */
  static final Duration BRIDGE_MAX = Duration.ofSeconds(2);

  private final Map<OriginPartition, Recent> byPartition = new ConcurrentHashMap<>();

  private record Period(HlcTimestamp since, HlcTimestamp until) {
    HlcTimestamp extend(HlcTimestamp closed) {
      boolean hasLastChange = !since.isAfter(closed);
      boolean isNear = until.millis() - closed.millis() <= BRIDGE_MAX.toMillis();
      return hasLastChange && isNear ? closed.max(until) : closed;
    }
  }

  /** The former period serves replicas that the write between the two has not reached yet. */
  private record Recent(Period former, Period latest) {
    Recent with(Period next) {
      if (!next.until().isAfter(latest.until())) {
        return this;
      }
      return new Recent(next.since().equals(latest.since()) ? former : latest, next);
    }
  }

  /**
   * Records a notice. Notices may arrive twice, in any order, or never.
   *
   * @param now this node's time. No period ends later, even if the sender's clock is ahead
   */
  public void add(IdleNotice notice, HlcTimestamp now) {
    HlcTimestamp until = notice.until().isAfter(now) ? now : notice.until();
    notice
        .since()
        .forEach((partition, since) -> {
          Period period = new Period(since, until);
          byPartition.merge(
              new OriginPartition(notice.origin(), partition),
              new Recent(period, period),
              (known, first) -> known.with(period));
        });
  }

  /**
   * The time before which a replica has all acknowledged writes of a partition.
   *
   * @param closed the partition's closed timestamp that the replica has applied
   */
  public HlcTimestamp extend(OriginPartition partition, HlcTimestamp closed) {
    Recent recent = byPartition.get(partition);
    return recent == null
        ? closed
        : recent.latest().extend(closed).max(recent.former().extend(closed));
  }
}
