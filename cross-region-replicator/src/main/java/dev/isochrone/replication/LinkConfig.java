package dev.isochrone.replication;

import java.time.Duration;

/**
 * Limits and timeouts of a replication link. A link opens a stream to a peer, waits for the peer's
 * <b>welcome</b>, which says what it has applied, and then sends batches of changes, which the peer
 * acknowledges.
 *
 * @param batchBytesMax maximum size of a batch; a single larger change is still sent in one batch
 * @param batchesMax maximum number of unacknowledged batches, even if the peer would allow more
 * @param mailboxMax maximum number of events, such as acknowledgements, that wait for the link to
 *     handle them. Further events are dropped, and the link recovers after {@code silenceMax}
 * @param silenceMax the stream is closed if a welcome or an acknowledgement is overdue by this
 *     time. It is long enough for several elections in the peer's partition
 */
public record LinkConfig(
    int batchBytesMax, int batchesMax, int mailboxMax, Duration silenceMax, Retry retry) {
  /**
   * Backoff between attempts to open a stream.
   *
   * @param min delay after the first failure; doubled with each further one
   * @param max upper limit of the delay, and so the longest time until a link notices that its peer
   *     is back
   */
  public record Retry(Duration min, Duration max) {
    public Retry {
      if (min.isNegative() || min.isZero() || max.compareTo(min) < 0) {
        throw new IllegalArgumentException(
            "retry delays from " + min + " to " + max + ": must be positive and ascending");
      }
    }

    /**
     * The delay before the next attempt.
     *
     * @param failures consecutive failures; at least 1
     */
    public Duration delay(int failures) {
      Duration delay = min;
      for (int i = 1; i < failures && delay.compareTo(max) < 0; i++) {
        delay = delay.multipliedBy(2);
      }
      return delay.compareTo(max) < 0 ? delay : max;
    }
  }

  /** Maximum size of any batch. Receivers reject larger ones. */
  public static final int BATCH_BYTES_LIMIT = 2 << 20;

  public static final LinkConfig DEFAULT =
      new LinkConfig(
          1 << 20,
          LinkTarget.CREDITS,
          256,
          Duration.ofSeconds(10),
          new Retry(Duration.ofMillis(100), Duration.ofSeconds(5)));

  public LinkConfig {
    if (batchBytesMax < 1 || batchBytesMax > BATCH_BYTES_LIMIT || batchesMax < 1) {
      throw new IllegalArgumentException(batchesMax + " batches of " + batchBytesMax + " bytes");
    }
    if (mailboxMax < 2 * batchesMax || silenceMax.isNegative() || silenceMax.isZero()) {
      throw new IllegalArgumentException("mailbox " + mailboxMax + ", silence " + silenceMax);
    }
  }
}
