package dev.isochrone.model.feed;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;

/**
 * A place in the changes that one region has made to a table. A feed orders them by time, and its
 * token, which the consumer keeps to continue, contains such places.
 *
 * @param row orders the changes of one time. It is a hash of the row's key, so that a token reveals
 *     no key
 */
public record FeedPosition(HlcTimestamp time, int row) implements Comparable<FeedPosition> {
  private static final int AFTER_ALL_ROWS = Integer.MAX_VALUE;

  public static final FeedPosition END = endOf(HlcTimestamp.MAX);

  /** The position after all changes up to this time. */
  public static FeedPosition endOf(HlcTimestamp time) {
    return new FeedPosition(time, AFTER_ALL_ROWS);
  }

  /** Whether no other change of this time can follow. */
  public boolean isEndOfTime() {
    return row == AFTER_ALL_ROWS;
  }

  /** The position after all changes of earlier times. */
  public FeedPosition beforeTime() {
    return endOf(new HlcTimestamp(Math.max(0, time.packed() - 1)));
  }

  /** The last time whose changes are all at or before this position. */
  public HlcTimestamp wholeUpTo() {
    return isEndOfTime() ? time : beforeTime().time;
  }

  public boolean isAfter(FeedPosition other) {
    return compareTo(other) > 0;
  }

  public FeedPosition min(FeedPosition other) {
    return isAfter(other) ? other : this;
  }

  public FeedPosition max(FeedPosition other) {
    return isAfter(other) ? this : other;
  }

  @Override
  public int compareTo(FeedPosition other) {
    int byTime = time.compareTo(other.time);
    return byTime != 0 ? byTime : Integer.compare(row, other.row);
  }

  public void encode(ByteWriter out) {
    out.hlc(time).u32(row);
  }

  public static FeedPosition decode(ByteReader in) throws FormatException {
    return new FeedPosition(in.hlc(), in.u32());
  }
}
