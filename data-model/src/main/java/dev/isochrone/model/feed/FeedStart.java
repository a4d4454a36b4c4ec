package dev.isochrone.model.feed;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import java.time.Instant;

/** Where a feed begins. */
public sealed interface FeedStart {
  /** At the time of the first request. */
  FeedStart NOW = new Now();

  /** With the changes after this time. */
  static FeedStart after(Instant time) {
    return new Moment(HlcTimestamp.endOf(time.toEpochMilli()));
  }

  /** With the changes that a read as of this moment lacks. */
  static FeedStart after(HlcTimestamp moment) {
    return new Moment(moment);
  }

  /** With the changes after the page that had this token. */
  static FeedStart after(Bytes token) {
    return new Token(token);
  }

  record Now() implements FeedStart {}

  record Moment(HlcTimestamp moment) implements FeedStart {}

  record Token(Bytes token) implements FeedStart {}
}
