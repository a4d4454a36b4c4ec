package dev.isochrone.cli.command;

import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The --endpoints option and its defaults, with the options for credentials and the directory
 * cache.
 */
public final class EndpointOptions {
  @Option(
      names = "--endpoints",
      paramLabel = "HOST:PORT",
      split = ",",
      defaultValue = "${env:ISOCHRONE_ENDPOINTS:-127.0.0.1:7400}",
      description =
          "Addresses of some of the cluster's nodes (default: ISOCHRONE_ENDPOINTS, else"
              + " 127.0.0.1:7400).")
  private List<String> endpoints = List.of();

  @Option(
      names = "--directory-cache",
      paramLabel = "FILE",
      defaultValue = "${env:ISOCHRONE_REMEMBER:-}",
      description =
          "Cache the cluster directory in this file, so that the command finds the cluster"
              + " even if no endpoint responds (default: ISOCHRONE_REMEMBER, else no cache). Also: --remember.")
  private String directoryCache = "";

  /** The older name of {@code --directory-cache}. */
  @Option(names = "--remember", hidden = true)
  private @Nullable String remember;

  @Mixin private TlsOptions tls = new TlsOptions();

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      defaultValue = "${env:ISOCHRONE_TOKEN_FILE:-}",
      description =
          "The file with the caller's token (default: ISOCHRONE_TOKEN_FILE, else the one that 'isochrone login' wrote, if any).")
  private String tokenFile = "";

  /**
   * Connects a client.
   *
   * @throws RefusedException no node responded; the message says what to check first
   */
  public static IsochroneClient connect(ClientConfig config) throws RefusedException {
    try {
      return IsochroneClient.connect(config);
    } catch (RefusedException e) {
      Refusal refusal = e.refusal();
      if (refusal.code() != RefusalCode.HOME_UNREACHABLE) {
        throw e;
      }
      throw Refusal.later(
              refusal.code(),
              refusal.message()
                  + ". Check that the cluster is running and that --endpoints or ISOCHRONE_ENDPOINTS"
                  + " names its nodes. For a cluster of 'isochrone local up', run: . DIR/env",
              Duration.ZERO)
          .asException();
    }
  }

  /** Returns a client configuration with these endpoints and options. */
  public ClientConfig clientConfig() throws InputException {
    TokenFile token = tokenFile();
    return token.isInUse() ? token.applyTo(loginConfig()) : tls.applyTo(withoutCredentials());
  }

  /**
   * Returns a client configuration without a token, for a caller that need not have a certificate.
   */
  public ClientConfig loginConfig() throws InputException {
    return tls.applyWithOptionalCertificate(withoutCredentials());
  }

  public TokenFile tokenFile() throws InputException {
    return tokenFile.isEmpty()
        ? TokenFile.ofEndpoint(withoutCredentials().endpoints().get(0))
        : new TokenFile(Path.of(tokenFile), /* isNamed= */ true);
  }

  TlsOptions tls() {
    return tls;
  }

  private ClientConfig withoutCredentials() throws InputException {
    ClientConfig config;
    try {
      config = ClientConfig.forEndpoints(endpoints.toArray(String[]::new));
    } catch (IllegalArgumentException e) {
      throw new InputException(
          "--endpoints " + String.join(",", endpoints) + ": not HOST:PORT, such as 127.0.0.1:7400");
    }
    String cache = remember == null ? directoryCache : remember;
    return cache.isEmpty() ? config : config.withDirectoryCache(Path.of(cache).toAbsolutePath());
  }
}
