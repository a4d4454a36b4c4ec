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
 * Lets a feed return all changes of a patch after its publication, with that time. Positions keep
 * the stored times. Pure.
 *
 * <pre>
 *   the patch is   the feed
 *   applied        has no later change, so its time advances. Its positions stay before the patch
 *   sealed         waits, because its nodes may disagree about the publication
 *   published      returns the changes, in pages that are not resolved
 * </pre>
 *
 * <p>If the table stays open, other changes lie among those of the patch, so the feed reads the
 * span twice. The first pass leaves the patch out, and ends just before the publication. The second
 * pass returns only the patch. A token is in that pass while its last change has the time of the
 * publication, and a position is earlier.
 */
record FeedPatches(Visibility visibility) {

  /** A feed that begins within a patch gets all of it, because a snapshot of then has none. */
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

  /** A closed table has only hidden changes after this time. */
  HlcTimestamp lastShown() {
    return visibility.storedAt(HlcTimestamp.MAX).at();
  }

  /** The end of the token's pass over the span of an open table. */
  FeedPosition endOfPass(FeedToken token) {
    return nextOpenSpan(token)
        .map(span -> FeedPosition.endOf(isInPatch(token, span) ? span.to() : beforeEnd(span)))
        .orElse(FeedPosition.END);
  }

  /** The token's pass has only versions with later times. */
  HlcTimestamp since(FeedToken token) {
    return patchInPass(token).map(Span::from).orElse(token.since());
  }

  /** Whether a change belongs to the token's pass. An heir may undo a patch, and apply it again. */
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
   * Keeps a token before the changes that are hidden, and takes it from one pass to the next.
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

  /** Dates a page that ends within a patch just before the publication. */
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

  /** The first published patch of an open table that the token has not passed twice. */
  private Optional<Span> nextOpenSpan(FeedToken token) {
    return visibility.table().load().patches().stream()
        .filter(span -> span.wasOpen() && span.to().isAfter(token.since()))
        .filter(span -> span.to().isAfter(token.lastChange()) || isInPatch(token, span))
        .findFirst();
  }

  private Optional<Span> patchInPass(FeedToken token) {
    return nextOpenSpan(token).filter(span -> isInPatch(token, span));
  }

  private static boolean isInPatch(FeedToken token, Span span) {
    return token.lastChange().equals(span.to())
        && token.positions().values().stream().anyMatch(FeedPosition.endOf(span.to())::isAfter);
  }

  private static HlcTimestamp beforeEnd(Span span) {
    return new HlcTimestamp(span.to().packed() - 1);
  }
}
