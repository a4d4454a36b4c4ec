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

/**
 * Lets another node run a statement of SQL for this one, usually a node in the home region of the
 * statement's rows. Statements and answers are bytes that the SQL engine encodes. Thread-safe;
 * never blocks.
 */
public interface StatementCalls {
  /** A statement begins its commit within this time after it was sent, or never. */
  Duration AGE_MAX = Duration.ofSeconds(2);

  /** The engine's answer, and what the statement has written. */
  record Answer(Bytes bytes, SessionToken written) {}

  /**
   * Sends a statement to a node of another region. Empty if no node of that region is connected.
   */
  Optional<CompletableFuture<Outcome<Answer>>> send(
      Region home, Caller caller, Bytes statement, boolean isWrite);

  /**
   * Sends a query to a node of this region. Empty if that is not connected, or if the audit log
   * records reads, which belong in the log of the caller's node.
   */
  Optional<CompletableFuture<Outcome<Answer>>> sendQuery(NodeId to, Caller caller, Bytes query);

  /**
   * Has a node in one of these regions do DDL's work on the rows of its residency domain, which
   * this node may not read. For example, that node fills a new index. The work runs at most once,
   * and a cancel of the future ends it.
   *
   * @param regions regions of that domain
   * @param hiddenIds the hidden tables to fill, by the table ids that the work uses
   * @return no rows or an error, encoded like the output of a query's fragment
   */
  CompletableFuture<Outcome<Bytes>> delegate(
      List<Region> regions, Caller caller, DomainWork work, Map<Integer, Integer> hiddenIds);
}
