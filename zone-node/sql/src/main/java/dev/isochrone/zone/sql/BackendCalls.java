package dev.isochrone.zone.sql;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.sql.activity.Backend;
import dev.isochrone.sql.activity.ObservedStatement;
import dev.isochrone.sql.activity.Signal;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/**
 * Lists and signals the <b>backends</b> of any node, this one included. As in PostgreSQL's {@code
 * pg_stat_activity}, a backend is a session of SQL, or a transaction without one. Thread-safe;
 * calls end within seconds.
 */
public interface BackendCalls {
  /**
   * Lists the session with this pid, or without a pid all backends of the node. In the latter case,
   * a node other than this one leaves out the backends that neither hold nor await a lock.
   */
  CompletableFuture<Outcome<List<Backend>>> list(NodeEntry node, OptionalInt pid);

  /** The sessions in the database with this OID. */
  CompletableFuture<Outcome<List<Backend>>> listIn(NodeEntry node, int database);

  /** The frequent statements in the database with this OID. */
  CompletableFuture<Outcome<List<ObservedStatement>>> listStatements(NodeEntry node, int database);

  /** Completes with false if the session has ended. */
  CompletableFuture<Outcome<Boolean>> signal(NodeEntry node, Backend session, Signal signal);
}
