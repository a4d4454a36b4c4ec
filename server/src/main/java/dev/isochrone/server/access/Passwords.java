package dev.isochrone.server.access;

import com.google.crypto.tink.subtle.Ed25519Sign;
import com.google.crypto.tink.subtle.Random;
import com.password4j.Argon2Function;
import com.password4j.types.Argon2;
import dev.isochrone.model.access.PasswordKey;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.text.Normalizer;
import java.util.Optional;

/**
 * Derives key pairs from passwords. The cluster stores only the salt and the public key, as a
 * {@link PasswordKey}. The private key signs the user's tokens, and a password is right if it gives
 * the stored public key again. Each derivation takes tens of milliseconds.
 */
final class Passwords {
  private static final int CHARACTERS_MIN = 12;
  private static final int CHARACTERS_MAX = 256;
  private static final int SEED_BYTES = 32;

  /** Checked in place of an unknown user's key, so that both refusals take equally long. */
  static final PasswordKey NONE =
      new PasswordKey(
          PasswordKey.Cost.DEFAULT,
          Bytes.wrap(new byte[PasswordKey.SALT_BYTES]),
          Bytes.wrap(new byte[32]));

  private Passwords() {}

  /** Refuses a password that is too short or too long. */
  static Optional<Refusal> checkLength(String password) {
    int length = password.codePointCount(0, password.length());
    return length >= CHARACTERS_MIN && length <= CHARACTERS_MAX
        ? Optional.empty()
        : Optional.of(
            Refusal.of(
                RefusalCode.INVALID_REQUEST,
                "a password has " + CHARACTERS_MIN + " to " + CHARACTERS_MAX + " characters"));
  }

  /** Creates the key of a new password, with a random salt. */
  static PasswordKey newKey(String password) {
    Bytes salt = Bytes.wrap(Random.randBytes(PasswordKey.SALT_BYTES));
    PasswordKey.Cost cost = PasswordKey.Cost.DEFAULT;
    return new PasswordKey(cost, salt, Bytes.wrap(derive(password, cost, salt).getPublicKey()));
  }

  /** Returns the user's key pair; empty if the password is wrong. */
  static Optional<Ed25519Sign.KeyPair> open(PasswordKey key, String password) {
    return Optional.of(derive(password, key.cost(), key.salt()))
        .filter(pair -> MessageDigest.isEqual(pair.getPublicKey(), key.publicKey().shared()));
  }

  private static Ed25519Sign.KeyPair derive(String password, PasswordKey.Cost cost, Bytes salt) {
    // Keyboards and systems differ in how they compose accented letters.
    byte[] text =
        Normalizer.normalize(password, Normalizer.Form.NFKC).getBytes(StandardCharsets.UTF_8);
    Argon2Function argon2 =
        Argon2Function.getInstance(
            cost.memoryKibibytes(),
            cost.passes(),
            /* parallelism= */ 1,
            SEED_BYTES,
            Argon2.ID,
            Argon2Function.ARGON2_VERSION_13);
    try {
      return Ed25519Sign.KeyPair.newKeyPairFromSeed(argon2.hash(text, salt.shared()).getBytes());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Tink rejects a seed of " + SEED_BYTES + " bytes", e);
    }
  }
}
