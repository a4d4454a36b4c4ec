package dev.isochrone.sql.schema;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.KeyTuple;
import java.util.Arrays;

/**
 * An encoded row, as a view of the bytes in which the store has it, so that a reader need not copy
 * them. A row consists of its <b>tuple</b>, the encoded primary key, and its <b>document</b>, the
 * encoded other columns.
 *
 * @param key has the tuple from {@code tupleFrom} on
 * @param array has the document between {@code from} and {@code to}; it never changes
 */
@SuppressWarnings("ArrayRecordComponent")
public record RowBytes(Bytes key, int tupleFrom, byte[] array, int from, int to) {
  public RowBytes(Bytes tuple, Bytes document) {
    this(tuple, 0, document.shared(), 0, document.length());
  }

  public Bytes tuple() {
    return key.slice(tupleFrom, key.length());
  }

  public Bytes document() {
    return Bytes.wrap(Arrays.copyOfRange(array, from, to));
  }

  /**
   * Whether this is a chunk: a further stored row that has a piece of a value which is too large
   * for its own row.
   */
  public boolean isChunk() {
    return KeyTuple.isMarked(key, tupleFrom);
  }

  public int size() {
    return key.length() + to - from;
  }
}
