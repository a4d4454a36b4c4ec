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
 * A table that a truncation, load or rewrite has replaced by a new one, its <b>successor</b>, and
 * that is still kept as a dropped table. A feed whose token (the consumer's position) is in this
 * table gets the table's last changes, under the name and the grants of its successor. After these,
 * the feed continues with the {@link Replacement}, which gives the difference between the two
 * tables as changes of rows. If it can't continue, it ends with {@code HISTORY_GONE}. Pure.
 *
 * @param end the table has no later change
 */
record ReplacedTable(TableSpec table, HlcTimestamp end) {
  static final Refusal ENDED =
      ReplicaFeed.gone(
              "the token's table was dropped, or replaced by a load or rewrite that the feed can't follow")
          .refusal();

  /**
   * The replaced table in which a feed's token or moment lies. Empty if the feed starts in the
   * successor itself, or if the successor's readers may not read the replaced table.
   */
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
   * The table that took the place of {@code kept}, if a feed of {@code named} can continue there.
   * The candidate is the table that had the rows at the moment when {@code kept} was dropped.
   *
   * <p>It must have directly replaced {@code kept}: it was loaded after {@code kept} was loaded,
   * and not after {@code kept} was dropped. It must have the same partition key, and have homes. It
   * must also have kept the moved homes of the rows. Otherwise the versions of those rows begin
   * anew, and consumers would ignore them as old.
   *
   * @param named the table that has the name now; it may be several replacements later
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
   * Adjusts a page of a replaced table, so that its time stays before the start of the next table.
   * A page that has not reached that start stays as it is.
   *
   * <p>A page that has reached it and has no changes shows that the consumer has the table's last
   * change. Its token then points to the first row of the {@link Replacement}. That happens only if
   * the request came with a token. A request without one is the feed's first, and clients rewind
   * the token of that page to the feed's start, which would then lie in the wrong table.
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
      // A region is safe if its loss would take away nothing that the consumer has read. The
      // regions that may write the rows stop being safe: the consumer is about to get their rows.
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

  /**
   * Adjusts a page of a feed that ends with this table: no page passes {@code end}, and the page
   * after the last change is refused.
   */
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
