package dev.isochrone.server.subject;

import com.google.crypto.tink.AccessesPartialKey;
import com.google.crypto.tink.DeterministicAead;
import com.google.crypto.tink.InsecureSecretKeyAccess;
import com.google.crypto.tink.KeysetHandle;
import com.google.crypto.tink.RegistryConfiguration;
import com.google.crypto.tink.daead.AesSivKey;
import com.google.crypto.tink.daead.AesSivParameters;
import com.google.crypto.tink.daead.DeterministicAeadConfig;
import com.google.crypto.tink.util.SecretBytes;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.subject.SealedPayload;
import dev.isochrone.server.encryption.WrappingKey;
import dev.isochrone.server.encryption.WrappingKeyException;
import java.security.GeneralSecurityException;

/**
 * The key that encrypts the rows of one subject, with AES-SIV (RFC 5297). It is stored
 * <b>wrapped</b>, that is, encrypted by a key outside the cluster. The cipher is deterministic,
 * because a client's session recognises a repeated write by its bytes. Thread-safe.
 */
public final class SubjectKey {
  private static final int KEY_BYTES = 64;

  private final long subject;
  private final DeterministicAead cipher;

  @AccessesPartialKey
  SubjectKey(long subject, byte[] secret) {
    this.subject = subject;
    try {
      DeterministicAeadConfig.register();
      AesSivKey key =
          AesSivKey.builder()
              .setParameters(
                  AesSivParameters.builder()
                      .setKeySizeBytes(KEY_BYTES)
                      .setVariant(AesSivParameters.Variant.NO_PREFIX)
                      .build())
              .setKeyBytes(SecretBytes.copyFrom(secret, InsecureSecretKeyAccess.get()))
              .build();
      this.cipher =
          KeysetHandle.newBuilder()
              .addEntry(KeysetHandle.importKey(key).withFixedId(1).makePrimary())
              .build()
              .getPrimitive(RegistryConfiguration.get(), DeterministicAead.class);
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("not a key of AES-SIV", e);
    }
  }

  /** Draws a data key and returns it wrapped, after a test that it can be unwrapped. Blocks. */
  static Bytes generate(long subject, WrappingKey wrapping) throws WrappingKeyException {
    byte[] secret = SecretBytes.randomBytes(KEY_BYTES).toByteArray(InsecureSecretKeyAccess.get());
    Bytes wrapped = Bytes.wrap(wrapping.wrap(secret, context(subject)));
    var _ = unwrap(subject, wrapped, wrapping);
    return wrapped;
  }

  /** Blocks. */
  public static SubjectKey unwrap(long subject, Bytes wrapped, WrappingKey wrapping)
      throws WrappingKeyException {
    return new SubjectKey(subject, wrapping.unwrap(wrapped.shared(), context(subject)));
  }

  /**
   * The associated data of the wrapping, which keeps a wrapped key from serving another subject.
   */
  static byte[] context(long subject) {
    return new ByteWriter().string("isochrone subject").u64(subject).toArray();
  }

  /** Encrypts an encoded document for this row. */
  public SealedPayload seal(StoredKey row, Bytes document) {
    try {
      return new SealedPayload(
          subject,
          Bytes.wrap(cipher.encryptDeterministically(document.shared(), row.bytes().shared())));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("AES-SIV failed", e);
    }
  }

  /**
   * Returns the encoded document.
   *
   * @throws FormatException the payload was changed, or belongs to another row or key
   */
  public Bytes open(StoredKey row, SealedPayload sealed) throws FormatException {
    try {
      return Bytes.wrap(
          cipher.decryptDeterministically(sealed.ciphertext().shared(), row.bytes().shared()));
    } catch (GeneralSecurityException e) {
      throw FormatException.malformed("a sealed document does not match its row and subject");
    }
  }
}
