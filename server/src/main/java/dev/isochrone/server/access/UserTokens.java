package dev.isochrone.server.access;

import com.google.crypto.tink.subtle.Ed25519Sign;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.Ed25519Signer;
import com.nimbusds.jose.crypto.Ed25519Verifier;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.access.Identity;
import dev.isochrone.model.access.PasswordKey;
import dev.isochrone.model.access.Principal;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;

/**
 * The tokens that a login returns: JWTs, signed with a private key that is derived from the user's
 * password. The cluster stores only the public key, so a new password makes all earlier tokens
 * invalid.
 */
record UserTokens(ClusterId cluster) {
  static final Duration LIFETIME = Duration.ofHours(12);

  /** Verifies in place of an unknown user's key, so that both refusals take equally long. */
  private static final Bytes UNUSED_KEY = unusedKey();

  /** The claim {@code iss} of this cluster's tokens. */
  String issuer() {
    return "isochrone:" + cluster.hex();
  }

  String issue(String user, Ed25519Sign.KeyPair keys, long nowMillis) {
    SignedJWT token =
        new SignedJWT(
            new JWSHeader(JWSAlgorithm.EdDSA),
            new JWTClaimsSet.Builder()
                .issuer(issuer())
                .subject(user)
                .expirationTime(Date.from(Instant.ofEpochMilli(nowMillis).plus(LIFETIME)))
                .build());
    try {
      token.sign(
          new Ed25519Signer(
              jwk(keys.getPublicKey()).d(Base64URL.encode(keys.getPrivateKey())).build()));
    } catch (JOSEException e) {
      throw new IllegalStateException("can't sign with Ed25519", e);
    }
    return token.serialize();
  }

  /**
   * Verifies the signature of a token that names this cluster as its issuer. The caller of this
   * method checks whether the token has expired.
   */
  Outcome<Proof> verify(SignedJWT token, AccessPolicy policy) throws ParseException, JOSEException {
    JWTClaimsSet claims = token.getJWTClaimsSet();
    String user = Objects.requireNonNullElse(claims.getSubject(), "");
    Optional<PasswordKey> key = Optional.ofNullable(policy.users().get(user));
    byte[] publicKey = key.map(PasswordKey::publicKey).orElse(UNUSED_KEY).shared();
    boolean isSigned = token.verify(new Ed25519Verifier(jwk(publicKey).build()));
    if (!isSigned || key.isEmpty() || claims.getExpirationTime() == null) {
      return Outcome.refused(Proof.INVALID);
    }
    return Outcome.done(
        new Proof(
            Identity.of(Principal.local(user)),
            claims.getExpirationTime().toInstant().toEpochMilli(),
            key));
  }

  private static OctetKeyPair.Builder jwk(byte[] publicKey) {
    return new OctetKeyPair.Builder(Curve.Ed25519, Base64URL.encode(publicKey));
  }

  /** Returns the base point of Ed25519, which is a valid public key. */
  private static Bytes unusedKey() {
    return Bytes.wrap(HexFormat.of().parseHex("58" + "66".repeat(31)));
  }
}
