package dev.isochrone.model.scan;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.StoredKeyRange;
import java.util.Optional;

/**
 * A range of rows in a table. Each bound consists of the first components of a key, so {@code from}
 * and {@code to} repeat those of the prefix.
 *
 * @param prefix only rows whose key begins with these components
 * @param from only rows whose key is at or above this bound, compared component by component
 * @param to only rows whose key is below this bound, compared component by component
 */
public record ScanRange(Optional<Key> prefix, Optional<Key> from, Optional<Key> to) {
  /** The whole table. */
  public static final ScanRange ALL =
      new ScanRange(Optional.empty(), Optional.empty(), Optional.empty());

  /** The rows whose key begins with these components. */
  public static ScanRange of(Key prefix) {
    return new ScanRange(Optional.of(prefix), Optional.empty(), Optional.empty());
  }

  /** Whether a row with this key belongs to the range. */
  public boolean contains(Key key) {
    Bytes tuple = KeyTuple.encode(key);
    return prefix.map(KeyTuple::encode).map(tuple::startsWith).orElse(true)
        && from.map(bound -> tuple.compareTo(KeyTuple.encode(bound)) >= 0).orElse(true)
        && to.map(bound -> tuple.compareTo(KeyTuple.encode(bound)) < 0).orElse(true);
  }

  /**
   * This range as stored keys without a slot. They are ordered by <b>tuple</b>, the encoded primary
   * key, so one range serves for all slots of the table.
   */
  public StoredKeyRange byTuple(int tableId) {
    StoredKeyRange keys =
        startingWith(tableId, prefix).atOrAbove(startingWith(tableId, from).from());
    return to.isEmpty() ? keys : keys.below(startingWith(tableId, to).from());
  }

  private static StoredKeyRange startingWith(int tableId, Optional<Key> key) {
    return StoredKeyRange.ofTuples(tableId, key.map(KeyTuple::encode).orElse(Bytes.EMPTY));
  }

  /** The rows of this range whose key is at or above the bound. */
  public ScanRange from(Key bound) {
    return new ScanRange(prefix, Optional.of(bound), to);
  }

  /** The rows of this range whose key is below the bound. */
  public ScanRange to(Key bound) {
    return new ScanRange(prefix, from, Optional.of(bound));
  }
}
