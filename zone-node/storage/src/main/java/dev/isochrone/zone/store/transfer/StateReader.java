package dev.isochrone.zone.store.transfer;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEntry;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a state stream: the content of a replica's store as sorted entries, as it is sent to
 * another replica. It verifies each entry and, after the last one, that the stream is complete.
 *
 * <p>The stream begins with a byte for its format. Each entry has the number of its column family,
 * a key and a value. The end mark is followed by the number of entries and a CRC of all earlier
 * bytes.
 */
final class StateReader {
  private final CRC32C crc = new CRC32C();
  private final DataInputStream in;
  private KvChange.@Nullable Put last;
  private long count;

  StateReader(InputStream stream) throws IOException {
    in = new DataInputStream(new CheckedInputStream(new BufferedInputStream(stream), crc));
    int format = in.readUnsignedByte();
    if (format != StateStreamFormat.FORMAT) {
      throw new IOException("the state has the unknown format " + format);
    }
  }

  /**
   * The next entry; empty at the end.
   *
   * @throws IOException if the stream ends early, or is not what was written
   */
  Optional<KvChange.Put> next() throws IOException {
    int number = in.readUnsignedByte();
    if (number == StateStreamFormat.END) {
      verifyEnd();
      return Optional.empty();
    }
    ColumnFamily family =
        ColumnFamily.numbered(number)
            .orElseThrow(() -> new IOException("the state has an unknown store " + number));
    KvEntry entry =
        new KvEntry(
            bytes(StateStreamFormat.KEY_BYTES_MAX), bytes(StateStreamFormat.VALUE_BYTES_MAX));
    try {
      StateStreamFormat.verify(family, entry);
    } catch (FormatException e) {
      throw new IOException("the state has a damaged entry in " + family.storeName(), e);
    }
    KvChange.Put put = new KvChange.Put(family, entry.key(), entry.value());
    if (last != null && KvChange.ORDER.compare(last, put) >= 0) {
      throw new IOException("the state is not sorted in " + family.storeName());
    }
    last = put;
    count++;
    return Optional.of(put);
  }

  private void verifyEnd() throws IOException {
    long expectedCount = in.readLong();
    int sum = (int) crc.getValue();
    if (expectedCount != count || sum != in.readInt()) {
      throw new IOException("the state is incomplete or damaged");
    }
    if (in.read() != -1) {
      throw new IOException("the state has data after its end");
    }
  }

  /** Reads a length, as a varint of at most four bytes, and then that many bytes. */
  private Bytes bytes(int max) throws IOException {
    long length = 0;
    int b;
    int shift = 0;
    do {
      b = in.readUnsignedByte();
      length |= (long) (b & 0x7F) << shift;
      shift += 7;
    } while (b >= 0x80 && shift < 28);
    if (b >= 0x80 || length > max) {
      throw new IOException("the state has an entry that is too long");
    }
    byte[] content = in.readNBytes((int) length);
    if (content.length < length) {
      throw new EOFException("the state ends inside an entry");
    }
    return Bytes.wrap(content);
  }
}
