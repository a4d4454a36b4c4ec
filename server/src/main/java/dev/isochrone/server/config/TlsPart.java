package dev.isochrone.server.config;

import static dev.isochrone.server.config.YamlFile.required;

import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.wire.tls.TlsConfig;
import dev.isochrone.wire.tls.TlsFileException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings in a server's configuration file. Paths are relative to the configuration file.
 *
 * @param ca the certificate authorities of servers
 * @param cert the server's certificate
 * @param key the server's private key
 * @param clientCa the certificate authorities of clients; absent: the same as {@code ca}
 * @param serverNames the alternative names in certificates by which servers recognise each other;
 *     {@code *} is a wildcard
 * @param crl lists of revoked certificates
 */
public record TlsPart(
    String ca,
    String cert,
    String key,
    @Nullable String clientCa,
    @Nullable List<String> serverNames,
    @Nullable String crl) {
  public TlsPart {
    required(ca, "ca");
    required(cert, "cert");
    required(key, "key");
  }

  /** Resolves the paths relative to this configuration file. */
  public TlsConfig config(Path file) {
    return new TlsConfig(
        file.resolveSibling(ca),
        file.resolveSibling(cert),
        file.resolveSibling(key),
        Optional.ofNullable(clientCa).map(file::resolveSibling),
        Objects.requireNonNullElse(serverNames, List.of()),
        Optional.ofNullable(crl).map(file::resolveSibling));
  }

  /**
   * Resolves a server's TLS settings and checks that the files are valid.
   *
   * @param part absent: the server uses plaintext
   * @param hosts addresses on which the server will listen; unknown hosts are reported later, when
   *     the server starts to listen
   * @throws ConfigException if a file is invalid, or a host is not a loopback address and there is
   *     no TLS
   */
  public static Optional<TlsConfig> of(Path file, @Nullable TlsPart part, List<String> hosts)
      throws ConfigException {
    if (part == null) {
      for (String host : hosts) {
        requireLoopback(file, host);
      }
      return Optional.empty();
    }
    TlsConfig config = part.config(file);
    try {
      Credentials.checkServer(config);
    } catch (TlsFileException e) {
      throw ConfigException.in(file, "tls: " + e.getMessage());
    }
    return Optional.of(config);
  }

  private static void requireLoopback(Path file, String host) throws ConfigException {
    try {
      if (!InetAddress.getByName(host).isLoopbackAddress()) {
        throw ConfigException.in(
            file,
            host
                + " is reachable from other machines, but TLS is not configured: add tls: {ca,"
                + " cert, key, client-ca} (isochrone cert creates the files, see docs/setup/tls.md), or"
                + " listen on 127.0.0.1");
      }
    } catch (UnknownHostException e) {
      // Reported when the server starts to listen.
    }
  }
}
