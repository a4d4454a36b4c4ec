package dev.isochrone.cli.command;

import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import java.time.Duration;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options that say where the cluster is, and how long a request to it may take. */
public final class ClusterOptions {
  static final int TIMEOUT_SECONDS = 10;

  @Mixin private EndpointOptions endpoints = new EndpointOptions();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "Timeout of each request (default: ${DEFAULT-VALUE}).")
  private int timeoutSeconds;

  public ClusterOptions() {
    this(TIMEOUT_SECONDS);
  }

  ClusterOptions(int timeoutSeconds) {
    this.timeoutSeconds = timeoutSeconds;
  }

  /** Connects a client as the options say; the caller closes it. */
  public IsochroneClient connect() throws InputException, RefusedException {
    return EndpointOptions.connect(config());
  }

  /**
   * Connects a client for a caller in this region, so that the client asks that region's nodes
   * first.
   */
  IsochroneClient connectFrom(Region region) throws InputException, RefusedException {
    return EndpointOptions.connect(config().withRegion(region));
  }

  public EndpointOptions endpoints() {
    return endpoints;
  }

  public Duration timeout() throws InputException {
    if (timeoutSeconds < 1) {
      throw new InputException("--timeout " + timeoutSeconds + ": must be at least 1 second");
    }
    return Duration.ofSeconds(timeoutSeconds);
  }

  private ClientConfig config() throws InputException {
    Duration timeout = timeout();
    return endpoints.clientConfig().withTimeout(timeout);
  }
}
