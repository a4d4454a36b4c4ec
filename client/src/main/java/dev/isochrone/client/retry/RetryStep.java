package dev.isochrone.client.retry;

import dev.isochrone.model.Endpoint;
import dev.isochrone.model.refusal.Refusal;
import java.time.Duration;

/** What the client does next with a request that it is sending or retrying. */
public sealed interface RetryStep {
  /** Send the request to this server now. */
  record Send(Endpoint server) implements RetryStep {}

  /**
   * Send the request to this server after a delay, or fail with the refusal if the deadline comes
   * first.
   */
  record SendAfterDelay(Endpoint server, Duration delay, Refusal refusal) implements RetryStep {}

  /** Refresh the outdated directory, preferably from this server, and route the request again. */
  record RefreshDirectory(Endpoint preferredServer, Refusal refusal) implements RetryStep {}

  /**
   * The write's session, by which a partition recognizes a repeated write, expired before the write
   * took effect. Send the write to this server again in a new session.
   */
  record RenewSession(Endpoint server) implements RetryStep {}

  /** Fail the request with this refusal. */
  record Fail(Refusal refusal) implements RetryStep {}
}
