package dev.isochrone.zone.partition.outbox;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.partition.CommandCodec;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * One step of a <b>pass</b>, in which a partition's leader goes through the stored rows in the
 * order of their keys, and chooses rows to send to other regions. The leader puts each step into
 * the log. When a replica applies the step, it appends the chosen rows to its outbox.
 *
 * @param after the key up to which the pass had come; empty at first
 * @param upTo the key up to which it has come now
 * @param isLast whether no rows follow
 * @param keys the rows in between that the leader chose; at most {@link #KEYS_MAX}, ascending
 */
public record RowStep(Bytes after, Bytes upTo, boolean isLast, List<StoredKey> keys) {

  public static final int KEYS_MAX = 1_000;

  /**
   * A step is cut short once it has appended more than this. The value is part of the log's format:
   * replicas with another value would diverge.
   */
  private static final long APPENDED_BYTES_MAX = 4L << 20;

  public RowStep {
    keys = List.copyOf(keys);
    if (keys.size() > KEYS_MAX) {
      throw new IllegalArgumentException(keys.size() + " keys in one step");
    }
  }

  public static RowStep read(ByteReader in) throws FormatException {
    return new RowStep(
        in.bytes(),
        in.bytes(),
        CommandCodec.flag("last", in.u8()),
        in.list(1, key -> StoredKey.decode(key.bytes())));
  }

  public ByteWriter write(ByteWriter out) {
    out.bytes(after).bytes(upTo).u8(isLast ? 1 : 0).varint(keys.size());
    keys.forEach(key -> out.bytes(key.bytes()));
    return out;
  }

  /**
   * Takes the step, or its beginning if the rows have grown too large for one log entry.
   *
   * @param append appends a row to the outbox and returns its bytes
   * @return the part that was taken
   */
  public RowStep take(ToLongFunction<StoredKey> append) {
    long bytes = 0;
    for (int i = 0; i < keys.size(); i++) {
      if (bytes > APPENDED_BYTES_MAX) {
        return new RowStep(after, keys.get(i - 1).bytes(), /* isLast= */ false, keys.subList(0, i));
      }
      bytes += append.applyAsLong(keys.get(i));
    }
    return this;
  }
}
