package dev.isochrone.zone.feed;

import com.google.common.collect.Maps;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedPosition;
import dev.isochrone.model.feed.FeedToken;
import dev.isochrone.model.request.ReadTime;
import dev.isochrone.model.request.Visibility;
import dev.isochrone.model.table.LoadState.Span;
import dev.isochrone.zone.store.history.StoredChange;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Makes a patch appear in a feed at one moment, as it does for readers. A staged commit can take
 * minutes to write its patch, and the stored versions have the times of their log entries. The
 * patch's <b>span</b> lasts from its start to its <b>publication</b>, when the commit takes effect.
 * In between, the patch is first written and then <b>sealed</b>: it is complete, and waits for the
 * publication. The feed returns all changes of the patch after the publication, and with that time.
 * Pure.
 *
 * <p>A consumer sends a <b>token</b> with each request for a page. The token has the feed's start
 * ({@code since}), the time with which the last change appeared ({@code lastChange}), and how far
 * the consumer has read each region's changes ({@code positions}). The positions keep the stored
 * times. A page that ends within a patch is not <b>resolved</b>: the consumer has only a part of
 * that commit.
 *
 * <pre>
 *   the patch is   the feed of a closed table
 *   being written  shows no change, but its time advances. Its positions stay before the patch
 *   sealed         waits, because its nodes may disagree about the publication
 *   published      returns the changes, in pages that are not resolved
 * </pre>
 *
 * <p>If the table stays open, other changes lie among those of the patch, so the feed reads the
 * span twice. The first <b>pass</b> leaves the patch out, and ends just before the publication. The
 * second pass returns only the patch. The token has no flag for that: it is in the second pass
 * while its last change has the time of the publication, and one of its positions is earlier.
 */
record FeedPatches(Visibility visibility) {

  /**
   * Moves a token that begins within the span of a closed table back to the span's start. Such a
   * feed must get the whole patch, because a snapshot of that moment has none of it. The method
   * opens the feed; {@code span.wasOpen()} instead says that the table took other writes during the
   * span.
   */
  FeedToken open(FeedToken token) {
    return visibility
        .spanAround(token.since())
        .filter(span -> !span.wasOpen())
        .map(span ->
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

  /**
   * The last stored time that the feed may show. Later changes of a closed table belong to a patch
   * that is not published yet. MAX if the table is not closed for a patch.
   */
  HlcTimestamp lastShown() {
    return visibility.storedAt(HlcTimestamp.MAX).at();
  }

  /**
   * The position at which the token's pass over the span of an open table ends; {@code
   * FeedPosition.END} if no such span lies ahead. The first pass ends one tick before the
   * publication ({@code span.to()}), and the second pass at the publication.
   */
  FeedPosition endOfPass(FeedToken token) {
    return nextOpenSpan(token)
        .map(span -> FeedPosition.endOf(isInPatch(token, span) ? span.to() : beforeEnd(span)))
        .orElse(FeedPosition.END);
  }

  /**
   * The time after which versions count for this token. In the second pass, that is the start of
   * the span, even if the feed began later.
   */
  HlcTimestamp since(FeedToken token) {
    return patchInPass(token).map(Span::from).orElse(token.since());
  }

  /**
   * Tests whether a change belongs to the token's pass. The second pass has the changes of the
   * patch, and also those at the exact time of the publication, where the first pass has stopped.
   * Outside of a second pass, all other changes pass the test.
   *
   * <p>A change counts as part of the patch if its old or its new version does, because an heir may
   * undo a patch, and apply it again. A version is part of the patch if a read as of the change's
   * time would hide it ({@code hidesPatch}).
   */
  Predicate<StoredChange> inPass(FeedToken token) {
    Optional<Span> patch = patchInPass(token);
    return change -> {
      ReadTime then = visibility.storedAt(change.after().time());
      boolean isOfPatch =
          Stream.concat(change.before().stream(), Stream.of(change.after()))
              .anyMatch(row -> then.hidesPatch(row.time(), row.record()));
      return patch
          .map(span -> isOfPatch || change.position().time().equals(span.to()))
          .orElse(!isOfPatch);
    };
  }

  /** The time with which a change of the token's pass appears. */
  HlcTimestamp timeOf(FeedToken token, StoredChange change) {
    StoredRow row = change.after();
    return patchInPass(token)
        .map(Span::to)
        .orElseGet(() -> visibility.shownAt(row.time(), row.record()));
  }

  /**
   * Corrects the token after a page. There are three cases:
   * <ul>
   * <li>No span of an open table lies ahead, or the page has not reached the end of the pass. The
   * positions are held at {@code lastShown}, so that they don't skip the changes of a patch that is
   * not published yet. They never go back before the feed's start.
   * <li>The first pass has ended. The positions go back to the start of the span, and the last
   * change becomes the time of the publication. Together these mark the second pass.
   * <li>The second pass has ended. Positions before the publication move up to it, which removes
   * that mark.
   * </ul>
   *
   * @param next follows {@code token} after a page that has passed the time {@code upTo}
   */
  FeedToken advance(FeedToken token, FeedToken next, HlcTimestamp upTo) {
    Span span = nextOpenSpan(token).orElse(null);
    if (span == null || endOfPass(token).isAfter(FeedPosition.endOf(upTo))) {
      FeedPosition last = FeedPosition.endOf(lastShown().max(token.since()));
      return next.at(Maps.transformValues(next.positions(), last::min));
    }
    FeedPosition start = FeedPosition.endOf(isInPatch(token, span) ? span.to() : span.from());
    return next.at(
            Maps.transformValues(
                next.positions(), own -> isInPatch(token, span) ? own.max(start) : start))
        .after(next.homeVersion(), span.to());
  }

  /**
   * Corrects the time of a page that ends in the middle of a patch. The consumer has only a part of
   * the patch, so the page is not resolved, and its time is just before the publication. That is
   * the case if a page of the second pass ends before the publication, or if a page ends within the
   * span of a closed table.
   */
  FeedPage date(FeedToken token, FeedPage page) {
    return patchInPass(token)
        .filter(span -> span.to().isAfter(page.upTo()))
        .or(() -> visibility.spanAround(page.upTo()).filter(span -> !span.wasOpen()))
        .map(span ->
            new FeedPage(
                page.changes(),
                page.token(),
                beforeEnd(span),
                /* isResolved= */ false,
                page.served()))
        .orElse(page);
  }

  /**
   * The span of the first published patch of an open table whose second pass the token has not
   * finished. A patch that was published by the feed's start is not part of the feed. Of the
   * others, a patch is still to come if it was published after the consumer's last change, or if
   * the token is in its second pass.
   */
  private Optional<Span> nextOpenSpan(FeedToken token) {
    return visibility.table().load().patches().stream()
        .filter(span -> span.wasOpen() && span.to().isAfter(token.since()))
        .filter(span -> span.to().isAfter(token.lastChange()) || isInPatch(token, span))
        .findFirst();
  }

  /** The span whose second pass the token is in, if any. */
  private Optional<Span> patchInPass(FeedToken token) {
    return nextOpenSpan(token).filter(span -> isInPatch(token, span));
  }

  /**
   * Whether the token is in the second pass over this span: its last change has the time of the
   * publication, but at least one of its positions is still before the end of that time.
   */
  private static boolean isInPatch(FeedToken token, Span span) {
    return token.lastChange().equals(span.to())
        && token.positions().values().stream().anyMatch(FeedPosition.endOf(span.to())::isAfter);
  }

  private static HlcTimestamp beforeEnd(Span span) {
    return new HlcTimestamp(span.to().packed() - 1);
  }
}
