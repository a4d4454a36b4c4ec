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
  /** The session with a pid, or all backends. Other nodes leave out those without locks. */
  CompletableFuture<Outcome<List<Backend>>> list(NodeEntry node, OptionalInt pid);

  /** The sessions in the database with this OID. */
  CompletableFuture<Outcome<List<Backend>>> listIn(NodeEntry node, int database);

  /** The frequent statements in the database with this OID. */
  CompletableFuture<Outcome<List<ObservedStatement>>> listStatements(NodeEntry node, int database);

  /** Completes with false if the session has ended. */
  CompletableFuture<Outcome<Boolean>> signal(NodeEntry node, Backend session, Signal signal);
}
