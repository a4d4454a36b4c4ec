package dev.isochrone.zone;

import dev.isochrone.server.access.OidcConfig;
import java.util.Optional;

/**
 * A node's security settings besides TLS.
 *
 * @param oidc the OpenID provider whose tokens the node accepts
 */
public record SecurityConfig(Optional<OidcConfig> oidc) {
  public static final SecurityConfig DEFAULT = new SecurityConfig(Optional.empty());
}
