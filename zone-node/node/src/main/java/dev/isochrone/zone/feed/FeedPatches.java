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
 * Makes a patch appear in a feed at one moment, as it does for readers. A <b>patch</b> is the set
 * of versions that a staged commit, such as a large migration, writes into a table. Pure.
 *
 * <p>For example, a migration writes its patch from 10:00 to 10:05. It then <b>seals</b> the table,
 * which makes readers wait, and takes effect at 10:06, its <b>publication</b>. The period from
 * 10:00 to 10:06 is the patch's <b>span</b>. A version that the migration writes at 10:02 has two
 * times. Its <b>stored time</b> is 10:02, the time of its log entry. Its <b>shown time</b> is
 * 10:06, because no reader sees it earlier. {@link Visibility} knows the table's spans, and
 * translates between the two times. A feed finds changes by their stored times, but must return
 * them with their shown times.
 *
 * <p>A consumer sends a <b>token</b> with each request for a page. The token has the feed's start
 * ({@code since}), the time of the latest change that the consumer has got ({@code lastChange}),
 * and how far the consumer has read each region's changes ({@code positions}). The positions are in
 * stored time. A page that ends within a patch is not <b>resolved</b>: the consumer has only a part
 * of that commit.
 *
 * <h2>Closed tables</h2>
 *
 * <p>A table is <b>closed</b> if no other transaction may write it during the span. All changes in
 * the span then belong to the patch, and the feed only has to hold them back:
 *
 * <pre>
 *   the patch is   the feed of a closed table
 *   being written  shows no change, but its time advances. Its positions stay before the patch
 *   sealed         waits, because its nodes may disagree about the publication
 *   published      returns the changes, in pages that are not resolved
 * </pre>
 *
 * <h2>Open tables</h2>
 *
 * <p>A table is <b>open</b> if other transactions may write its other rows during the span ({@code
 * Span.wasOpen}). If one of them writes a row at 10:03, the consumer must get that change before
 * the whole patch, although the store has it in the middle of the patch. So the feed reads the span
 * twice, in two <b>passes</b>:
 *
 * <pre>
 *   pass    returns                                  ends
 *   first   the changes of other transactions        one tick before the publication
 *   second  the patch, and any other change at the   at the publication
 *           exact time of the publication
 * </pre>
 *
 * <p>The token has no flag for the pass. It is in the second pass while its {@code lastChange} is
 * the time of the publication, and one of its positions is still before the end of that time.
 */
record FeedPatches(Visibility visibility) {

  /**
   * Returns the token with which to read the feed. The name means "open the feed", and has nothing
   * to do with open tables: this method changes a token only for a closed table.
   *
   * <p>A consumer may take a snapshot at 10:03, within a span, and start its feed there. The
   * snapshot has nothing of the patch, so the feed must return all of it, including the versions
   * stored before 10:03. So this method moves such a token back to the start of the span. In an
   * open table, the second pass goes back there anyway.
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
   * The last stored time whose changes the feed may return. While a patch is being written into a
   * closed table, that is the start of the patch, because all later changes must wait for the
   * publication. Otherwise it is MAX.
   */
  HlcTimestamp lastShown() {
    return visibility.storedAt(HlcTimestamp.MAX).at();
  }

  /**
   * The position at which the token's present pass ends, and beyond which no page may go. The first
   * pass ends one tick before the publication ({@code span.to()}), and the second pass at the
   * publication. Returns {@code FeedPosition.END} if no span of an open table lies ahead.
   */
  FeedPosition endOfPass(FeedToken token) {
    return nextOpenSpan(token)
        .map(span -> FeedPosition.endOf(isInPatch(token, span) ? span.to() : beforeEnd(span)))
        .orElse(FeedPosition.END);
  }

  /**
   * The stored time after which the feed searches for changes. That is usually the feed's start. In
   * the second pass it is the start of the span, so that a feed which began within the span still
   * gets the whole patch.
   */
  HlcTimestamp since(FeedToken token) {
    return patchInPass(token).map(Span::from).orElse(token.since());
  }

