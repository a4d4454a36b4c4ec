package dev.isochrone.zone.store.runs;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.RowReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Sorted entries, the unit in which a run is read and cached. The beginning that all keys share is
 * stored once. Its entries are immutable.
 */
final class Block {
  /** The numbers in {@link #bounds} for each entry. */
  private static final int STRIDE = 3;

  private final byte[] content;
  private final byte[] prefix;

  /**
   * For each entry: where the rest of its key begins, where its value begins, and where it ends.
   */
  private final int[] bounds;

  private int hits;

  Block(ByteBuffer encoded) throws FormatException {
    int base = encoded.arrayOffset();
    content = encoded.array();
    ByteReader in = new ByteReader(content, base + encoded.position(), encoded.remaining());
    prefix = in.bytes().shared();
    bounds = new int[STRIDE * in.count(2)];
    for (int i = 0; i < bounds.length; i += STRIDE) {
      int keyBytes = in.count(1);
      int valueBytes = in.count(1);
      bounds[i] = base + encoded.limit() - in.remaining();
      bounds[i + 1] = bounds[i] + keyBytes;
      bounds[i + 2] = bounds[i + 1] + valueBytes;
      in.skip(keyBytes + valueBytes);
    }
    in.checkEnd("block");
  }

  /** Reads the entry at a position. */
  @FunctionalInterface
  interface Reader<T> {
    T read(Block block, int position);
  }

  /** Collects the entries of one block after another. */
  static final class Builder {
    /** One page of the operating system. A block ends with the entry that reaches this size. */
    private static final int BYTES = 4 << 10;

    private final List<KvEntry> entries = new ArrayList<>();
    private final ByteWriter out = new ByteWriter();
    private int bytes;

    void add(KvEntry entry) {
      entries.add(entry);
      bytes += entry.key().length() + entry.value().length();
    }

    boolean isEmpty() {
      return entries.isEmpty();
    }

    boolean isFull() {
      return bytes >= BYTES;
    }

    int size() {
      return entries.size();
    }

    /** Encodes the entries, at least one, and forgets them. The next call reuses the result. */
    ByteWriter finish() {
      Bytes first = entries.get(0).key();
      // The keys are sorted, so what the first and the last one share is shared by all. A single
      // key has no mismatch (-1), and gets no prefix.
      int shared =
          Math.max(0, Arrays.mismatch(first.shared(), entries.get(size() - 1).key().shared()));
      out.clear().bytes(first.slice(0, shared)).varint(size());
      for (KvEntry entry : entries) {
        int rest = entry.key().length() - shared;
        out.varint(rest).varint(entry.value().length());
        out.raw(entry.key().shared(), shared, rest).raw(entry.value());
      }
      entries.clear();
      bytes = 0;
      return out;
    }
  }

  int size() {
    return bounds.length / STRIDE;
  }

  /**
   * Counts a hit in the block cache, and returns the number of earlier hits. Racing threads may
   * count as one.
   */
  int countHit() {
    return hits++;
  }

  int memoryBytes() {
    return content.length + prefix.length + Integer.BYTES * bounds.length;
  }

  Bytes key(int position) {
    int from = bounds[STRIDE * position];
    int rest = bounds[STRIDE * position + 1] - from;
    byte[] key = Arrays.copyOf(prefix, prefix.length + rest);
    System.arraycopy(content, from, key, prefix.length, rest);
    return Bytes.wrap(key);
  }

  KvEntry entry(int position) {
    return new KvEntry(key(position), value(position));
  }

  /**
   * Passes the row at a position to a reader. In a run, the first byte of a key is its {@linkplain
   * RunKeys kind}, which tells rows from other entries, and the row's stored key follows. So the
   * key is copied without that byte, which is in the shared prefix unless that is empty.
   */
  <T> T row(int position, RowReader<T> reader) {
    int at = STRIDE * position;
    int shared = Math.max(0, prefix.length - 1);
    byte[] key = new byte[prefix.length + bounds[at + 1] - bounds[at] - 1];
    int rest = key.length - shared;
    System.arraycopy(prefix, prefix.length - shared, key, 0, shared);
    System.arraycopy(content, bounds[at + 1] - rest, key, shared, rest);
    return reader.read(new StoredKey(Bytes.wrap(key)), content, bounds[at + 1], bounds[at + 2]);
  }

  Bytes value(int position) {
    return Bytes.wrap(
        Arrays.copyOfRange(content, bounds[STRIDE * position + 1], bounds[STRIDE * position + 2]));
  }

  /** The position of the first key at or above this one; {@link #size} if there is none. */
  int seek(Bytes key) {
    byte[] sought = key.shared();
    // A key that does not begin with the prefix lies before or after all entries. A key that is
    // shorter than the prefix never compares as equal.
    int byPrefix =
        Arrays.compareUnsigned(
            sought, 0, Math.min(sought.length, prefix.length), prefix, 0, prefix.length);
    if (byPrefix != 0) {
      return byPrefix < 0 ? 0 : size();
    }
    int low = 0;
    int high = size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      int at = STRIDE * middle;
      if (Arrays.compareUnsigned(
              content, bounds[at], bounds[at + 1], sought, prefix.length, sought.length)
          < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
