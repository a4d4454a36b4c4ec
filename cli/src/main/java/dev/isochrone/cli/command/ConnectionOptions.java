package dev.isochrone.cli.command;

import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import java.util.Set;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@link ClusterOptions}, and the caller's region. */
public final class ConnectionOptions {
  @Mixin private final ClusterOptions cluster;

  @Option(
      names = "--region",
      paramLabel = "REGION",
      defaultValue = "${env:ISOCHRONE_REGION:-}",
      description =
          "The caller's region, which serves nearby reads (default: ISOCHRONE_REGION, else the"
              + " region of the first endpoint).")
  private String region = "";

  /** Options with a request timeout of 10 seconds. */
  public ConnectionOptions() {
    this(ClusterOptions.TIMEOUT_SECONDS);
  }

  /**
   * Options with another default timeout, for commands that can wait longer.
   *
   * @param timeoutSeconds default timeout of each request
   */
  public ConnectionOptions(int timeoutSeconds) {
    cluster = new ClusterOptions(timeoutSeconds);
  }

  /** Connects a client as the options say; the caller closes it. */
  public IsochroneClient connect() throws InputException, RefusedException {
    if (region.isEmpty()) {
      return cluster.connect();
    }
    Region nearby = Inputs.region("--region ", region);
    IsochroneClient client = connectFrom(nearby);
    Set<Region> regions = client.directory().regions().keySet();
    if (!regions.contains(nearby)) {
      client.close();
      throw new InputException("--region " + nearby + ": the cluster's regions are " + regions);
    }
    return client;
  }

  /**
   * Connects a client whose caller region is {@code region}, so that it asks that region's nodes
   * first.
   */
  public IsochroneClient connectFrom(Region region) throws InputException, RefusedException {
    return cluster.connectFrom(region);
  }

  /** The certificates and the token, for connections to the port for SQL. */
  public ClientConfig clientConfig() throws InputException {
    return cluster.endpoints().clientConfig();
  }

  /** Whether the options name an authority or a certificate. */
  public boolean hasTls() throws InputException {
    ClientConfig config = cluster.endpoints().clientConfig();
    return config.tls().isPresent() || config.authority().isPresent();
  }

  /** The options for TLS, for calls that don't use a client. */
  public TlsOptions tls() {
    return cluster.endpoints().tls();
  }
}
