package dev.isochrone.zone.sql;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.table.TableName;
import dev.isochrone.server.Threads;
import dev.isochrone.server.access.Caller;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.view.Progress;
import dev.isochrone.sql.view.Step;
import dev.isochrone.sql.view.ViewKeeper;
import dev.isochrone.zone.feature.NodeTasks;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Advances the continuous views whose {@link Progress} is in a partition that this node leads.
 * Thread-safe; never blocks.
 */
public final class ContinuousViews implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ContinuousViews.class);
  private static final int THREADS_MAX = 4;
  private static final int WAITING_MAX = 4_096;

  /** A view is logged each time that it has not advanced for this long. */
  private static final Duration WARNING_PAUSE = Duration.ofMinutes(1);

  private final NodeStores stores;
  private final Engine engine;
  private final Caller node;
  private final ExecutorService threads;

  /** By the OIDs of the views. Only the thread of {@link #tick} uses it. */
  private final Map<Integer, Task> tasks = new HashMap<>();

  /** {@code node} is the caller with the node's own rights. */
  public ContinuousViews(NodeStores stores, Engine engine, Caller node) {
    this.stores = stores;
    this.engine = engine;
    this.node = node;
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
    tasks.keySet().retainAll(views.stream().map(Table::oid).collect(Collectors.toSet()));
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

  private final class Task {
    private final ViewKeeper keeper =
        new ViewKeeper(
            engine.library(),
            engine::context,
            stores.storeOf(node),
            engine.ticker(),
            ContinuousViews.this::checkOpen);
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private TimeLimit nextWarning = TimeLimit.in(WARNING_PAUSE, engine.ticker());

    void start(Table view) {
      if (isRunning.compareAndSet(false, true)) {
        try {
          threads.execute(() -> run(view));
        } catch (RejectedExecutionException e) {
          isRunning.set(false);
        }
      }
    }

    /** It goes on while the view is behind by more than a tick. */
    private void run(Table view) {
      boolean isBehind = false;
      try {
        TimeLimit tick = TimeLimit.in(NodeTasks.TICK, engine.ticker());
        Step.Result result = keeper.advance(view);
        isBehind = result == Step.Result.APPLIED && tick.isExpired();
        if (result != Step.Result.NEEDS_REFRESH) {
          nextWarning = TimeLimit.in(WARNING_PAUSE, engine.ticker());
        }
      } catch (SqlException e) {
        warn(view, "SQLSTATE " + e.state().code());
      } catch (RuntimeException e) {
        warn(
            view,
            e.getClass().getName() + " at " + Arrays.stream(e.getStackTrace()).limit(3).toList());
      } finally {
        isRunning.set(false);
      }
      if (isBehind) {
        start(view);
      }
    }

    /** The message of an error may quote values, which logs must not have. */
    private void warn(Table view, String cause) {
      if (nextWarning.isExpired() && !threads.isShutdown()) {
        nextWarning = TimeLimit.in(WARNING_PAUSE, engine.ticker());
        LOG.warn(
            "the view {} falls behind because of {}; REFRESH MATERIALIZED VIEW shows the error",
            view.spec().name(),
            cause);
      }
    }
  }

  /** Steps that are under way end at their next wait; an interrupt could damage the store. */
  @Override
  public void close() {
    threads.shutdown();
  }
}
