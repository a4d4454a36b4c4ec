package dev.isochrone.zone.health.watchdog;

import java.time.Duration;

/**
 * Intervals and timeouts of the watchdog, which samples the progress of a node's replicas. A
 * <b>stuck</b> replica makes it log a thread dump and end the process. A <b>lagging</b> one is only
 * logged.
 *
 * @param interval the time between two samples
 * @param sampleGapMax if two samples are further apart, the process itself was suspended, and
 *     earlier samples are discarded
 * @param stoppedMax a replica is stuck if its Raft member has been stopped for this long without
 *     reporting an error
 * @param stuckMax a leader is stuck if it has pending work and makes no progress for this long
 * @param laggingMax a follower is lagging if it applies none of the available entries for this long
 * @param exitRecordMax maximum time to log and record an exit, so that a hanging disk can't keep
 *     the process alive
 * @param dumpCharsMax maximum size of the thread dump in the log
 */
public record WatchdogConfig(
    Duration interval,
    Duration sampleGapMax,
    Duration stoppedMax,
    Duration stuckMax,
    Duration laggingMax,
    Duration exitRecordMax,
    int dumpCharsMax) {

  /** A leader is stuck after 10 s without progress. */
  public static final WatchdogConfig DEFAULT =
      new WatchdogConfig(
          Duration.ofSeconds(1),
          Duration.ofSeconds(4),
          Duration.ofSeconds(3),
          Duration.ofSeconds(10),
          Duration.ofSeconds(10),
          Duration.ofSeconds(5),
          256 * 1024);

  public WatchdogConfig {
    if (interval.isZero() || interval.isNegative() || exitRecordMax.isNegative()) {
      throw new IllegalArgumentException("interval " + interval + ", last words " + exitRecordMax);
    }
    if (sampleGapMax.compareTo(interval) <= 0) {
      throw new IllegalArgumentException(
          "sampleGapMax " + sampleGapMax + " must be longer than the interval " + interval);
    }
    if (stoppedMax.compareTo(interval) < 0
        || stuckMax.compareTo(sampleGapMax) < 0
        || laggingMax.compareTo(sampleGapMax) < 0) {
      throw new IllegalArgumentException(
          "stoppedMax %s must be at least the interval; stuckMax %s and laggingMax %s at least sampleGapMax"
              .formatted(stoppedMax, stuckMax, laggingMax));
    }
    if (dumpCharsMax < 1) {
      throw new IllegalArgumentException("dumpCharsMax " + dumpCharsMax);
    }
  }
}
