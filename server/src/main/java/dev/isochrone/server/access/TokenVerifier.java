package dev.isochrone.server.access;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jwt.SignedJWT;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.wire.access.BearerToken;
import java.text.ParseException;
import java.time.Duration;
import java.util.Optional;

/**
 * Verifies bearer tokens: those that a login to this cluster has returned, and those of the OpenID
 * provider. Thread-safe; never blocks.
 */
final class TokenVerifier {
  /**
   * How long a verified token is remembered, because checking a signature takes up to a
   * millisecond. So a key that the provider withdraws can be accepted for this much longer.
   */
  static final Duration CACHED_FOR = Duration.ofMinutes(1);

  private static final int CACHED_MAX = 2_000;

  private final UserTokens users;
  private final Optional<ProviderTokens> provider;
  private final Cache<String, Proof> verified;

  TokenVerifier(UserTokens users, Optional<ProviderTokens> provider, Ticker ticker) {
    this.users = users;
    this.provider = provider;
    this.verified =
        Caffeine.newBuilder()
            .maximumSize(CACHED_MAX)
            .expireAfterWrite(CACHED_FOR)
            .ticker(ticker::nanos)
            .executor(Runnable::run)
            .build();
  }

  /**
   * Returns the identity that a token proves. A remembered result does not count once the user's
   * password has changed, because that makes the user's earlier tokens invalid.
   */
  Outcome<Proof> verify(String token, AccessPolicy policy, long nowMillis) {
    Proof proof = verified.getIfPresent(token);
    if (proof == null || !proof.isCurrentIn(policy)) {
      Outcome<Proof> outcome = verifySignature(token, policy, nowMillis);
      if (!(outcome instanceof Outcome.Done<Proof> done)) {
        return outcome;
      }
      proof = done.value();
      verified.put(token, proof);
    }
    return nowMillis < proof.expiresMillis() ? Outcome.done(proof) : Outcome.refused(Proof.EXPIRED);
  }

  /**
   * Verifies a token with the keys of the issuer that it names. The issuer only selects the keys;
   * each kind of key accepts only its own algorithms.
   */
  private Outcome<Proof> verifySignature(String text, AccessPolicy policy, long nowMillis) {
    if (!BearerToken.isWellFormed(text)) {
      return Outcome.refused(Proof.INVALID);
    }
    try {
      SignedJWT token = SignedJWT.parse(text);
      String issuer = token.getJWTClaimsSet().getIssuer();
      if (users.issuer().equals(issuer)) {
        return users.verify(token, policy);
      }
      return provider.isPresent() && provider.get().config().issuer().equals(issuer)
          ? provider.get().verify(token, nowMillis)
          : Outcome.refused(
              Refusal.of(
                  RefusalCode.NOT_AUTHENTICATED,
                  "the token's issuer is neither this cluster nor the OpenID provider of this node"));
    } catch (ParseException | JOSEException | RuntimeException e) {
      // Not logged: any caller can cause this, and the exception may quote the token.
      return Outcome.refused(Proof.INVALID);
    }
  }
}
