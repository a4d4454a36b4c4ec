package dev.isochrone.sql.view;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.sql.access.Actor;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.access.Roles;
import dev.isochrone.sql.bind.Queries;
import dev.isochrone.sql.bind.Residency;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.Result;
import dev.isochrone.sql.schema.Materialization;
import dev.isochrone.sql.schema.Protection;
import dev.isochrone.sql.schema.Protection.Flag;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.syntax.Privilege;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.transaction.WriteBatcher;
import dev.isochrone.sql.write.RowWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Replaces all rows of a materialized view, in the transaction of a context.
 *
 * <p>A <b>continuous</b> view is one that nodes keep current afterwards, from the feed of its one
 * source table. Each view has a hidden <b>state</b> table. It holds the view's <b>progress</b>, a
 * row that says as of which moment the view is computed. For a continuous view with aggregates, it
 * also holds the aggregates' states for each group.
 */
public final class Refresh {
  private static final int BATCH_ROWS_MAX = 2_000;

  private final Library library;
  private final Context context;
  private final Table table;
  private final Materialization view;
  private final SqlTransaction transaction;
  private final RowWriter writer;
  private long count;

  private Refresh(Library library, Context context, Table table) {
    this.library = library;
    this.context = context;
    this.table = table;
    this.view = table.materialization().orElseThrow();
    this.transaction = context.transaction();
    this.writer = RowWriter.forRefresh(library, context);
  }

  /** Returns the number of rows. */
  @CanIgnoreReturnValue
  public static long run(Library library, Context context, Table table) {
    authorize(context, table);
    Refresh refresh = new Refresh(library, context, table);
    Protection protection = table.object().protection();
    // The query runs with the rights of the view's owner, unless a node itself keeps a continuous
    // view current.
    if (protection.has(Flag.OWNED)
        && !(refresh.view.isContinuous() && context.authority().isNode())) {
      context.authority().runConfined(protection.owner(), refresh::replaceRows);
    } else {
      refresh.replaceRows();
    }
    return refresh.count;
  }

  /**
   * Throws unless the current role owns the view, or has the grant to write it. There are three
   * cases:
   *
   * <ul>
   *   <li>An owner may have no grant, so {@code vouchFor} tells the store to accept its writes.
   *   <li>A role that has only the grant needs nothing here, because the store checks grants
   *       itself.
   *   <li>For a role with neither, {@code requireOwner} throws.
   * </ul>
   */
  public static void authorize(Context context, Table view) {
    Actor actor = context.authority().current();
    if (actor.owns(Guarded.of(view.object())) || !actor.isGranted(view.object(), Action.WRITE)) {
      actor.requireOwner(Guarded.of(view.object()));
      actor.vouchFor(view.object(), /* isWritten= */ true);
    }
  }

  /**
   * Throws unless the owner of a continuous view may read all of its source. Nodes advance such a
   * view with their own rights, so without this check the view could show rows that its owner may
   * not read.
   *
   * <p>The owner needs either SQL's privilege {@code SELECT}, or a grant of the cluster that covers
   * all rows for a caller in this region.
   */
  public static void checkOwnerReads(Context context, Table view, Table source) {
    Roles roles = context.authority().roles();
    String owner = view.object().protection().owner();
    Guarded newest = Guarded.of(roles.schema().objectWithOid(source.oid()).orElse(source.object()));
    // Only owners that the cluster knows can be checked. The rights of others, such as those from
    // the groups in their tokens, are known only while they are connected.
    boolean isKnown =
        roles.definition(owner).isDeclared() || roles.access().policy().users().containsKey(owner);
    Actor actor = context.authority().actor(owner);
    if (isKnown
        && !actor.permits(newest, Privilege.SELECT)
        && !actor.isGrantedFrom(
            Optional.of(context.store().region()), source.object(), Action.READ)) {
      throw SqlState.INSUFFICIENT_PRIVILEGE.error(
          "the owner of \"%s\" may not read all of \"%s\"", view.name(), source.name());
    }
  }

  private void replaceRows() {
    checkSources(context, table);
    // The lock of the progress keeps other writers of the view out.
    var _ = Progress.read(transaction, view, Guard.LOCK);
    transaction.statement().renew();
    transaction.truncate(Set.of(table));
    // The query needs a snapshot of its own, which suits the homes of its tables.
    transaction.statement().renew();
    // The lineage changes with each failover, which may take back rows that the view has read. The
    // progress records it, and a view with an older one needs another refresh.
    int lineage = context.store().lineage();
    int sourceId = 0;
    if (view.isContinuous()) {
      Incremental query = Incremental.of(library, context, view);
      sourceId = query.source().spec().id();
      checkOwnerReads(context, table, query.source());
      // A table is held if this transaction has written or locked its rows. The query would see
      // those writes, and after the commit the feed would bring them to the view a second time.
      if (transaction.table(query.source().spec()).isHeld()) {
        throw SqlException.notSupported(
                "filling a continuous view in a transaction that has written its source")
            .withHint("Commit first.");
      }
      Iterators.partition(query.sharesOfAll(), BATCH_ROWS_MAX)
          .forEachRemaining(groups -> insert(query, groups));
    } else {
      Result result = Queries.plan(library, context, view.query()).run(context, new Object[0]);
      Iterators.partition(result.rows(), BATCH_ROWS_MAX)
          .forEachRemaining(rows -> count += writer.insert(table, rows).size());
    }
    HlcTimestamp moment =
        transaction
            .snapshot()
            .moment()
            .orElseGet(() -> HlcTimestamp.of(context.now().toEpochMilli(), 0));
    fillState(List.of(new Progress(moment, Bytes.EMPTY, sourceId, lineage).toRow()));
  }

  /**
   * Checks that the view keeps the rows of its source tables in their residency domains. Each
   * refresh checks again, because replacing a plain view in the query can change the sources.
   */
  public static void checkSources(Context context, Table table) {
    List<Table> sources =
        List.copyOf(
            context
                .schema()
                .dependencies()
                .sourcesOf(table.materialization().orElseThrow().query()));
    Residency.requireKept(sources, table);
  }

  /**
   * Inserts the rows of a continuous view. A share is what the source's rows contribute to one
   * group, and the hash of the group's keys is the key of its row.
   */
  private void insert(Incremental query, List<Incremental.Share> groups) {
    List<@Nullable Object[]> rows = new ArrayList<>();
    for (Incremental.Share group : groups) {
      query
          .rowOf(group)
          .ifPresent(
              row -> rows.add(table.codec().withKey(row, () -> new KeyPart.Uuid(group.group()))));
    }
    writer.insertWithKeys(table, rows);
    count += rows.size();
    if (query.hasState()) {
      fillState(Lists.transform(groups, group -> StateRows.row(group.group(), group.values())));
    }
  }

  private void fillState(List<StoreTransaction.Row> rows) {
    WriteBatcher batcher = new WriteBatcher(transaction.table(view.state().spec()));
    rows.forEach(batcher::put);
    batcher.flush();
  }
}
