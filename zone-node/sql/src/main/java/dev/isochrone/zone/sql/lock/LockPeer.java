package dev.isochrone.zone.sql.lock;

import dev.isochrone.model.NodeId;
import dev.isochrone.sql.store.LockName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The calls that a node makes to the {@link LockKeeper} of another node, or to its own. Each node
 * has a <b>keeper</b>, which stores claims on table and advisory locks in memory, and votes on
 * requests for them. <b>Strong</b> claims are those with other modes than the weak ones of ordinary
 * reads and writes. Each future completes, and is empty if the node was silent.
 */
public interface LockPeer {
  /**
   * What a node tells another one that starts, and so has lost its claims.
   *
   * @param claims the strong claims of the answering node's sessions, and those of others on tables
   * @param visited the tables that the answering node uses as a guest, from outside their homes
   */
  record Collected(List<Claim> claims, List<LockName> visited) {}

  /** Stores a claim, and answers once its request is decided, or the patience has run out. */
  CompletableFuture<Optional<Vote>> ask(Claim claim, Duration patience);

  /** Stores or renews claims. */
  CompletableFuture<Optional<Receipt>> publish(List<Claim> claims);

  /** Asks for the claims that a keeper which has just started must know. */
  CompletableFuture<Optional<Collected>> collect();

  /**
   * Lists the last claims that have <b>skipped</b> nodes, also released ones. A strong lock does
   * not wait for a silent node for good, but skips it. That node may go on writing, so the leaders
   * use these claims to refuse its writes.
   */
  CompletableFuture<Optional<List<Claim>>> fences();

  /** Notes a guest of a table, and answers with the table's strong claims. */
  CompletableFuture<Optional<List<Claim>>> visit(NodeId guest, LockName table);
}
