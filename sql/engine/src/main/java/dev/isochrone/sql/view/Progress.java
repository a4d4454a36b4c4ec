package dev.isochrone.sql.view;

import static java.util.Objects.requireNonNull;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.key.Key;
import dev.isochrone.sql.schema.Materialization;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.transaction.SqlTransaction;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * How far a materialized view has come. It is a row of the view's hidden table, and commits with
 * the view's rows, so no change counts twice. Its lock lets one writer at a time change the view.
 *
 * <p>A refresh computes the view anew. A <b>continuous</b> view then follows the feed of its source
 * table in steps, each of which applies some changes.
 *
 * @param moment the rows are the query's result as of this time
 * @param token where to continue in the feed of the source table; empty until the first step after
 *     a refresh
 * @param sourceId the id of a continuous view's source table. A load changes that id, and the view
 *     then needs a refresh
 * @param lineage the {@link Store#lineage}, which differs between clusters and changes with each
 *     failover, since a failover may take back rows. If it changes, the view needs a refresh, too
 */
public record Progress(HlcTimestamp moment, Bytes token, int sourceId, int lineage) {
  /**
   * The hidden table's other rows hold the aggregates of the view's groups, and no group has this
   * id.
   */
  private static final UUID ID = new UUID(0, 0);

  public static final Key KEY = StateRows.key(ID);

  /** Empty before the first refresh has committed. */
  static Optional<Progress> read(SqlTransaction transaction, Materialization view, Guard guard) {
    return StateRows.get(transaction, view, List.of(ID), guard)
        .get(0)
        .map(values ->
            new Progress(
                new HlcTimestamp((Long) requireNonNull(values.get(0))),
                (Bytes) requireNonNull(values.get(1)),
                ((Long) requireNonNull(values.get(2))).intValue(),
                ((Long) requireNonNull(values.get(3))).intValue()));
  }

  StoreTransaction.Row toRow() {
    return StateRows.row(ID, List.of(moment.packed(), token, (long) sourceId, (long) lineage));
  }

  FeedStart next() {
    return token.isEmpty() ? FeedStart.after(moment) : FeedStart.after(token);
  }

  Progress after(FeedPage page) {
    return new Progress(page.upTo(), page.token(), sourceId, lineage);
  }
}
