package dev.isochrone.server.encryption;

import com.google.crypto.tink.Aead;
import com.google.crypto.tink.InsecureSecretKeyAccess;
import com.google.crypto.tink.KeysetHandle;
import com.google.crypto.tink.StreamingAead;
import com.google.crypto.tink.TinkProtoKeysetFormat;
import com.google.crypto.tink.prf.PredefinedPrfParameters;
import com.google.crypto.tink.prf.PrfConfig2026;
import com.google.crypto.tink.prf.PrfSet;
import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import com.google.crypto.tink.util.SecretBytes;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A key with which a region encrypts its data: a Tink keyset with one key for HKDF. This class
 * holds it in the clear. For storage it is <b>wrapped</b>, that is, encrypted by a {@code
 * WrappingKey} outside the cluster. Thread-safe.
 *
 * <p>AES-GCM with random nonces may encrypt 2^32 messages under one key, and a busy region writes
 * that many in a day. So each process encrypts with a derived subkey whose number it draws at
 * random, and changes it long before the limit. Ciphertexts name their subkey.
 */
public final class DataKey {

  /** The bytes before a ciphertext, with the numbers of its key and subkey. */
  private static final int HEADER_BYTES = 8;

  /** How much longer a ciphertext is than its plaintext. */
  public static final int OVERHEAD_BYTES = HEADER_BYTES + AesGcm.OVERHEAD_BYTES;

  /**
   * A subkey is replaced after this many messages. That stays within the limit even if 256
   * processes draw the same number.
   */
  private static final long MESSAGES_PER_SUBKEY = 1L << 24;

  private static final int CACHED_SUBKEYS_MAX = 4_096;
  private static final int STREAM_SEGMENT_BYTES = 64 << 10;
  private static final byte FOR_RECORDS = 1;
  private static final byte FOR_STREAMS = 2;
  private static final byte FOR_FINGERPRINT = 3;
  private static final int FINGERPRINT_BYTES = 8;

  private final int id;
  private final KeysetHandle keyset;
  private final PrfSet prf;
  private final Map<Integer, Aead> subkeys = new ConcurrentHashMap<>();
  private volatile Subkey current;

  private record Subkey(int number, Aead aead, AtomicLong uses) {}

  private DataKey(int id, KeysetHandle keyset) throws GeneralSecurityException {
    this.id = id;
    this.keyset = keyset;
    this.prf = keyset.getPrimitive(PrfConfig2026.get(), PrfSet.class);
    this.current = drawSubkey();
  }

