package dev.isochrone.zone.store.kv;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;

/** Makes objects of rows in the verified blocks of runs. */
public interface RowReader<T> {
  /**
   * Reads a row, or its deletion if the bounds are equal.
   *
   * @param block has its version and its record between {@code from} and {@code to}; never changes
   */
  T read(StoredKey key, byte[] block, int from, int to);

  /** The bytes of its stored key. */
  Bytes keyOf(T row);
}
