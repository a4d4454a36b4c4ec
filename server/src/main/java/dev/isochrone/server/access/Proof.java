package dev.isochrone.server.access;

import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.access.Identity;
import dev.isochrone.model.access.PasswordKey;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import java.util.Optional;

/**
 * An identity that a token or a password has proven.
 *
 * @param expiresMillis the token's end, in milliseconds since 1970
 * @param key the password key that verified it; empty for tokens of a provider
 */
record Proof(Identity identity, long expiresMillis, Optional<PasswordKey> key) {
  /** The same text for every invalid token, so that it tells nothing about users. */
  static final Refusal INVALID =
      Refusal.of(
          RefusalCode.NOT_AUTHENTICATED,
          "the token is not valid in this cluster, or its user's password has changed");

  static final Refusal EXPIRED = Refusal.of(RefusalCode.NOT_AUTHENTICATED, "the token has expired");

  /** Whether the user still has the password with which the token was made. */
  boolean isCurrentIn(AccessPolicy policy) {
    return key.isEmpty() || key.get().equals(policy.users().get(identity.principal().name()));
  }
}
