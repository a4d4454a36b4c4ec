package dev.isochrone.model.feed;

import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.table.TableName;
import java.time.Duration;

/**
 * Asks for the next page of a feed.
 *
 * @param scope which of the table's rows the feed covers
 * @param changesMax the most changes in the page. A value of 0 or above {@link #CHANGES_MAX}
 *     becomes that limit
 * @param waitMax how long the node may wait for a change; is reduced to {@link #WAIT_MAX}
 */
public record FeedRequest(
    RequestHeader header,
    TableName table,
    FeedScope scope,
    FeedStart start,
    int changesMax,
    Duration waitMax) {
  public static final int CHANGES_MAX = 4_096;
  public static final Duration WAIT_MAX = Duration.ofSeconds(1);

  public FeedRequest {
    changesMax = changesMax <= 0 ? CHANGES_MAX : Math.min(changesMax, CHANGES_MAX);
    waitMax = waitMax.compareTo(WAIT_MAX) > 0 ? WAIT_MAX : waitMax;
  }
}
