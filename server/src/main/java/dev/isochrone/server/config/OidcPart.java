package dev.isochrone.server.config;

import static dev.isochrone.server.config.YamlFile.required;

import dev.isochrone.server.access.OidcConfig;
import java.net.URI;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The OpenID provider in a node's configuration file; see {@link OidcConfig}. */
public record OidcPart(
    String issuer,
    String audience,
    String keys,
    @Nullable String userClaim,
    @Nullable String groupsClaim,
    @Nullable String regionClaim) {
  private static final Set<String> LOOPBACK = Set.of("127.0.0.1", "[::1]", "localhost");

  public OidcPart {
    required(issuer, "issuer");
    required(audience, "audience");
    required(keys, "keys");
  }

  /** Resolves a file of keys relative to this configuration file. */
  public OidcConfig config(Path file) {
    return new OidcConfig(
        issuer,
        audience,
        keys.contains("://") ? address(keys) : file.resolveSibling(keys).toUri(),
        Objects.requireNonNullElse(userClaim, "sub"),
        Objects.requireNonNullElse(groupsClaim, "groups"),
        Optional.ofNullable(regionClaim));
  }

  private static URI address(String text) {
    URI address = URI.create(text);
    String host = address.getHost();
    boolean isSafe =
        host != null
            && address.getUserInfo() == null
            && ("https".equals(address.getScheme())
                || ("http".equals(address.getScheme()) && LOOPBACK.contains(host)));
    if (!isSafe) {
      throw new IllegalArgumentException(
          "'security.oidc.keys' must be a file or an https address without a password; http is only allowed on loopback");
    }
    return address;
  }
}
