package dev.isochrone.model.feed;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;

/**
 * The copy of a multi-master table that a feed follows. Each region receives the versions in its
 * own order, so a position in the feed is valid in one region only. To let another region continue,
 * this record tracks a time up to which the consumer has the versions of all regions.
 *
 * <p>That time advances in two steps. Suppose that at 10:05 ({@code nextAt}) the copy has all
 * versions up to 10:00 ({@code next}). Once the consumer has read the copy's changes up to 10:05,
 * {@code complete} becomes 10:00, and a new pair is noted.
 *
 * @param origin the region whose copy the feed follows
 * @param complete the consumer's rows contain the versions of all regions up to this time, so
 *     another region can continue from here
 * @param next the copy had the versions up to this time at {@code nextAt}
 */
public record FollowedCopy(
    Origin origin, HlcTimestamp complete, HlcTimestamp next, HlcTimestamp nextAt) {

  /** The state before the first page in a region. */
  public static FollowedCopy startingAt(Origin origin, HlcTimestamp since) {
    return new FollowedCopy(origin, since, HlcTimestamp.MIN, HlcTimestamp.MIN);
  }

  /**
   * The state after a page up to {@code read}. At {@code now}, the copy had all versions up to
   * {@code frontier}. On the first page, {@code complete} can fall to that frontier.
   */
  public FollowedCopy after(HlcTimestamp read, HlcTimestamp frontier, HlcTimestamp now) {
    if (nextAt.equals(HlcTimestamp.MIN)) { // The consumer's snapshot lacks what the copy lacks.
      return new FollowedCopy(origin, complete.min(frontier), frontier, now);
    }
    return nextAt.isAfter(read)
        ? this
        : new FollowedCopy(origin, complete.max(next), frontier, now);
  }

  FollowedCopy rewoundTo(HlcTimestamp since) {
    return startingAt(origin, complete.min(since));
  }
}
