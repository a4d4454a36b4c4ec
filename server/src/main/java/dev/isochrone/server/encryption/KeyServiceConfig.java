package dev.isochrone.server.encryption;

import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * How a server reaches the services that hold wrapping keys: keys outside the cluster that encrypt
 * the cluster's own encryption keys.
 *
 * @param kmsEndpoint replaces the regional endpoint of AWS KMS, for example by a VPC endpoint
 */
public record KeyServiceConfig(Optional<Vault> vault, Optional<URI> kmsEndpoint) {

  /** Enough for key files, and for AWS KMS at its regional endpoints. */
  public static final KeyServiceConfig DEFAULT =
      new KeyServiceConfig(Optional.empty(), Optional.empty());

  private static final Pattern LOOPBACK = Pattern.compile("localhost|\\[::1]|127(\\.\\d{1,3}){3}");

  public KeyServiceConfig {
    kmsEndpoint.ifPresent(KeyServiceConfig::checkAddress);
  }

  /**
   * A Vault server.
   *
   * @param tokenFile is read for each call, so that Vault's agent can renew the token
   * @param caFile the authorities of Vault's certificate in PEM; else those of the JDK
   */
  public record Vault(URI address, Path tokenFile, Optional<Path> caFile) {
    public Vault {
      checkAddress(address);
    }
  }

  private static void checkAddress(URI address) {
    String host = address.getHost();
    if (host == null
        || address.getRawUserInfo() != null
        || address.getRawQuery() != null
        || !("https".equals(address.getScheme())
            || ("http".equals(address.getScheme()) && LOOPBACK.matcher(host).matches()))) {
      throw new IllegalArgumentException(
          "the address of a key service is https://HOST:PORT; http is accepted for loopback only");
    }
  }
}
