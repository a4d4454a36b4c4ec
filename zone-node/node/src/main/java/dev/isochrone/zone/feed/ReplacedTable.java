package dev.isochrone.zone.feed;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.zone.routing.Predecessors;
import java.util.Optional;

/**
 * A kept table that a truncation, load or rewrite has replaced. Its tokens get its last changes
 * under the name and the grants of its successor, and then {@code HISTORY_GONE}. Pure.
 *
 * @param end the table has no later change
 */
record ReplacedTable(TableSpec table, HlcTimestamp end) {
  static final Refusal ENDED =
      ReplicaFeed.gone("the token's table was dropped, or replaced by a load").refusal();

  /** The table of a token, if the successor's readers may have its changes. */
  static Optional<ReplacedTable> find(Directory directory, TableSpec successor, FeedStart start)
      throws RefusedException {
    if (!(start instanceof FeedStart.Token given)) {
      return Optional.empty();
    }
    return directory
        .table(FeedTokens.decode(given.token()).tableId())
        .filter(new Predecessors(directory, successor)::isReadable)
        .map(
            kept ->
                new ReplacedTable(
                    kept, kept.dropped().orElseThrow().at().max(successor.load().loadedAt())));
  }

  /** Lets no page pass the end, and refuses the page after the last change. */
  Outcome<FeedPage> limit(FeedPage page) {
    if (end.isAfter(page.upTo())) {
      return Outcome.done(page);
    }
    return page.changes().isEmpty()
        ? Outcome.refused(ENDED)
        : Outcome.done(
            new FeedPage(page.changes(), page.token(), end, page.isResolved(), page.served()));
  }
}
