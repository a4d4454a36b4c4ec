package dev.isochrone.sql.catalog;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Murmur3;
import dev.isochrone.model.bytes.Utf8;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.sql.activity.SessionActivity;
import dev.isochrone.sql.function.Overloads;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.type.SqlArray;
import java.util.List;
import java.util.function.Predicate;

/** What the sessions of this node do. Without the right to monitor, users see only their own. */
final class ActivityRows {
  private ActivityRows() {}

  static void define(Overloads functions) {
    functions.scalar(
        "pg_blocking_pids(int4) int4[] volatile",
        call ->
            SqlArray.of(
                blockers(
                    Visible.of(call).context().activity().node().sessions(), call.<Long>get(0))));
    functions.scalar(
        "pg_backend_pid() int4", call -> (long) Visible.of(call).context().activity().pid());
    functions.scalar(
        "pg_stat_statements_reset() int8 volatile",
        call -> {
          Context context = Visible.of(call).context();
          return context.activity().node().forget(context.user());
        });
  }

  private static List<Long> blockers(List<SessionActivity> sessions, long pid) {
    List<TransactionId> holders =
        sessions.stream()
            .filter(session -> session.pid() == pid)
            .flatMap(session -> session.owner().stream())
            .flatMap(owner -> owner.blockers().stream())
            .toList();
    return sessions.stream()
        .filter(
            session -> session.owner().filter(owner -> holders.contains(owner.id())).isPresent())
        .map(session -> (long) session.pid())
        .toList();
  }

  static void sessions(Visible visible, Rows rows) {
    Predicate<String> canSee = users(visible.context());
    for (SessionActivity session : visible.context().activity().node().sessions()) {
      SessionActivity.Now now = session.now();
      if (canSee.test(session.user())) {
        rows.add()
            .set("pid", session.pid())
            .set("usename", session.user())
            .set("application_name", now.application())
            .set("backend_start", session.start())
            .set("xact_start", now.transactionStart())
            .set("query_start", now.statementStart())
            .set("state", now.state())
            .set("query_id", idOf(now.shape()))
            .set("query", now.shape());
      }
    }
  }

  static void statements(Visible visible, Rows rows) {
    Predicate<String> canSee = users(visible.context());
    visible
        .context()
        .activity()
        .node()
        .statements()
        .forEach(
            (statement, totals) -> {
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

  private static Predicate<String> users(Context context) {
    return context.store().canMonitor() ? any -> true : context.user()::equals;
  }

  /** The same on all nodes. */
  private static long idOf(String shape) {
    return Murmur3.of(Bytes.wrap(Utf8.encode(shape))).low();
  }
}