  /**
   * Returns a filter that keeps the changes which the token's present pass returns. In a second
   * pass, the filter keeps the changes of the patch. It also keeps other changes at the exact time
   * of the publication, because the first pass has stopped one tick earlier. At all other times,
   * the filter keeps every change that is not part of a patch.
   *
   * <p>{@code isOfPatch} says whether a change is part of the patch of an open table. A version
   * belongs to that patch if the patch wrote its content, and a read at the time of the change
   * would still hide it ({@code hidesPatch}). A change belongs to the patch if its new or its old
   * version does. For a closed table, {@code isOfPatch} is always false, so the filter drops
   * nothing.
   *
   * <p>The old version matters after a failover within the span. The heir, the region that inherits
   * the rows, may undo a write of the patch, and apply it again later. The undoing change has
   * ordinary content as its new version, but the patch's content as its old version. In the first
   * pass, that change would show the consumer a row of the patch before the publication.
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

  /**
   * The shown time of a change that {@link #inPass} has kept. That is the time of the publication
   * for a change of a patch, and the stored time for any other change.
   */
  HlcTimestamp timeOf(FeedToken token, StoredChange change) {
    StoredRow row = change.after();
    return patchInPass(token)
        .map(Span::to)
        .orElseGet(() -> visibility.shownAt(row.time(), row.record()));
  }

  /**
   * Returns the token that the consumer gets with a page. It corrects {@code next}, which was
   * computed without regard to patches. There are three cases:
   *
   * <ul>
   *   <li>The page ends no pass: it has stopped before the end of its pass, or no span of an open
   *       table lies ahead. The positions usually stay as they are in {@code next}. But while a
   *       patch is being written into a closed table, the page's time moves past changes that the
   *       feed holds back. Positions that moved along would skip these changes for good. So the
   *       positions are limited to {@link #lastShown}, or to the feed's start if that is later.
   *   <li>The page ends the first pass, so the feed must now read the span again for the patch. All
   *       positions go back to the start of the span, and {@code lastChange} becomes the time of
   *       the publication. Together, these two values put the token in the second pass.
   *   <li>The page ends the second pass, so the consumer has the whole patch. Each position that is
   *       still before the end of the publication's time moves up to there, which takes the token
   *       out of the second pass.
   * </ul>
   *
   * @param token the token with which the consumer has asked for the page
   * @param next the same token with the positions that the page has reached
   * @param upTo the stored time up to which the page has read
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
   * Corrects the time of a page that ends in the middle of a patch, and returns any other page as
   * it is. Such a page belongs to a second pass and ends before the publication, or it ends within
   * the span of a closed table. The consumer then has only a part of the patch. So the page is
   * marked as not resolved, and gets the time one tick before the publication.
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
   * The span that the token must next read in two passes, or is reading now. Only published patches
   * of an open table count, and only if they were published after the feed's start. Of these, the
   * method returns the first that the consumer has not got in full: it was published after the
   * token's {@code lastChange}, or the token is in its second pass.
   */
  private Optional<Span> nextOpenSpan(FeedToken token) {
    return visibility.table().load().patches().stream()
        .filter(span -> span.wasOpen() && span.to().isAfter(token.since()))
        .filter(span -> span.to().isAfter(token.lastChange()) || isInPatch(token, span))
        .findFirst();
  }

  /**
   * The span of the patch that the feed is returning now, in a second pass. Empty if the token is
   * in a first pass, or in no pass.
   */
  private Optional<Span> patchInPass(FeedToken token) {
    return nextOpenSpan(token).filter(span -> isInPatch(token, span));
  }

  /**
   * Whether the token is in the second pass over this span, the pass that returns the patch. A
   * token in the first pass does not count, although its positions can lie within the span too. The
   * test recognizes the two values that {@link #advance} sets after the first pass: {@code
   * lastChange} is the time of the publication, but a position is still before the end of that
   * time.
   */
  private static boolean isInPatch(FeedToken token, Span span) {
    return token.lastChange().equals(span.to())
        && token.positions().values().stream().anyMatch(FeedPosition.endOf(span.to())::isAfter);
  }

  private static HlcTimestamp beforeEnd(Span span) {
    return new HlcTimestamp(span.to().packed() - 1);
  }
}
