package dev.isochrone.zone.feed;

import dev.isochrone.model.document.Document;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedRequest;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.feed.FeedToken;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Sibling;
import dev.isochrone.zone.routing.RowViews;
import dev.isochrone.zone.routing.ShownRows;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Translates the documents in a feed's page from their stored fields to the SQL columns of their
 * table. The two can differ, because SQL renames, drops and adds columns without rewriting rows.
 *
 * <p>A truncation or rewrite replaces a table by another one, and the feed shows the difference
 * between them as changes, a {@link Replacement}. The old and the new rows then belong to two
 * tables, each with its own columns. Rows that look the same in both are left out.
 *
 * @param before translates the old rows
 * @param after translates the new rows
 */
public record ShownChanges(ShownRows before, ShownRows after, boolean isReplacement) {

  /**
   * Finds the tables of the request's changes. Call it before the request reads its page.
   *
   * @param isByColumn false if the consumer gets the stored documents unchanged
   */
  public static ShownChanges open(RowViews views, FeedRequest request, boolean isByColumn)
      throws RefusedException {
    if (!(request.start() instanceof FeedStart.Token given)) {
      ShownRows rows = views.open(request.table(), Feeds.momentOf(request.start()), isByColumn);
      return new ShownChanges(rows, rows, /* isReplacement= */ false);
    }
    FeedToken token = FeedTokens.decode(given.token());
    ShownRows after = views.open(token.tableId(), isByColumn);
    return new ShownChanges(
        token.replaced().map(old -> views.open(old.tableId(), isByColumn)).orElse(after),
        after,
        token.replaced().isPresent());
  }

  /**
   * Reduces the number of changes in a page, so that the translation can't make the page too large.
   */
  public FeedRequest limit(FeedRequest request) {
    int changesMax = before.pageRows(after.pageRows(request.changesMax()));
    return new FeedRequest(
        request.header(),
        request.table(),
        request.scope(),
        request.start(),
        changesMax,
        request.waitMax());
  }

  /**
   * Translates a page. Leaves out the chunks of large values, unless the consumer reads stored
   * documents, as a backup does.
   */
  public Outcome<FeedPage> show(FeedPage page) {
    List<RowChange> changes =
        after.isByColumn() ? after.withoutChunks(page.changes(), RowChange::key) : page.changes();
    Outcome<Stream<RowChange>> stored = Outcome.done(changes.stream());
    Outcome<Stream<RowChange>> shown =
        isReplacement
            ? showReplacement(stored)
            : after.show(stored, (rows, view) -> translate(rows, view::show, view::show));
    return shown.map(rows ->
        new FeedPage(rows.toList(), page.token(), page.upTo(), page.isResolved(), page.served()));
  }

  /**
   * Translates the changes of a replacement in two passes: the old documents by the old table's
   * columns, and then the new documents by the new table's. It keeps the deletions, and the rows
   * whose two documents differ after that.
   */
  private Outcome<Stream<RowChange>> showReplacement(Outcome<Stream<RowChange>> stored) {
    Outcome<Stream<RowChange>> half =
        before.show(stored, (rows, view) -> translate(rows, view::show, same -> same));
    return after
        .show(half, (rows, view) -> translate(rows, same -> same, view::show))
        .map(
            rows -> rows.filter(row -> row.after().isEmpty() || !row.after().equals(row.before())));
  }

  private static Stream<RowChange> translate(
      Stream<RowChange> rows, UnaryOperator<Document> ofOld, UnaryOperator<Document> ofNew) {
    return rows.map(row ->
        new RowChange(
            row.key(),
            row.before().map(ofOld),
            row.after().map(ofNew),
            row.version(),
            row.time(),
            row.region(),
            row.siblings().stream()
                .map(it -> new Sibling(it.version(), it.document().map(ofNew)))
                .toList()));
  }
}
