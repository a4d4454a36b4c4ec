package dev.isochrone.client.retry;

import java.time.Duration;

/**
 * Limits the retries of a request, in addition to its deadline.
 *
 * @param redirectsMax redirects in a row before the request pauses: two servers that redirect to
 *     each other are in an election
 * @param pausesMax maximum number of pauses; together with {@code redirectsMax} and the number of
 *     replicas it bounds the attempts
 * @param pauseFirst the first pause; later ones double
 * @param pauseMax the longest pause, unless a server asks for a longer one
 */
record RetryLimits(int redirectsMax, int pausesMax, Duration pauseFirst, Duration pauseMax) {
  /** All pauses together last over a minute. */
  static final RetryLimits DEFAULT =
      new RetryLimits(3, 115, Duration.ofMillis(25), Duration.ofSeconds(1));

  /** Returns the length of a pause that has doubled so many times. */
  Duration pause(int doublings) {
    Duration doubled = pauseFirst.multipliedBy(1L << Math.min(doublings, 20));
    return doubled.compareTo(pauseMax) < 0 ? doubled : pauseMax;
  }
}
