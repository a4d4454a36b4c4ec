package dev.isochrone.zone.sql.lock;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The calls between nodes. Each future completes, and is empty if the node was silent. */
public interface LockPeer {
  /** Stores a claim, and answers once its request is decided, or the patience has run out. */
  CompletableFuture<Optional<Vote>> ask(Claim claim, Duration patience);

  /** Stores or renews claims. */
  CompletableFuture<Optional<Receipt>> publish(List<Claim> claims);

  /** The strong claims of the node's own sessions, and those of others on tables. */
  CompletableFuture<Optional<List<Claim>>> collect();
}
