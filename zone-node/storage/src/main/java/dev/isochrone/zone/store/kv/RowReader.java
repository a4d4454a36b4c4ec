package dev.isochrone.zone.store.kv;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;

/**
 * Creates the caller's object for a row directly from a verified block of a run, so that a scan
 * needs no copy in between.
 */
public interface RowReader<T> {
  /**
   * Reads a row, or its deletion if the bounds are equal.
   *
   * @param block has its version and its record between {@code from} and {@code to}; never changes
   */
  T read(StoredKey key, byte[] block, int from, int to);

  /** The bytes of the stored key of a row that {@code read} has returned. */
  Bytes keyOf(T row);
}
