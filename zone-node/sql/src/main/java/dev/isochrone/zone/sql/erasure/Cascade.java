package dev.isochrone.zone.sql.erasure;

import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.backup.ErasureEffect;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.ddl.MaterializedViews;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.read.RowLocker;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreLocks;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.sql.syntax.TriggerShape.Event;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.view.Refresh;
import dev.isochrone.sql.write.Batches;
import dev.isochrone.sql.write.EditBatcher;
import dev.isochrone.sql.write.RowWriter;
import dev.isochrone.zone.sql.SqlErrors;
import dev.isochrone.zone.sql.Waiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

/**
 * One erasure of rows with all that depends on them, such as a customer with her orders. It stores
 * no progress; after a failure it runs again, and each step finds what is left to do.
 *
 * <ol>
 *   <li>A transaction deletes the rows. It also deletes their children, or detaches them, so that
 *       they stay but no longer refer to their parents. A preview rolls it back, and ends here.
 *   <li>The materialized views over these tables are replaced, which ends their past.
 *   <li>A {@link Sweep} hides the past of the deleted rows. It comes after the views, because a
 *       continuous view needs the past rows.
 * </ol>
 *
 * @param store has the node's rights
 * @param viewStore has the caller's rights, because a view's query can call any function
 * @param reach the tables and views that the erasure can change, found by following the foreign
 *     keys
 */
