package dev.isochrone.server.audit;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.server.disk.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.function.LongSupplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Computes the keyed hashes that stand for row keys in the audit log. There are two steps: {@link
 * #digest} hashes the row key without a secret, and {@code hash} hashes that digest with the node's
 * secret. So a search sends only the digest, and no row key reaches nodes outside its residency
 * domain. Thread-safe.
 */
public final class KeyHasher {
  private static final String ALGORITHM = "HmacSHA256";
  private static final int SECRET_MIN = 32;
  private static final int HASH_BYTES = 16;

  private final SecretKeySpec secret;
  private @Nullable Mac mac;

  private KeyHasher(byte[] secret) {
    this.secret = new SecretKeySpec(secret, ALGORITHM);
  }

  /** Reads the secret. White space around it and a byte order mark don't count. */
  static KeyHasher read(Path file) throws IOException {
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      throw new IOException("the secret of the audit log, " + file + ", is not a readable file");
    }
    String text =
        new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1)
            .replaceFirst("^\u00ef\u00bb\u00bf", "")
            .strip();
    if (text.length() < SECRET_MIN) {
      throw new IOException(
          "the secret of the audit log, %s, has fewer than %s bytes; `openssl rand -hex 32` prints a good one"
              .formatted(file, SECRET_MIN));
    }
    return new KeyHasher(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  /** Whether the file exists, but has lost its content. */
  static boolean isEmpty(Path file) throws IOException {
    return Files.isRegularFile(file)
        && Files.readString(file, StandardCharsets.ISO_8859_1).isBlank();
  }

  /**
   * Reads the secret. If the file is missing or empty, it is first created so that only its owner
   * can read it.
   */
  static KeyHasher readOrCreate(Path file, LongSupplier secureRandom) throws IOException {
    if (!Files.exists(file) || isEmpty(file)) {
      StringBuilder text = new StringBuilder();
      for (int i = 0; i < SECRET_MIN / Long.BYTES; i++) {
        text.append(HexFormat.of().toHexDigits(secureRandom.getAsLong()));
      }
      Path temporary = file.resolveSibling(file.getFileName() + ".new");
      Files.deleteIfExists(temporary);
      Files.createFile(
          temporary,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      Files.writeString(temporary, text + "\n", StandardOpenOption.WRITE, StandardOpenOption.SYNC);
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
      DurableFile.sync(file.toAbsolutePath().resolveSibling("."));
    }
    return read(file);
  }

  /**
   * The step without the secret.
   *
   * @param table the full name, such as {@code default.orders}
   * @param key the encoded key tuple
   */
  public static Bytes digest(String table, Bytes key) {
    Hasher hasher = Hashing.sha256().newHasher().putString(table + "\0", StandardCharsets.UTF_8);
    return Bytes.wrap(hasher.putBytes(key.shared()).hash().asBytes());
  }

  /** The hash of a {@link #digest}: 32 hexadecimal digits. */
  synchronized String hash(Bytes digest) {
    try {
      if (mac == null) {
        mac = Mac.getInstance(ALGORITHM); // Loading the provider would delay the node's start.
        mac.init(secret);
      }
      return HexFormat.of().formatHex(mac.doFinal(digest.shared()), 0, HASH_BYTES);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has " + ALGORITHM, e);
    }
  }
}
