package dev.isochrone.zone.sql;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.server.access.Caller;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Sends statements to the nodes of other regions. Thread-safe; never blocks. */
public interface StatementCalls {
  /** A statement begins its commit within this time after it was sent, or never. */
  Duration AGE_MAX = Duration.ofSeconds(2);

  /** The engine's answer, and what the statement has written. */
  record Answer(Bytes bytes, SessionToken written) {}

  /** Empty if no node of the region is connected. */
  Optional<CompletableFuture<Outcome<Answer>>> send(
      Region home, Caller caller, Bytes statement, boolean isWrite);
}
