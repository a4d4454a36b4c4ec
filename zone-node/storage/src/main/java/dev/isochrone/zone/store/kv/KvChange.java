package dev.isochrone.zone.store.kv;

import com.google.common.primitives.Ints;
import dev.isochrone.model.bytes.Bytes;
import java.util.Comparator;
import java.util.Set;

/** A change in a batch. */
public sealed interface KvChange {
  /** The order of changes in a batch: by store, then by key. */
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

  /** Whether it changes a row or a conflict record of one of these tables. */
  default boolean isOfAny(Set<Integer> tables) {
    return !tables.isEmpty()
        && ColumnFamily.BY_TABLE.contains(family())
        && tables.contains(Ints.fromByteArray(key().shared()));
  }
}
