package dev.isochrone.zone.store.kv;

import com.google.common.primitives.Ints;
import dev.isochrone.model.bytes.Bytes;
import java.util.Comparator;
import java.util.Set;

/**
 * A put or deletion of one key, in a batch of changes for the key-value engine under a partition's
 * store.
 */
public sealed interface KvChange {
  /** The order of changes in a batch: by column family, then by key. */
  // Not built with Comparator.comparing, for speed: a flush compares about twenty times per key.
  Comparator<KvChange> ORDER =
      (a, b) ->
          a.family() == b.family() ? a.key().compareTo(b.key()) : a.family().compareTo(b.family());

  ColumnFamily family();

  Bytes key();

  /** Writes a value and replaces the previous one, if any. */
  record Put(ColumnFamily family, Bytes key, Bytes value) implements KvChange {}

  /** Deletes a key; no error if it does not exist. */
  record Delete(ColumnFamily family, Bytes key) implements KvChange {}

  /**
   * Whether it changes a row or a conflict record of one of these tables. The keys of both begin
   * with the table's id.
   */
  default boolean isOfAny(Set<Integer> tables) {
    return !tables.isEmpty()
        && ColumnFamily.BY_TABLE.contains(family())
        && tables.contains(Ints.fromByteArray(key().shared()));
  }
}
