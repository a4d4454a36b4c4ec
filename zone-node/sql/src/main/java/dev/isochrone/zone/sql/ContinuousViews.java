package dev.isochrone.zone.sql;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.table.TableName;
import dev.isochrone.server.Stalls;
import dev.isochrone.server.Threads;
import dev.isochrone.server.access.Caller;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.view.Progress;
import dev.isochrone.sql.view.ViewKeeper;
import dev.isochrone.sql.view.ViewStep;
import dev.isochrone.zone.feature.NodeTasks;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * Keeps continuous views up to date: materialized views that follow the changes of their source. A
 * <b>step</b> applies the newest changes to one view. A view stores how far it has come in a row,
 * its {@link Progress}, and the node that leads the partition of that row runs the view's steps.
 * Thread-safe; never blocks.
 */
public final class ContinuousViews implements AutoCloseable {

  private static final int THREADS_MAX = 4;
  private static final int WAITING_MAX = 4_096;

  private final NodeStores stores;
  private final Engine engine;
  private final Caller node;
  private final Stalls stalls;
  private final ExecutorService threads;

  /** By the OIDs of the views. Only the thread of {@link #tick} uses it. */
  private final Map<Integer, Task> tasks = new HashMap<>();

  /** {@code node} is the caller with the node's own rights. */
  public ContinuousViews(NodeStores stores, Engine engine, Caller node) {
    this.stores = stores;
    this.engine = engine;
    this.node = node;
    this.stalls = stores.context().node().stalls();
    this.threads =
        Threads.workers(
            "sql-views-" + stores.context().node().self().id(), THREADS_MAX, WAITING_MAX);
  }

  /** Starts a step of each view that has none under way. */
  public void tick() {
    List<Table> views =
        engine.schemaOf(stores.tables()).continuousViews().stream()
            .filter(this::isLedHere)
            .toList();
    Set<Integer> oids = views.stream().map(Table::oid).collect(Collectors.toSet());
    tasks.entrySet().removeIf(each -> !oids.contains(each.getKey()) && each.getValue().tryEnd());
    views.forEach(view -> tasks.computeIfAbsent(view.oid(), any -> new Task()).start(view));
  }

  private boolean isLedHere(Table view) {
    TableName state = view.materialization().orElseThrow().state().spec().name();
    return stores
        .context()
        .gateway()
        .findHomeLeader(state, new KeyForm.Typed(Progress.KEY))
        .filter(leader -> leader.id().equals(stores.context().node().self().id()))
        .isPresent();
  }

  private void checkOpen() {
    if (threads.isShutdown()) {
      throw SqlState.ADMIN_SHUTDOWN.error("the node is stopping");
    }
  }

  /** Runs the steps of one view, one at a time. */
  private final class Task {
    private final Store store = stores.storeOf(node);
    private final ViewKeeper keeper =
        new ViewKeeper(
            engine.library(),
            engine::context,
            store,
            engine.newWorkspace(store, ContinuousViews.this::checkOpen),
            engine.ticker(),
            ContinuousViews.this::checkOpen);

    /** True while a step is queued or runs, and for good once the task has ended. */
    private final AtomicBoolean isRunning = new AtomicBoolean();

    /**
     * The name under which failures are reported to {@code stalls}, and so to {@code isochrone
     * status}.
     */
    private volatile String work = "";

    void start(Table view) {
      if (isRunning.compareAndSet(false, true)) {
        try {
          threads.execute(() -> run(view));
        } catch (RejectedExecutionException e) {
          isRunning.set(false);
        }
      }
    }

    /** Ends the task for good, unless a step is under way. Returns whether it has ended. */
    boolean tryEnd() {
      boolean isIdle = isRunning.compareAndSet(false, true);
      if (isIdle) {
        stalls.clear(work);
        store.locks().close();
      }
      return isIdle;
    }

    /**
     * Takes one step. If that took longer than a tick, the view is behind, and the next step starts
     * at once.
     */
    private void run(Table view) {
      work = "the continuous view " + view.spec().label();
      boolean isBehind = false;
      try {
        TimeLimit tick = TimeLimit.in(NodeTasks.TICK, engine.ticker());
        ViewStep.Result result = keeper.advance(view);
        isBehind = result == ViewStep.Result.APPLIED && tick.isExpired();
        if (result != ViewStep.Result.NEEDS_REFRESH) {
          stalls.clear(work);
        }
      } catch (SqlException e) {
        stalls.onFailure(work, causeOf(e, view));
      } catch (RuntimeException e) {
        stalls.onFailure(work, Stalls.Cause.of(e));
      } finally {
        isRunning.set(false);
      }
      if (isBehind) {
        start(view);
      }
    }
  }

  /**
   * Describes an error for the node's status. It leaves out the message, which may quote values.
   */
  private static Stalls.Cause causeOf(SqlException error, Table view) {
    String text =
        "SQLSTATE %s, %s"
            .formatted(error.state().code(), error.state().name().toLowerCase(Locale.ROOT));
    // A conflict (SQLSTATE class 40), or a refusal that is not final, may pass by itself. Any other
    // error needs a person.
    boolean mayPass =
        error.state().code().startsWith("40")
            || error.refusal().filter(refusal -> refusal.kind() != RefusalKind.NEVER).isPresent();
    return mayPass
        ? Stalls.Cause.waiting(text)
        : new Stalls.Cause(
            text,
            "REFRESH MATERIALIZED VIEW %s shows the error. Correct the rows of its source, and the view catches up by itself"
                .formatted(view.name()),
            /* isFailure= */ true);
  }

  /** Steps that are under way end at their next wait; an interrupt could damage the store. */
  @Override
  public void close() {
    threads.shutdown();
  }
}
