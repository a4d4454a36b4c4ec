package dev.isochrone.zone.store.history;

import com.dynatrace.hash4j.hashing.Hashing;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.feed.FeedPosition;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.Comparator;
import java.util.Optional;

/**
 * One change of a row for a feed, as history has it: a version of the row, and the one before it.
 *
 * @param position its place among the changes that the version's region has made to the table
 * @param before empty if the row had no earlier version
 */
public record StoredChange(
    FeedPosition position, StoredKey key, Optional<StoredRow> before, StoredRow after) {
  public static final Comparator<StoredChange> IN_ORDER =
      Comparator.comparing(StoredChange::position).thenComparing(change -> change.after.version());

  /**
   * The position of a row's change at this time. A hash of the key orders the changes of one time,
   * so that a feed's token reveals no key.
   */
  public static FeedPosition positionOf(HlcTimestamp time, StoredKey key) {
    return new FeedPosition(time, Hashing.murmur3_32().hashBytesToInt(key.bytes().shared()));
  }

  public Origin origin() {
    return after.version().stamp().origin();
  }

  /** The approximate size in a message. */
  public int bytes() {
    return 64
        + key.bytes().length()
        + before.map(row -> row.record().length()).orElse(0)
        + after.record().length();
  }
}
