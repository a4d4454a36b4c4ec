package dev.isochrone.zone.sql;

import com.google.common.collect.Maps;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.sql.activity.Backend;
import dev.isochrone.sql.activity.NodeActivity;
import dev.isochrone.zone.transaction.coordinator.Coordinator;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * Lists the backends of this node, as {@code pg_stat_activity} shows them: the sessions of SQL, and
 * the transactions without a session, such as those of gRPC. Thread-safe; never blocks.
 */
public record NodeBackends(NodeId node, NodeActivity activity, Coordinator coordinator) {
  /**
   * The session with a pid; without one, all sessions and the other transactions that lock rows.
   */
  public List<Backend> list(OptionalInt pid) {
    if (pid.isPresent()) {
      return activity.find(pid.getAsInt()).map(session -> session.describe(node.name())).stream()
          .toList();
    }
    // Only a transaction that is open both before and after the look at the sessions certainly
    // belongs to no session.
    Map<TransactionId, Transaction> others =
        new HashMap<>(
            Maps.filterValues(
                coordinator.open(),
                open -> open.locking().isUsed() || !open.locking().waits().holders().isEmpty()));
    List<Backend> all = new ArrayList<>(activity.describe(node.name()));
    all.forEach(session -> session.locks().owners().forEach(others::remove));
    others.keySet().retainAll(coordinator.open().keySet());
    others.forEach((id, other) ->
        all.add(Backend.of(id, "gRPC or internal", ConnectionTransactions.lockStateOf(other))));
    return all;
  }
}
