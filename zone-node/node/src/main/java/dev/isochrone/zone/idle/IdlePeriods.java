package dev.isochrone.zone.idle;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.row.OriginPartition;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The periods without writes that this node knows from {@link IdleNotice}s: the last two of each
 * partition in the cluster. They let a read state a lower staleness than its replica's closed
 * timestamp alone would. For example, a partition was idle from 10:00:00.0 until 10:00:01.4, and a
 * replica has its writes up to 10:00:00.9. That replica then has all writes that were acknowledged
 * before 10:00:01.4.
 *
 * <p>Thread-safe; never blocks.
 */
public final class IdlePeriods {
  /**
   * How far a notice may extend a closed timestamp. Notices only bridge the time between two closed
   * timestamps. If a replica has received none for this long, its link or log has stopped, and its
   * reads must show that, as the lag figures do.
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

  /**
   * A partition's last two idle periods. The former one serves replicas that have not received the
   * write between the two yet.
   */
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
   * Extends a closed timestamp by the idle periods that follow it. Returns the time before which
   * the replica has all acknowledged writes of the partition.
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
