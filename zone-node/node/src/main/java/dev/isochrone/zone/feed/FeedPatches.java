package dev.isochrone.zone.feed;

import com.google.common.collect.Maps;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedPosition;
import dev.isochrone.model.feed.FeedToken;
import dev.isochrone.model.request.Visibility;

/**
 * Lets a feed return all changes of a patch after its publication, with that time. Positions keep
 * the stored times. Pure.
 *
 * <pre>
 *   the patch is   the feed
 *   applied        has no later change, so its time advances. Its positions stay before the patch
 *   sealed         waits, because its nodes may disagree about the publication
 *   published      returns the changes, in pages that are not resolved
 * </pre>
 */
record FeedPatches(Visibility visibility) {

  /** A feed that begins within a patch gets all of it, because a snapshot of then has none. */
  FeedToken open(FeedToken token) {
    return visibility
        .spanAround(token.since())
        .map(
            span ->
                new FeedToken(
                        token.tableId(),
                        token.scope(),
                        span.from(),
                        span.from(),
                        token.homeVersion(),
                        token.positions())
                    .withSafeOrigins(token.safeOrigins())
                    .rewound())
        .orElse(token);
  }

  /** Keeps a token before the changes that are hidden. */
  FeedToken hold(FeedToken token) {
    FeedPosition last = FeedPosition.endOf(visibility.hiddenAfter().max(token.since()));
    return token.at(Maps.transformValues(token.positions(), last::min));
  }

  /** Dates a page that ends within a patch just before the publication. */
  FeedPage date(FeedPage page) {
    return visibility
        .spanAround(page.upTo())
        .map(
            span ->
                new FeedPage(
                    page.changes(),
                    page.token(),
                    new HlcTimestamp(span.to().packed() - 1),
                    /* isResolved= */ false,
                    page.served()))
        .orElse(page);
  }
}
