package dev.isochrone.sql.view;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.table.TableName;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreLocks;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.workspace.Workspace;
import java.time.Duration;
import java.util.function.Function;

/**
 * Keeps one continuous view current: a materialized view that follows the changes of its source
 * table. It applies these changes in a {@code ViewStep}, and refreshes the whole view if a step
 * can't bring it up to date. The view's <b>progress</b> is a stored row that says up to which
 * moment it has the changes.
 *
 * <p>Several keepers of a view do no harm. A keeper writes nothing while the view is locked against
 * writers. Not thread-safe.
 */
public final class ViewKeeper {
  /**
   * The pause between two refreshes, each of which reads the whole source. A new keeper also waits
   * this long, which gives the view's creator time for the first refresh.
   */
  private static final Duration REFRESH_PAUSE = Duration.ofSeconds(10);

  /** The context of a transaction that no session runs. */
  @FunctionalInterface
  public interface Contexts {
    Context of(Store store, SqlTransaction transaction, StoreLocks locks, TableName table);
  }

  private final Library library;
  private final Contexts contexts;
  private final Store store;
  private final Workspace workspace;
  private final Ticker ticker;
  private final Runnable checkCancelled;
  private TimeLimit nextRefresh;

  public ViewKeeper(
      Library library,
      Contexts contexts,
      Store store,
      Workspace workspace,
      Ticker ticker,
      Runnable checkCancelled) {
    this.library = library;
    this.contexts = contexts;
    this.store = store;
    this.workspace = workspace;
    this.ticker = ticker;
    this.checkCancelled = checkCancelled;
    this.nextRefresh = TimeLimit.in(REFRESH_PAUSE, ticker);
  }

  /** Advances the view once, or throws {@code SqlException}. */
  public ViewStep.Result advance(Table view) {
    ViewStep.Result result;
    try {
      result = inTransaction(view, context -> ViewStep.run(library, context, view));
    } catch (SqlException e) {
      if (!isLasting(e)) {
        throw e;
      }
      result = ViewStep.Result.NEEDS_REFRESH; // The row that caused the error may be gone by now.
    }
    if (result != ViewStep.Result.NEEDS_REFRESH || !nextRefresh.isExpired()) {
      return result;
    }
    try {
      return inTransaction(view, context -> refresh(context, view));
    } finally {
      nextRefresh = TimeLimit.in(REFRESH_PAUSE, ticker);
    }
  }

  private ViewStep.Result refresh(Context context, Table view) {
    // This read only locks the progress, which must be locked before the view.
    var _ = Progress.read(context.transaction(), view.materialization().orElseThrow(), Guard.LOCK);
    if (!ViewStep.tryLock(context, view)) {
      return ViewStep.Result.NEEDS_REFRESH;
    }
    Refresh.run(library, context, view);
    return ViewStep.Result.APPLIED;
  }

  /**
   * Whether the same step would fail again, because of its values, a unique index or its size.
   * These are the SQLSTATE classes 0A (not supported), 2x (such as bad data and violated
   * constraints) and 54 (limit exceeded), and 53200 (out of memory).
   */
  private static boolean isLasting(SqlException error) {
    return error.state().code().matches("(0A|2.|54)...|53200");
  }

  private <T> T inTransaction(Table view, Function<Context, T> work) {
    SqlTransaction transaction = SqlTransaction.begin(store, workspace, checkCancelled);
    Context context = contexts.of(store, transaction, store.locks(), view.spec().name());
    try {
      T result = work.apply(context);
      transaction.commit();
      return result;
    } finally {
      context.memory().release();
      transaction.rollBack();
      context.locks().rollBackTo(0);
    }
  }
}
