package dev.isochrone.sql.schema;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.KeyTuple;
import java.util.Arrays;

/**
 * An encoded row, wherever its store has it.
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

  public boolean isChunk() {
    return KeyTuple.isMarked(key, tupleFrom);
  }

  public int size() {
    return key.length() + to - from;
  }
}
