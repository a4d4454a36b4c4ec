package dev.isochrone.zone.sql;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.server.access.Caller;
import dev.isochrone.sql.store.DomainWork;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Sends statements to other nodes. Thread-safe; never blocks. */
public interface StatementCalls {
  /** A statement begins its commit within this time after it was sent, or never. */
  Duration AGE_MAX = Duration.ofSeconds(2);

  /** The engine's answer, and what the statement has written. */
  record Answer(Bytes bytes, SessionToken written) {}

  /** Empty if no node of the region is connected. */
  Optional<CompletableFuture<Outcome<Answer>>> send(
      Region home, Caller caller, Bytes statement, boolean isWrite);

  /**
   * Sends a query to a node of this region. Empty if that is not connected, or if the audit log
   * records reads, which belong in the log of the caller's node.
   */
  Optional<CompletableFuture<Outcome<Answer>>> sendQuery(NodeId to, Caller caller, Bytes query);

  /**
   * Has a node in one of these regions do work on the rows of its domain, at most once. A cancel of
   * the future ends the work.
   *
   * @param hiddenIds the tables to fill, by the ids that the work uses
   * @return an output of a fragment: no rows, or an error
   */
  CompletableFuture<Outcome<Bytes>> delegate(
      List<Region> regions, Caller caller, DomainWork work, Map<Integer, Integer> hiddenIds);
}
