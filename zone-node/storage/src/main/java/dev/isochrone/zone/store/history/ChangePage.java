package dev.isochrone.zone.store.history;

import dev.isochrone.model.feed.FeedPosition;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * A page of consecutive changes of a feed. It has nothing to do with the runs of a store.
 *
 * @param upTo no change is missing up to this position, where the next page continues
 */
public record ChangePage(List<StoredChange> changes, FeedPosition upTo) {
  /** The maximum size of a page. A page has its first change even if that exceeds the limit. */
  public record Limit(int changesMax, int bytesMax) {}

  /**
   * Takes changes until the limit is reached. The page does not divide the changes of one time,
   * unless those of its first time alone exceed the limit.
   *
   * @param all the changes up to {@code upTo}, in order
   * @param hasTakenLong if it returns true, the page ends as at the limit
   */
  public static ChangePage take(
      Iterator<StoredChange> all, FeedPosition upTo, Limit limit, BooleanSupplier hasTakenLong) {
    List<StoredChange> taken = new ArrayList<>();
    long bytes = 0;
    while (all.hasNext()) {
      StoredChange next = all.next();
      bytes += next.bytes();
      if (!taken.isEmpty()
          && (taken.size() >= limit.changesMax
              || bytes > limit.bytesMax
              || hasTakenLong.getAsBoolean())) {
        FeedPosition last = taken.get(taken.size() - 1).position();
        // The page may end only between two different positions, because the next page continues
        // after a position, and would miss further changes at the same one. `whole` is the end of
        // the last time whose changes were all taken.
        if (next.position().isAfter(last)) { // No token lies between equal positions.
          FeedPosition whole = next.position().beforeTime();
          FeedPosition end = taken.get(0).position().isAfter(whole) ? last : whole;
          taken.removeIf(change -> change.position().isAfter(end));
          return new ChangePage(taken, end);
        }
      }
      taken.add(next);
    }
    return new ChangePage(taken, upTo);
  }
}