  /** Creates a random key with this number. */
  public static DataKey generate(int id) {
    try {
      return new DataKey(
          id, KeysetHandle.generateNew(PredefinedPrfParameters.HKDF_SHA256, PrfConfig2026.get()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM can't create keys", e);
    }
  }

  /** Unwraps the result of {@link #wrap}. Blocks. */
  public static DataKey unwrap(int id, Bytes wrapped, WrappingKey wrappingKey, Region region)
      throws WrappingKeyException {
    int start = fingerprintOf(wrapped).length();
    byte[] keyset =
        wrappingKey.unwrap(
            Arrays.copyOfRange(wrapped.shared(), start, wrapped.length()), name(region, id));
    try {
      return new DataKey(
          id,
          TinkProtoKeysetFormat.parseKeyset(
              keyset, InsecureSecretKeyAccess.get(), PrfConfig2026.get()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("key " + id + " is of a kind that this release lacks", e);
    }
  }

  /** Wraps the key, for this region and number only. Blocks. */
  public Bytes wrap(WrappingKey wrappingKey, Region region) throws WrappingKeyException {
    try {
      byte[] wrapped =
          wrappingKey.wrap(
              TinkProtoKeysetFormat.serializeKeyset(
                  keyset, InsecureSecretKeyAccess.get(), PrfConfig2026.get()),
              name(region, id));
      ByteBuffer out = ByteBuffer.allocate(FINGERPRINT_BYTES + wrapped.length);
      return Bytes.wrap(
          out.put(derive(FOR_FINGERPRINT, 0), 0, FINGERPRINT_BYTES).put(wrapped).array());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("could not serialize key " + id, e);
    }
  }

  /**
   * The first bytes of a result of {@link #wrap}. They identify the data key, and are the same
   * under any wrapping key. They are no secret.
   */
  static Bytes fingerprintOf(Bytes wrapped) {
    return Bytes.wrap(
        Arrays.copyOf(wrapped.shared(), Math.min(FINGERPRINT_BYTES, wrapped.length())));
  }

  private static byte[] name(Region region, int id) {
    return ("isochrone/" + region.name() + "/key/" + id).getBytes(StandardCharsets.UTF_8);
  }

  public int id() {
    return id;
  }

  /** Whether both have the same secret. */
  public boolean isSameAs(DataKey other) {
    return keyset.equalsKeyset(other.keyset);
  }

  /**
   * Returns {@code u32 key | u32 subkey | ciphertext}, after room for the caller's header.
   *
   * @param offset the number of zeros before it
   */
  public byte[] encrypt(byte[] plaintext, byte[] associatedData, int offset) {
    try {
      Subkey subkey = current;
      if (subkey.uses().incrementAndGet() >= MESSAGES_PER_SUBKEY) {
        current = drawSubkey();
      }
      byte[] ciphertext = subkey.aead().encrypt(plaintext, associatedData);
      ByteBuffer out = ByteBuffer.allocate(offset + HEADER_BYTES + ciphertext.length);
      return out.position(offset).putInt(id).putInt(subkey.number()).put(ciphertext).array();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("AES-GCM failed", e);
    }
  }

  /** Returns the number of the key that encrypted these bytes. */
  public static int idOf(byte[] encrypted, int offset) throws FormatException {
    if (encrypted.length < offset + OVERHEAD_BYTES) {
      throw new FormatException(FormatException.Problem.TRUNCATED, "encrypted bytes");
    }
    return ByteBuffer.wrap(encrypted).getInt(offset);
  }

  /**
   * Decrypts the result of {@link #encrypt}.
   *
   * @throws FormatException if the bytes or the associated data differ
   */
  public byte[] decrypt(byte[] encrypted, byte[] associatedData, int offset)
      throws FormatException {
    try {
      if (idOf(encrypted, offset) == id) {
        return subkey(ByteBuffer.wrap(encrypted).getInt(offset + Integer.BYTES))
            .decrypt(
                Arrays.copyOfRange(encrypted, offset + HEADER_BYTES, encrypted.length),
                associatedData);
      }
    } catch (GeneralSecurityException e) {
      // Reported below; the cause says no more.
    }
    throw new FormatException(FormatException.Problem.CHECKSUM, "bytes under key " + id);
  }

  /** Encrypts files of any size. Tink derives a key for each file. */
  public StreamingAead forStreams() throws GeneralSecurityException {
    return new AesGcmHkdfStreaming(
        derive(FOR_STREAMS, 0), "HmacSha256", AesGcm.KEY_BYTES, STREAM_SEGMENT_BYTES, 0);
  }

  private Subkey drawSubkey() throws GeneralSecurityException {
    byte[] random = SecretBytes.randomBytes(4).toByteArray(InsecureSecretKeyAccess.get());
    int number = ByteBuffer.wrap(random).getInt();
    return new Subkey(number, subkey(number), new AtomicLong());
  }

  private Aead subkey(int number) throws GeneralSecurityException {
    Aead subkey = subkeys.get(number);
    if (subkey == null) {
      if (subkeys.size() >= CACHED_SUBKEYS_MAX) {
        subkeys.clear();
      }
      subkey = AesGcm.of(derive(FOR_RECORDS, number));
      subkeys.put(number, subkey);
    }
    return subkey;
  }

  private byte[] derive(byte purpose, int number) throws GeneralSecurityException {
    return prf.computePrimary(
        ByteBuffer.allocate(5).put(purpose).putInt(number).array(), AesGcm.KEY_BYTES);
  }
}