public record Cascade(
    Engine engine,
    Store store,
    Store viewStore,
    ErasureCalls calls,
    Reach reach,
    Runnable checkCancelled) {
  private static final int ATTEMPTS_MAX = 10;

  /** Limits the refresh of a view, because any reader can create a view whose query never ends. */
  private static final Duration REFRESH_MAX = Duration.ofMinutes(5);

  /**
   * The key under which the erasure of a view is recorded. A restore only asks when the view was
   * erased, so any key will do.
   */
  private static final Key ANY_ROW = Key.of(0);

  public Cascade with(Reach other) {
    return new Cascade(engine, store, viewStore, calls, other, checkCancelled);
  }

  /**
   * Erases the rows, or only counts them for a preview, and returns the effects on each table and
   * view. Once the rows are deleted, any further failure is reported as an unknown outcome, which
   * tells the caller to run the erasure again.
   *
   * <p>A table that is not transactional needs neither the transaction nor the sweep. One call
   * erases all rows with the prefix there.
   */
  @CanIgnoreReturnValue
  public List<ErasureEffect> run(NamedRows rows, boolean isPreview) {
    Table root = rows.table();
    RowWriter.checkNoView(root);
    // Refuses nullable foreign keys without an action: their rows may belong to other people.
    reach.checkDecided();
    Iterables.concat(reach.specs(), Lists.transform(reach.views(), Table::spec))
        .forEach(calls::checkErasable);
    // Without a locality, the prefix is one of stored keys. It must not match rows of another
    // residency domain: the erasure would not reach those, but restores would leave them out.
    if (root.locality().isEmpty()) {
      rows.prefix().ifPresent(prefix -> calls.checkInDomain(root.spec(), prefix));
    }
    boolean isTransactional = root.spec().attributes().isTransactional();
    List<ErasureEffect> effects =
        new ArrayList<>(
            isTransactional ? delete(rows, isPreview) : List.of(erasePlain(rows, isPreview)));
    if (isPreview) {
      reach
          .views()
          .forEach(view -> effects.add(new ErasureEffect(nameOf(view), ErasureEffect.REFRESH, 0)));
      return effects;
    }
    try {
      HlcTimestamp deletedAt = calls.now();
      // Tells restores to leave the rows out, and keeps dropped tables that may still have them
      // from being undropped.
      rows.prefix().ifPresent(prefix -> calls.record(root, List.of(prefix), deletedAt));
      reach.erased().forEach(table -> calls.markDropped(table.spec()));
      effects.addAll(replaceViews());
      if (isTransactional) {
        new Sweep(this).run(rows);
      }
      checkUnchanged();
      return effects;
    } catch (SqlException e) {
      String message =
          "the rows are deleted, but their erasure is unfinished; run it again. The cause: "
              + SqlErrors.toRefusal(e).message();
      throw SqlState.STATEMENT_COMPLETION_UNKNOWN
          .error("%s", message)
          .causedBy(Refusal.of(RefusalCode.OUTCOME_UNKNOWN, message));
    }
  }

  private List<ErasureEffect> delete(NamedRows rows, boolean isPreview) {
    Multiset<Map.Entry<Table, String>> counts = LinkedHashMultiset.create();
    transact((context, transaction) -> {
      counts.clear();
      reach
          .changed()
          .forEach(table -> context.locks().lockTable(table.spec(), LockMode.ROW_EXCLUSIVE));
      // The locks keep DDL away from now on, but it may have come since the reach was computed.
      checkUnchanged();
      RowWriter writer = new RowWriter(engine.library(), context);
      writer.cascade(
          reach::actionOf,
          (table, isDeleted) ->
              counts.add(Map.entry(table, isDeleted ? ErasureEffect.ERASE : ErasureEffect.DETACH)));
      EditBatcher edits = writer.edit(rows.table());
      RowLocker locker = new RowLocker(transaction, rows.table());
      for (var found = rows.find(context); found.hasNext(); ) {
        locker
            .lockForEdit(Batches.take(found), RowLockMode.KEY_WRITE)
            .forEach(row -> row.filter(rows.filter()).ifPresent(edits::delete));
      }
      edits.finish();
      writer.finish();
      transaction.runDeferredChecks();
      if (!isPreview) {
        transaction.commit();
      }
    });
    List<ErasureEffect> effects = new ArrayList<>();
    for (Map.Entry<Table, String> each : counts.elementSet()) {
      String name = nameOf(each.getKey());
      effects.add(new ErasureEffect(name, each.getValue(), counts.count(each)));
      Event event = each.getValue().equals(ErasureEffect.ERASE) ? Event.DELETE : Event.UPDATE;
      if (isPreview && each.getKey().hasTriggerOn(event)) {
        effects.add(new ErasureEffect(name, ErasureEffect.SKIP_TRIGGERS, counts.count(each)));
      }
    }
    return effects.isEmpty()
        ? List.of(new ErasureEffect(nameOf(rows.table()), ErasureEffect.ERASE, 0))
        : effects;
  }

  private ErasureEffect erasePlain(NamedRows rows, boolean isPreview) {
    AtomicLong count = new AtomicLong();
    if (isPreview) {
      transact((context, transaction) -> count.set(Iterators.size(rows.find(context))));
    } else {
      count.set(calls.erasePrefix(rows.table().spec(), rows.prefix().orElseThrow()));
    }
    return new ErasureEffect(nameOf(rows.table()), ErasureEffect.ERASE, count.get());
  }

  /** Gives each view a new table, which has no past. */
  @CanIgnoreReturnValue
  public List<ErasureEffect> replaceViews() {
    List<ErasureEffect> effects = new ArrayList<>();
    // An earlier run may have emptied these views, and failed before it hid their past.
    reach.emptyViews().forEach(this::hidePast);
    for (Table planned : reach.views()) {
      boolean isRefreshed = tryRefresh(planned);
      if (!isRefreshed) { // Without locks, because the view's owner could hold them.
        transact(
            store,
            StoreLocks.IGNORED,
            checkCancelled,
            (context, transaction) -> {
              MaterializedViews.empty(engine.library(), context, current(planned));
              transaction.commit();
            });
      }
      hidePast(current(planned));
      effects.add(
          new ErasureEffect(
              nameOf(planned), isRefreshed ? ErasureEffect.REFRESH : ErasureEffect.EMPTY, 0));
    }
    return effects;
  }

  private void hidePast(Table view) {
    calls.record(view, List.of(ANY_ROW), calls.now());
    calls.markDropped(view.spec());
  }

  /**
   * Refreshes a view. Returns false if the view itself is the obstacle, for example because its
   * query fails or takes too long, so that the caller empties it. Two failures are no reason for
   * that, and throw: the cancellation of the erasure, and an outage, which shows as a refusal that
   * is transient or has an unknown outcome.
   */
  private boolean tryRefresh(Table planned) {
    TimeLimit limit = TimeLimit.in(REFRESH_MAX, engine.ticker());
    Runnable check =
        () -> {
          checkCancelled.run();
          if (limit.isExpired()) {
            throw SqlState.QUERY_CANCELED.error("the refresh takes too long");
          }
        };
    try {
      transact(
          viewStore,
          viewStore.locks(),
          check,
          (context, transaction) -> {
            context.locks().lockTable(current(planned).spec(), LockMode.EXCLUSIVE);
            // Looks the view up again, because a refresh may have replaced its table during the
            // wait for the lock.
            Table view = current(planned);
            transaction.closeTable(view);
            Refresh.run(engine.library(), context, view);
            transaction.commit();
          });
      return true;
    } catch (SqlException e) {
      checkCancelled.run();
      if (e.refusal()
          .filter(cause -> Waiter.isTransient(cause) || cause.kind() == RefusalKind.UNKNOWN)
          .isPresent()) {
        throw e;
      }
      return false;
    }
  }

  /**
   * Fails if the erasure now reaches other tables or views than it planned for. A new index or a
   * rewrite may have copied the rows, and a new foreign key leads to other tables.
   *
   * <p>The stored tables, with their indexes, must be exactly the same. Views are compared by the
   * ids of their definitions, which a refresh keeps. There may be fewer than planned, because a
   * view that was emptied no longer counts, but no new one.
   */
  private void checkUnchanged() {
    Reach now =
        new Reach(schema(), current(reach.root()), reach.isInDomain(), reach.erasesOthers());
    if (!Lists.transform(now.specs(), TableSpec::id)
            .equals(Lists.transform(reach.specs(), TableSpec::id))
        || !Lists.transform(reach.views(), Table::id)
            .containsAll(Lists.transform(now.views(), Table::id))) {
      throw changed();
    }
  }

  private Table current(Table table) {
    return schema()
        .table(table.spec().name())
        .filter(found -> found.oid() == table.oid())
        .orElseThrow(Cascade::changed);
  }

  private Schema schema() {
    return engine.schemaOf(store.tables()).around(reach.root().spec().name());
  }

  private static SqlException changed() {
    return SqlState.SERIALIZATION_FAILURE.error("the schema has changed during the erasure");
  }

  /** Runs work in a transaction, and again after a conflict. */
  public void transact(BiConsumer<Context, SqlTransaction> work) {
    transact(store, store.locks(), checkCancelled, work);
  }

  private void transact(
      Store through, StoreLocks locks, Runnable check, BiConsumer<Context, SqlTransaction> work) {
    for (int attempt = 1; ; attempt++) {
      try {
        engine.transact(through, locks, reach.root().spec().name(), check, work);
        return;
      } catch (SqlException e) {
        if (!(e.state() == SqlState.SERIALIZATION_FAILURE
                || e.state() == SqlState.DEADLOCK_DETECTED)
            || attempt == ATTEMPTS_MAX) {
          throw e;
        }
      }
    }
  }

  private static String nameOf(Table table) {
    return SqlObject.textOf(table.schema(), table.name());
  }
}
