package dev.isochrone.zone.sql;

import dev.isochrone.model.Region;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.FollowUsers;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.server.Threads;
import dev.isochrone.server.access.AccessControl;
import dev.isochrone.server.access.Demand;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Tenant;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.session.TenantMove;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a tenant to the region that writes it most, when the controllers say so. That happens in
 * tables whose rows are set to <b>follow their users</b>. The controllers know a tenant only by a
 * <b>token</b>, a hash of its key, which this node looks up in its own sample of recent writes.
 * Thread-safe; never blocks.
 */
public final class TenantMoves implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TenantMoves.class);
  private static final int WAITING_MAX = 4;

  private final NodeStores stores;
  private final Engine engine;
  private final AccessControl access;
  private final IntSupplier pids;
  private final ExecutorService thread;

  /** The pid of the SQL session of the latest move, so that {@code close} can end that session. */
  private volatile int runningPid;

  public TenantMoves(NodeStores stores, Engine engine, AccessControl access, IntSupplier pids) {
    this.stores = stores;
    this.engine = engine;
    this.access = access;
    this.pids = pids;
    this.thread =
        Threads.workers("sql-moves-" + stores.context().node().self().id(), 1, WAITING_MAX);
  }

  /** Begins a move. Refused if this node does not know the token, or has too many moves. */
  public Outcome<Bytes> begin(int tableId, Bytes token, Region from, Region to) {
    Optional<Key> key =
        stores
            .context()
            .gateway()
            .traffic()
            .findTenant(token)
            .map(known -> HomeKeys.withHome(known, from.name()));
    if (key.isEmpty()) {
      return Outcome.refused(
          Refusal.of(RefusalCode.INVALID_REQUEST, "this node knows no such tenant"));
    }
    try {
      thread.execute(() ->
          findFollowing(tableId)
              .ifPresent(table -> run(new TenantMove(new Tenant(table, key.get()), to))));
      return Outcome.done(token);
    } catch (RejectedExecutionException e) {
      return Outcome.refused(
          Refusal.of(RefusalCode.OVERLOADED, "this node is busy with other moves"));
    }
  }

  private Optional<Table> findFollowing(int tableId) {
    return stores
        .context()
        .directory()
        .table(tableId)
        .filter(spec -> spec.placement().followUsers().mode() == FollowUsers.Mode.ON)
        .flatMap(spec -> engine.schemaOf(stores.tables()).table(spec.name()))
        .filter(Tenant::followsUsers);
  }

  /**
   * Runs a move, and audits it. A failure is logged without its message, which may quote values.
   */
  private void run(TenantMove move) {
    runningPid = pids.getAsInt();
    if (thread.isShutdown()) {
      return;
    }
    TableSpec table = move.tenant().table().spec();
    TableGrants grants = new TableGrants(stores.context(), access.callerOfNode());
    NodeStore store = stores.storeOf(grants);
    Demand demand =
        Demand.toChange(Action.OPERATE, "follow-users", "to", move.to())
            .on(grants.demands().table(table))
            .withKeys(max -> List.of(KeyTuple.encode(move.tenant().key())));
    try {
      store.audited("Homes/MoveHome", demand, () -> move.run(store, engine, runningPid));
    } catch (SqlException e) {
      LOG.warn(
          "a tenant of {} could not follow its users to {}: SQLSTATE {}",
          table.name(),
          move.to(),
          e.state().code());
    }
  }

  @Override
  public void close() {
    thread.shutdown();
    engine
        .activity()
        .find(runningPid)
        .ifPresent(
            session -> session.terminate(SqlState.ADMIN_SHUTDOWN.error("the node is stopping")));
  }
}
