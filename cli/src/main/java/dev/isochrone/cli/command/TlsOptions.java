package dev.isochrone.cli.command;

import dev.isochrone.client.ClientConfig;
import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.wire.tls.TlsConfig;
import dev.isochrone.wire.tls.TlsFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/**
 * Options that make a command use TLS. A caller with a token or password needs only the authority.
 */
public final class TlsOptions {
  @Option(
      names = "--tls-ca",
      paramLabel = "FILE",
      defaultValue = "${env:ISOCHRONE_TLS_CA:-}",
      description =
          "Use TLS and trust servers whose certificate this authority signed (default:"
              + " ISOCHRONE_TLS_CA).")
  private String ca = "";

  @Option(
      names = "--tls-cert",
      paramLabel = "FILE",
      defaultValue = "${env:ISOCHRONE_TLS_CERT:-}",
      description = "The client certificate (default: ISOCHRONE_TLS_CERT).")
  private String cert = "";

  @Option(
      names = "--tls-key",
      paramLabel = "FILE",
      defaultValue = "${env:ISOCHRONE_TLS_KEY:-}",
      description = "The private key of the client certificate (default: ISOCHRONE_TLS_KEY).")
  private String key = "";

  /** Returns the client configuration, with TLS if the options are given. */
  public ClientConfig applyTo(ClientConfig client) throws InputException {
    Optional<TlsConfig> files = files();
    if (files.isEmpty()) {
      return client;
    }
    var _ = open(files.get()); // Reports an invalid file before connecting.
    return client.withTls(files.get());
  }

  /**
   * Like {@code applyTo}, but for a caller with a token or password, who may give only the
   * authority.
   */
  public ClientConfig applyWithOptionalCertificate(ClientConfig client) throws InputException {
    return !ca.isEmpty() && cert.isEmpty() && key.isEmpty()
        ? client.withTlsAuthority(Path.of(ca))
        : applyTo(client);
  }

  /** Returns credentials for calls that don't use a client; empty without TLS. */
  public Optional<Credentials> credentials() throws InputException {
    Optional<TlsConfig> files = files();
    return files.isPresent() ? Optional.of(open(files.get())) : Optional.empty();
  }

  private static Credentials open(TlsConfig files) throws InputException {
    try {
      return Credentials.open(files);
    } catch (TlsFileException e) {
      throw new InputException("TLS: " + e.getMessage());
    }
  }

  private Optional<TlsConfig> files() throws InputException {
    List<String> missing =
        Stream.of(
                Map.entry("--tls-ca", ca),
                Map.entry("--tls-cert", cert),
                Map.entry("--tls-key", key))
            .filter(option -> option.getValue().isEmpty())
            .map(Map.Entry::getKey)
            .toList();
    if (missing.isEmpty()) {
      return Optional.of(TlsConfig.ofClient(Path.of(ca), Path.of(cert), Path.of(key)));
    } else if (missing.size() == 3) {
      return Optional.empty();
    }
    throw new InputException(
        "TLS requires --tls-ca, --tls-cert and --tls-key; missing: "
            + String.join(", ", missing)
            + (ca.isEmpty() || missing.size() < 2
                ? ""
                : ". Without a certificate, run 'isochrone login' first"));
  }
}
