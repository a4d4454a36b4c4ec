package dev.isochrone.model.access;

import dev.isochrone.model.bytes.Bytes;
import java.util.Optional;

/**
 * What the cluster stores of a password. Argon2id turns password and salt into an Ed25519 key pair,
 * whose private key signs the user's tokens and is never stored. So a copy of the directory can't
 * make tokens, and a new password ends all old ones.
 *
 * @param scram lets PostgreSQL's clients log in with the same password. Empty if the password was
 *     set below format level 4, or restored from a backup
 */
public record PasswordKey(Cost cost, Bytes salt, Bytes publicKey, Optional<Scram> scram) {
  public static final int SALT_BYTES = 16;
  private static final int KEY_BYTES = 32;

  /** The parameters of Argon2id, which runs with one lane. */
  public record Cost(int memoryKibibytes, int passes) {
    /** The minimum that OWASP recommends. */
    public static final Cost DEFAULT = new Cost(19 << 10, 2);

    public Cost {
      if (memoryKibibytes < 8 || memoryKibibytes > 256 << 10 || passes < 1 || passes > 16) {
        throw new IllegalArgumentException(
            "Argon2id with " + memoryKibibytes + " KiB and " + passes + " passes");
      }
    }
  }

  /** The verifier of SCRAM-SHA-256: RFC 5802, section 3. */
  public record Scram(int iterations, Bytes salt, Bytes storedKey, Bytes serverKey) {
    public Scram {
      if (iterations < 1
          || salt.length() != SALT_BYTES
          || storedKey.length() != KEY_BYTES
          || serverKey.length() != KEY_BYTES) {
        throw new IllegalArgumentException(
            "a verifier has iterations, a salt of 16 bytes and keys of 32");
      }
    }

    @Override
    public String toString() {
      return "Scram";
    }
  }

  public PasswordKey(Cost cost, Bytes salt, Bytes publicKey) {
    this(cost, salt, publicKey, Optional.empty());
  }

  public PasswordKey {
    if (salt.length() != SALT_BYTES || publicKey.length() != KEY_BYTES) {
      throw new IllegalArgumentException("a password key has a salt of 16 bytes and a key of 32");
    }
  }

  public PasswordKey with(Scram verifier) {
    return new PasswordKey(cost, salt, publicKey, Optional.of(verifier));
  }

  public PasswordKey withoutScram() {
    return new PasswordKey(cost, salt, publicKey);
  }

  /** Omits salt and key, with which passwords could be guessed offline. */
  @Override
  public String toString() {
    return "PasswordKey";
  }
}
