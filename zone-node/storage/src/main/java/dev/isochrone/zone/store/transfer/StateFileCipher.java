package dev.isochrone.zone.store.transfer;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.server.encryption.DataKey;
import dev.isochrone.server.encryption.Keyring;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.util.Optional;

/**
 * Encrypts the files in which a node keeps fetched <b>states</b>, the snapshots of other replicas'
 * stores that it will install. It uses the keyring's <b>primary</b> key, the encryption key for new
 * data. A file names its key, so it stays readable when another key becomes the primary. Without
 * any key, files are plain.
 */
record StateFileCipher(Keyring keys) {
  /** The first byte of an encrypted file. A plain file begins with its format number, 1. */
  private static final int ENCRYPTED = 0x80;

  private static final byte[] NO_DATA = {};

  /** Creates or replaces the file. */
  void write(Path file, InputStream content) throws IOException {
    Optional<DataKey> key = keys.primary();
    if (key.isEmpty()) {
      // The node tracks the oldest key that its disk may have, and plaintext counts as one.
      keys.noteUse(Keyring.PLAIN);
      Files.copy(content, file, StandardCopyOption.REPLACE_EXISTING);
      return;
    }
    try (OutputStream out = Files.newOutputStream(file)) {
      out.write(new ByteWriter().u8(ENCRYPTED).u32(key.get().id()).toArray());
      try (OutputStream encrypting = key.get().forStreams().newEncryptingStream(out, NO_DATA)) {
        content.transferTo(encrypting);
      }
    } catch (GeneralSecurityException e) {
      throw new IOException("could not encrypt " + file, e);
    }
  }

  /** Opens a file under any key, or in plaintext. */
  InputStream open(Path file) throws IOException {
    InputStream in = new BufferedInputStream(Files.newInputStream(file));
    try {
      in.mark(1);
      if (in.read() != ENCRYPTED) {
        in.reset();
        return in;
      }
      int id = new DataInputStream(in).readInt();
      return keys.find(id)
          .orElseThrow(() -> new IOException("key " + id + " is missing"))
          .forStreams()
          .newDecryptingStream(in, NO_DATA);
    } catch (IOException | GeneralSecurityException e) {
      in.close();
      throw new IOException("could not open " + file + ": " + e.getMessage(), e);
    }
  }
}
