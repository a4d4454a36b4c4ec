package dev.isochrone.zone.encryption;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.ChecksummedFormat;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.server.disk.DurableFile;
import dev.isochrone.server.encryption.DataKey;
import dev.isochrone.server.encryption.Keyring;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/**
 * Notes in a file which of the region's data keys this disk needs, so that no needed key is
 * retired, and the node does not start with the wrong keys. Keys have rising numbers, and the
 * <b>primary</b> key encrypts new data.
 *
 * <p>The file has the number of the oldest key that may be in use on the disk, and a <b>sample</b>:
 * a short text encrypted with the primary key. Decrypting the sample proves that the node has the
 * right key. The text itself says whether all row keys on the disk are encrypted too, or possibly
 * only the values.
 *
 * <p>The file exists from the moment at which the node first has a primary key. Thread-safe.
 */
final class DiskKeys {
  private static final ChecksummedFormat FORMAT = new ChecksummedFormat("keys of a disk", 1);
  private static final byte[] NOTHING = {};

  /**
   * The sample's text if the disk has no row keys in plaintext. Earlier releases write an empty
   * text at each start, and so withdraw this claim when they run on the disk.
   */
  private static final byte[] ROW_KEYS_ARE_ENCRYPTED = {1};

  /** In place of the oldest key while the disk has no data. */
  private static final int NOTHING_STORED = Integer.MAX_VALUE;

  private final Path file;
  private volatile int oldest;

  @GuardedBy("this") private boolean hasPlainRowKeys;

  @GuardedBy("this") private Optional<DataKey> primary = Optional.empty();

  /** The encrypted sample; empty if the node never had a primary key. */
  @GuardedBy("this") private Bytes sample;

  private DiskKeys(Path file, int oldest, Bytes sample) {
    this.file = file;
    this.oldest = oldest;
    this.sample = sample;
    this.hasPlainRowKeys = oldest != NOTHING_STORED;
  }

  /**
   * Reads the note of a data directory.
   *
   * @param hasData whether the node has run before; without a note, it then wrote plaintext
   */
  static DiskKeys open(Path root, boolean hasData) throws IOException {
    Path file = root.resolve("keys-in-use");
    if (!Files.exists(file)) {
      return new DiskKeys(file, hasData ? Keyring.PLAIN : NOTHING_STORED, Bytes.EMPTY);
    }
    try {
      ByteReader in = FORMAT.decode(Bytes.wrap(Files.readAllBytes(file)));
      DiskKeys keys = new DiskKeys(file, in.nonNegativeInt("oldest key"), in.bytes());
      in.checkEnd(FORMAT.name());
      return keys;
    } catch (FormatException e) {
      throw new IOException(
          file + " is damaged; delete it. The disk then counts as one with plaintext", e);
    }
  }

  /**
   * The number of the oldest key that the disk may need: it may have bytes under this key and all
   * later ones. {@code Keyring.PLAIN} if it may have plaintext, or has no data yet.
   */
  int oldest() {
    return isEmpty() ? Keyring.PLAIN : oldest;
  }

  boolean isEmpty() {
    return oldest == NOTHING_STORED;
  }

  /** Whether the disk may have keys of rows in plaintext, also if their values are encrypted. */
  synchronized boolean hasPlainRowKeys() {
    return hasPlainRowKeys || oldest() == Keyring.PLAIN;
  }

  /** Whether the node ever had a primary key. */
  synchronized boolean hasKey() {
    return !sample.isEmpty();
  }

  /**
   * Decrypts the sample, and learns from it whether the disk may have plain row keys. Fails unless
   * these are the keys with which the disk was encrypted: the sample names the number of its key,
   * which must be among them and must decrypt it. The oldest key that the disk needs must be among
   * them too.
   */
  synchronized void check(Map<Integer, DataKey> keys) throws IOException {
    if (sample.isEmpty()) {
      return;
    }
    try {
      DataKey newest = require(keys, DataKey.idOf(sample.shared(), 0));
      hasPlainRowKeys =
          !Arrays.equals(newest.decrypt(sample.shared(), NOTHING, 0), ROW_KEYS_ARE_ENCRYPTED);
      primary = Optional.of(newest);
    } catch (FormatException e) {
      throw new IOException(
          file.getParent() + " was encrypted with other keys than those that its region has now",
          e);
    }
    if (oldest != Keyring.PLAIN) {
      var _ = require(keys, oldest);
    }
  }

  private DataKey require(Map<Integer, DataKey> keys, int id) throws IOException {
    DataKey key = keys.get(id);
    if (key == null) {
      throw new IOException(
          "%s is encrypted with key %s, but %s"
              .formatted(
                  file.getParent(),
                  id,
                  keys.isEmpty()
                      ? "neither its directory nor 'security.encryption.region-keys' has keys"
                      : "its region has the keys " + keys.keySet()));
    }
    return key;
  }

  /** Notes a new primary key. Call it before the first write with that key. */
  synchronized void onPrimary(DataKey key) throws IOException {
    primary = Optional.of(key);
    note(Math.min(oldest, key.id()), hasPlainRowKeys);
  }

  /**
   * Notes that the disk is about to get bytes under this key. Blocks on the disk if the key is
   * older than the noted one.
   */
  void onUse(int key) {
    if (key < oldest) {
      noteAlso(key, /* plainRowKeys= */ false);
    }
  }

  /**
   * Notes that the disk is about to get keys of rows in plaintext. Blocks on the disk if it had
   * none.
   */
  synchronized void onPlainRowKeys() {
    if (!hasPlainRowKeys) {
      noteAlso(oldest, /* plainRowKeys= */ true);
    }
  }

  private synchronized void noteAlso(int key, boolean plainRowKeys) {
    try {
      note(Math.min(oldest, key), hasPlainRowKeys || plainRowKeys);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Notes that the disk has nothing older than this key, and whether it has plain row keys. Unlike
   * {@code noteAlso}, this can raise {@code oldest}, and so let older keys be retired. Without a
   * primary key there is no sample to write, so only the fields change, and {@code onPrimary}
   * writes the file later.
   */
  synchronized void note(int key, boolean plainRowKeys) throws IOException {
    if (primary.isPresent()) {
      Bytes known =
          Bytes.wrap(
              primary.get().encrypt(plainRowKeys ? NOTHING : ROW_KEYS_ARE_ENCRYPTED, NOTHING, 0));
      DurableFile.replace(file, FORMAT.encode(out -> out.u32(key).bytes(known)).shared());
      sample = known;
    }
    oldest = key;
    hasPlainRowKeys = plainRowKeys;
  }
}
