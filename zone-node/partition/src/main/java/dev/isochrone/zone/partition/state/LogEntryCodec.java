package dev.isochrone.zone.partition.state;

import com.google.common.collect.MapMaker;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.FormatException.Problem;
import dev.isochrone.server.encryption.DataKey;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.rows.AdvanceCursors;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Encodes log entries.
 *
 * <pre>
 * u8 format | hlc at | hlc closed | u32 key id, 0 if plain | list(u8 kind, bytes body)
 * </pre>
 *
 * <p>Encrypted bytes begin with their key id, and take the place of the last two fields. A CLOSE
 * stays plain.
 */
public final class LogEntryCodec {
  private static final int FORMAT = 1;
  private static final int AT_OFFSET = 1;
  private static final int CLOSED_OFFSET = 9;

  private static final int KEY_OFFSET = 17;

  /**
   * The associated data of the encryption. That of a stored value begins with the number of its
   * column family, which is never 0, so an entry can't pass for a stored value.
   */
  private static final byte[] ASSOCIATED_DATA = {0};

  /** Format, two timestamps, and the number of a key. */
  private static final int FIXED_BYTES = 1 + 8 + 8 + 4;

  /** The maximum size of a plain entry without its commands. */
  public static final int OVERHEAD_BYTES = 32;

  /** What encryption adds to an entry. */
  public static final int ENCRYPTION_BYTES = 32;

  private static final ByteReader.Decoder<Command> COMMAND = PartitionState.COMMANDS::decode;
  private static final Keyring NO_KEYS = Keyring.of();

  /**
   * The decoded entries that consist of one {@code AdvanceCursors}, by the identity of their
   * buffers. All partitions of a log get such an entry in the very same buffer, so it is decoded
   * once.
   */
  private static final Map<ByteBuffer, LogEntry> ADVANCES = new MapMaker().weakKeys().makeMap();

  private LogEntryCodec() {}

  /** Encodes an entry and leaves room for the timestamps that {@link #setTimestamps} writes. */
  public static byte[] encode(List<Bytes> commands) {
    int size = FIXED_BYTES + ByteWriter.varintBytes(commands.size());
    for (Bytes command : commands) {
      size += command.length();
    }
    ByteWriter out = new ByteWriter(size).u8(FORMAT).u64(0).u64(0).u32(0);
    out.varint(commands.size());
    commands.forEach(out::raw);
    return out.toArray();
  }

  /** Writes the timestamps into an encoded entry. */
  public static void setTimestamps(byte[] entry, HlcTimestamp at, HlcTimestamp closed) {
    ByteBuffer.wrap(entry).putLong(AT_OFFSET, at.packed()).putLong(CLOSED_OFFSET, closed.packed());
  }

  /** Encrypts the commands of a plain entry. Its timestamps stay readable, and can still be set. */
  public static byte[] encrypt(byte[] entry, DataKey key) {
    if (entry.length == FIXED_BYTES + 1) {
      return entry; // It has no commands.
    }
    byte[] commands = Arrays.copyOfRange(entry, FIXED_BYTES, entry.length);
    byte[] encrypted = key.encrypt(commands, ASSOCIATED_DATA, KEY_OFFSET);
    System.arraycopy(entry, 0, encrypted, 0, KEY_OFFSET);
    return encrypted;
  }

  /** The number of the key that encrypts an entry, or {@link Keyring#PLAIN}. */
  public static int keyOf(ByteBuffer entry) {
    return entry.remaining() < FIXED_BYTES || entry.get(entry.position()) != FORMAT
        ? Keyring.PLAIN
        : entry.getInt(entry.position() + KEY_OFFSET);
  }

  /** The closed timestamp of an entry, which needs no key. */
  public static HlcTimestamp closedOf(ByteBuffer entry) {
    return entry.remaining() < FIXED_BYTES || entry.get(entry.position()) != FORMAT
        ? HlcTimestamp.MIN
        : new HlcTimestamp(entry.getLong(entry.position() + CLOSED_OFFSET));
  }

  /**
   * Tells the keyring that the disk has this entry, which is not applied, so that its key counts as
   * in use. A plain entry counts only if it may have rows. Never waits for the key.
   */
  public static void noteKey(ByteBuffer entry, Keyring keys) {
    int id = keyOf(entry);
    try {
      if (id != Keyring.PLAIN || decode(entry).mayHaveRows()) {
        keys.noteUse(id);
      }
    } catch (FormatException e) {
      keys.noteUse(id); // It may have rows.
    }
  }

  /**
   * Encrypts an entry with another key. Throws instead of waiting if its present key is missing.
   */
  public static byte[] reencrypt(ByteBuffer entry, Keyring keys, DataKey key)
      throws FormatException {
    int id = keyOf(entry);
    if (id != Keyring.PLAIN && keys.find(id).isEmpty()) {
      throw missingKey(id);
    }
    return encrypt(decrypt(entry, keys), key);
  }

  private static FormatException missingKey(int id) {
    return new FormatException(Problem.NEWER_FORMAT, "log entry under the missing key " + id);
  }

  /** Returns the plain form of an entry. Waits for its key if the keyring may still get it. */
  public static byte[] decrypt(ByteBuffer entry, Keyring keys) throws FormatException {
    int id = keyOf(entry);
    byte[] bytes = new byte[entry.remaining()];
    entry.get(entry.position(), bytes);
    if (id == Keyring.PLAIN) {
      return bytes;
    }
    Optional<DataKey> key = keys.await(id);
    if (key.isEmpty()) {
      throw missingKey(id);
    }
    byte[] commands = key.get().decrypt(bytes, ASSOCIATED_DATA, KEY_OFFSET);
    ByteBuffer plain = ByteBuffer.allocate(FIXED_BYTES + commands.length);
    return plain.put(bytes, 0, KEY_OFFSET).putInt(Keyring.PLAIN).put(commands).array();
  }

  /** Decodes a plain entry. */
  public static LogEntry decode(ByteBuffer entry) throws FormatException {
    return decode(entry, NO_KEYS);
  }

  /** Decodes an entry; see {@link #decrypt}. */
  public static LogEntry decode(ByteBuffer entry, Keyring keys) throws FormatException {
    LogEntry known = ADVANCES.get(entry);
    if (known != null) {
      return known;
    }
    byte[] bytes = decrypt(entry, keys);
    ByteReader in = new ByteReader(bytes, 0, bytes.length);
    in.checkFormat(FORMAT, "log entry");
    HlcTimestamp at = in.hlc();
    HlcTimestamp closed = in.hlc();
    int unusedKey = in.u32();
    List<Command> commands = in.list(2, COMMAND);
    in.checkEnd("log entry");
    LogEntry decoded = new LogEntry(at, closed, commands);
    if (commands.size() == 1 && commands.get(0) instanceof AdvanceCursors) {
      ADVANCES.put(entry, decoded);
    }
    return decoded;
  }
}
