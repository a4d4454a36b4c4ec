package dev.isochrone.server.access;

import java.net.URI;
import java.util.Optional;

/**
 * An OpenID provider whose tokens a node accepts.
 *
 * @param issuer the required claim {@code iss}
 * @param audience a value that the claim {@code aud} must contain
 * @param keys the provider's public keys as a JSON Web Key Set: a file or an HTTPS address
 * @param userClaim the claim that names the caller
 * @param groupsClaim the claim that lists the caller's groups
 * @param regionClaim the claim that names the caller's region; empty if tokens name none
 */
public record OidcConfig(
    String issuer,
    String audience,
    URI keys,
    String userClaim,
    String groupsClaim,
    Optional<String> regionClaim) {}
