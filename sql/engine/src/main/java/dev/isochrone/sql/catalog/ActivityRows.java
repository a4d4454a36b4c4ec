package dev.isochrone.sql.catalog;

import com.google.common.collect.Maps;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Murmur3;
import dev.isochrone.model.bytes.Utf8;
import dev.isochrone.sql.access.Authority;
import dev.isochrone.sql.access.ClusterRoles;
import dev.isochrone.sql.activity.Backend;
import dev.isochrone.sql.activity.Backends;
import dev.isochrone.sql.activity.LockState;
import dev.isochrone.sql.activity.SessionActivity;
import dev.isochrone.sql.activity.WaitGraph;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.Overloads;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.Database;
import dev.isochrone.sql.type.SqlArray;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The rows of {@code pg_stat_activity} and {@code pg_stat_statements}, and the functions that go
 * with them. Without the right to monitor, users see only their own activity.
 *
 * <p>A <b>backend</b> is a session, or a transaction without a session. The <b>shape</b> of a
 * statement is the text under which its calls are counted.
 */
final class ActivityRows {
  private ActivityRows() {}

  static void define(Overloads functions) {
    functions.scalar(
        "pg_blocking_pids(int4) int4[] volatile",
        call ->
            SqlArray.of(
                graph(Visible.of(call).context()).blockersOf((int) call.integer(0)).stream()
                    .map(Integer::longValue)
                    .toList()));
    functions.scalar(
        "pg_backend_pid() int4", call -> (long) Visible.of(call).context().activity().pid());
    functions.scalar(
        "pg_stat_statements_reset() int8 volatile",
        call -> {
          Context context = Visible.of(call).context();
          return context.activity().node().forget(context.user());
        });
  }

  /**
   * Fills {@code pg_stat_activity} with the sessions of this node, and with those backends of all
   * nodes that wait, make others wait, or have advisory locks.
   */
  static void sessions(Visible visible, Rows rows) {
    Context context = visible.context();
    WaitGraph graph = graph(context);
    String here = backends(context).node();
    Map<Integer, Database> databases =
        Maps.uniqueIndex(visible.schema().databases(), Database::oid);
    for (Backend backend : visibleBackends(context)) {
      SessionActivity.Now now = backend.now();
      Optional<LockState.Lock> awaited = backend.locks().awaited();
      if ((backend.isSession() && backend.node().equals(here))
          || graph.waitsOrBlocks(backend.pid())
          || backend.locks().locks().stream().anyMatch(lock -> lock.kind().isAdvisory())) {
        rows.add()
            .set("pid", backend.pid())
            .set("datid", ifSession(backend, backend.database()))
            .set(
                "datname",
                Optional.ofNullable(databases.get(backend.database())).map(Database::name))
            .set("usename", ifSession(backend, backend.user()))
            .set("application_name", now.application())
            .set("backend_start", ifSession(backend, backend.start()))
            .set("xact_start", now.transactionStart())
            .set("query_start", now.statementStart())
            .set("state", now.state())
            .set("query_id", idOf(now.shape()))
            .set("query", now.shape())
            .set("backend_type", backend.type())
            .set("wait_event_type", awaited.map(any -> "Lock").or(() -> ifIdle(now, "Client")))
            .set(
                "wait_event",
                awaited.map(lock -> lock.kind().waitEvent()).or(() -> ifIdle(now, "ClientRead")))
            .set("state_change", ifSession(backend, now.since()))
            .set("node", backend.node());
      }
    }
  }

  static <T> Optional<T> ifSession(Backend backend, T value) {
    return backend.isSession() ? Optional.of(value) : Optional.empty();
  }

  private static Optional<String> ifIdle(SessionActivity.Now now, String word) {
    return now.state().startsWith("idle") ? Optional.of(word) : Optional.empty();
  }

  static Backends backends(Context context) {
    return context.store().backends(context.activity().node(), context::checkCancelled);
  }

  static List<Backend> visibleBackends(Context context) {
    Predicate<String> canSee = users(context);
    return graph(context).backends().stream().filter(each -> canSee.test(each.user())).toList();
  }

  /**
   * The backends of all nodes, and who waits for whom. The nodes are asked only once for each
   * statement, so that the views which it joins agree.
   */
  private static WaitGraph graph(Context context) {
    return context.activity().backends(() -> askNodes(context));
  }

  private static List<Backend> askNodes(Context context) {
    Backends.Listing listing = backends(context).list(asksOtherRegions(context));
    warn(context, listing.failures());
    return listing.backends();
  }

  static boolean asksOtherRegions(Context context) {
    return !context.setting("isochrone.regions").equals(Optional.of("local"));
  }

  static void warn(Context context, List<String> failures) {
    failures.forEach(failure -> context.notice(SqlState.WARNING.error("%s", failure)));
  }

  static void statements(Visible visible, Rows rows) {
    Predicate<String> canSee = users(visible.context());
    visible
        .context()
        .activity()
        .node()
        .statements()
        .forEach((statement, totals) -> {
          if (canSee.test(statement.user())) {
            rows.add()
                .set("usename", statement.user())
                .set("queryid", idOf(statement.shape()))
                .set("query", statement.shape())
                .set("calls", totals.calls())
                .set("errors", totals.errors())
                .set("rows", totals.rows())
                .set("total_exec_time", totals.nanos() / 1e6)
                .set("mean_exec_time", totals.nanos() / 1e6 / Math.max(1, totals.calls()))
                .set("max_exec_time", totals.longestNanos() / 1e6)
                .set("round_trips", totals.roundTrips());
          }
        });
  }

  /** Returns a test of whether the session may see the activity of a user. */
  static Predicate<String> users(Context context) {
    Authority authority = context.authority();
    return authority.may(Action.MONITOR) || authority.actsAs(ClusterRoles.READ_STATS)
        ? any -> true
        : user -> !user.isEmpty() && (user.equals(context.user()) || authority.actsAs(user));
  }

  /** Returns the {@code query_id} of a statement, which is the same on all nodes. */
  private static long idOf(String shape) {
    return Murmur3.of(Bytes.wrap(Utf8.encode(shape))).low();
  }
}
