package dev.isochrone.zone.feed;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.feed.FeedToken;
import dev.isochrone.model.feed.ReplacedRow;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.zone.routing.Predecessors;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A kept table that a truncation, load or rewrite has replaced. Its tokens get its last changes
 * under the name and the grants of its successor, and then the {@link Replacement} or {@code
 * HISTORY_GONE}. Pure.
 *
 * @param end the table has no later change
 */
record ReplacedTable(TableSpec table, HlcTimestamp end) {
  static final Refusal ENDED =
      ReplicaFeed.gone(
              "the token's table was dropped, or replaced by a load or rewrite that the feed can't follow")
          .refusal();

  /** The table at which a feed starts, if the successor's readers may have its changes. */
  static Optional<ReplacedTable> find(Directory directory, TableSpec successor, FeedStart start)
      throws RefusedException {
    Predecessors predecessors = new Predecessors(directory, successor);
    Optional<TableSpec> table =
        start instanceof FeedStart.Token given
            ? directory.table(FeedTokens.decode(given.token()).tableId())
            : Optional.of(predecessors.at(Feeds.momentOf(start)));
    return table
        .filter(predecessors::isReadable)
        .map(kept ->
            new ReplacedTable(
                kept, kept.dropped().orElseThrow().at().max(successor.load().loadedAt())));
  }

  /**
   * The table that took the place of a kept one, if the feeds of {@code named} can go on with it.
   * Lost moves prevent that: the versions of their rows begin anew, so consumers would ignore them
   * as old.
   */
  static Optional<TableSpec> findNext(Directory directory, TableSpec named, TableSpec kept) {
    Predecessors predecessors = new Predecessors(directory, named);
    return kept.dropped()
        .filter(any -> predecessors.isReadable(kept))
        .map(drop -> predecessors.at(Optional.of(drop.at())))
        .filter(next ->
            !next.load().loadedAt().isAfter(kept.dropped().orElseThrow().at())
                && next.load().loadedAt().isAfter(kept.load().loadedAt())
                && next.partitionKeyColumns() == kept.partitionKeyColumns()
                && next.placement().locality().isHomed()
                && !next.load().hasLostMoves());
  }

  /**
   * Keeps a page before the time of the next table. After the last change, its token begins the
   * replacement. That of a feed's first page never does, because clients rewind it.
   */
  static FeedPage leadTo(TableSpec next, FeedRows rows, FeedStart start, FeedPage page)
      throws RefusedException {
    HlcTimestamp time = next.load().loadedAt();
    if (time.isAfter(page.upTo())) {
      return page;
    }
    FeedToken token = FeedTokens.decode(page.token());
    if (page.changes().isEmpty() && start instanceof FeedStart.Token) {
      var first = new ReplacedRow(token.tableId(), new Slot(rows.slots().first()), Bytes.EMPTY);
      token =
          new FeedToken(
                  next.id(), token.scope(), time, time, token.homeVersion(), token.positions())
              .withSafeOrigins(
                  token.safeOrigins().stream()
                      .filter(origin ->
                          rows.directory()
                              .origin(origin)
                              .filter(it -> rows.mayBeWrittenBy(it.region()))
                              .isEmpty())
                      .collect(Collectors.toSet()))
              .rewound()
              .atRow(Optional.of(first));
    }
    return new FeedPage(
        page.changes(),
        token.encode(),
        new HlcTimestamp(time.packed() - 1),
        /* isResolved= */ false,
        page.served());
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
