package dev.isochrone.server.access;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jose.jwk.AsymmetricJWK;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import dev.isochrone.model.Region;
import dev.isochrone.model.access.Identity;
import dev.isochrone.model.access.Principal;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import java.text.ParseException;
import java.time.Duration;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Verifies the tokens of an OpenID provider. Thread-safe; never blocks. */
record ProviderTokens(OidcConfig config, ProviderKeys keys) {
  /** The provider's clock may be this far ahead. */
  private static final Duration CLOCKS_DIFFER = Duration.ofMinutes(1);

  /**
   * Verifies a token that names this provider as its issuer. The caller of this method checks
   * whether the token has expired.
   */
  Outcome<Proof> verify(SignedJWT token, long nowMillis) throws ParseException, JOSEException {
    JWSAlgorithm algorithm = token.getHeader().getAlgorithm();
    if (!JWSAlgorithm.Family.RSA.contains(algorithm)
        && !JWSAlgorithm.Family.EC.contains(algorithm)) {
      return refused("the token must be signed with RSA or ECDSA");
    }
    Optional<JWKSet> known = keys.current();
    if (known.isEmpty()) {
      keys.refreshSoon();
      return Outcome.refused(
          Refusal.later(
              RefusalCode.NOT_READY,
              "this node has not got the keys of its OpenID provider yet; its log says why",
              Duration.ofSeconds(1)));
    }
    List<JWK> candidates =
        new JWKSelector(JWKMatcher.forJWSHeader(token.getHeader())).select(known.get());
    if (candidates.isEmpty()) {
      keys.refreshSoon();
      return refused(
          "the token names an unknown key; if the provider has just changed its keys, try again in a few seconds");
    }
    return isSigned(token, candidates)
        ? read(token.getJWTClaimsSet(), nowMillis)
        : Outcome.refused(Proof.INVALID);
  }

  private static boolean isSigned(SignedJWT token, List<JWK> candidates) throws JOSEException {
    for (JWK key : candidates) {
      if (key instanceof AsymmetricJWK pair
          && token.verify(
              new DefaultJWSVerifierFactory()
                  .createJWSVerifier(token.getHeader(), pair.toPublicKey()))) {
        return true;
      }
    }
    return false;
  }

  private Outcome<Proof> read(JWTClaimsSet claims, long nowMillis) throws ParseException {
    Optional<Principal> user =
        Optional.ofNullable(claims.getStringClaim(config.userClaim()))
            .flatMap(name -> Principal.ifValid(Principal.Kind.OIDC, name));
    if (!claims.getAudience().contains(config.audience())) {
      return refused("the token is meant for another audience than " + config.audience());
    } else if (user.isEmpty() || claims.getExpirationTime() == null) {
      return refused("the token lacks the claim exp or " + config.userClaim());
    } else if (claims.getNotBeforeTime() != null
        && millis(claims.getNotBeforeTime()) > nowMillis + CLOCKS_DIFFER.toMillis()) {
      return refused("the token is not valid yet");
    } else if (config.userClaim().equals("email") && !isEmailVerified(claims)) {
      return refused(
          "the token lacks email_verified: true; let the provider verify the address, or set security.oidc.user-claim to sub");
    }
    Optional<Region> region =
        config.regionClaim().stream()
            .flatMap(claim -> texts(claims.getClaim(claim)))
            .filter(Region::isName)
            .findFirst()
            .map(Region::new);
    Set<Principal> groups =
        texts(claims.getClaim(config.groupsClaim()))
            .flatMap(name -> Principal.ifValid(Principal.Kind.GROUP, name).stream())
            .collect(Collectors.toSet());
    return Outcome.done(
        new Proof(
            new Identity(user.get(), groups, region),
            millis(claims.getExpirationTime()),
            Optional.empty()));
  }

  /**
   * Whether the provider has verified the email address. Otherwise a user may have chosen any
   * address. Some providers send the claim as text.
   */
  private static boolean isEmailVerified(JWTClaimsSet claims) {
    return String.valueOf(claims.getClaim("email_verified")).equals("true");
  }

  /** A claim can be one text or a list. */
  private static Stream<String> texts(@Nullable Object claim) {
    Stream<?> values = claim instanceof List<?> list ? list.stream() : Stream.ofNullable(claim);
    return values.filter(String.class::isInstance).map(String.class::cast);
  }

  private static long millis(Date date) {
    return date.toInstant().toEpochMilli();
  }

  private static Outcome<Proof> refused(String reason) {
    return Outcome.refused(Refusal.of(RefusalCode.NOT_AUTHENTICATED, reason));
  }
}
