package dev.isochrone.model.feed;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.request.AnswerHeader;
import java.util.List;

/**
 * The next changes of a feed; possibly none.
 *
 * @param token continues after this page, at any node
 * @param upTo the feed has passed this time in all regions that write the rows
 * @param isResolved whether the changes so far are exactly those up to {@code upTo}, and so whole
 *     transactions. Only in the order {@link FeedOrder#TRANSACTION}
 */
public record FeedPage(
    List<RowChange> changes,
    Bytes token,
    HlcTimestamp upTo,
    boolean isResolved,
    AnswerHeader.Served served) {
  public FeedPage {
    changes = List.copyOf(changes);
  }
}
