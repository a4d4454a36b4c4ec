package dev.isochrone.zone.store.record;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvEntry;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A kind of stored record, such as rows or sessions, in a column family of its own. Verification,
 * state transfer, splits and merges know the content of a store only through {@link Keyspaces#ALL}.
 * A new kind extends {@link RecordKeyspace}.
 */
public interface Keyspace {
  ColumnFamily family();

  /** Verifies the checksums and the content of an entry. */
  void verify(KvEntry entry) throws FormatException;

  /** A verified entry's contribution to its partition's digest. */
  default Digest digest(KvEntry entry) throws FormatException {
    return Digest.ZERO;
  }

  /** Whether a partition that takes these rows in a split or merge needs the entry. */
  boolean goesWith(KvEntry entry, Predicate<StoredKey> rows) throws FormatException;

  /**
   * The row whose stored key is the beginning of this entry's key; empty if the keyspace is not
   * ordered by rows. With it, a split skips the entries of the slots that stay with the parent.
   */
  default Optional<StoredKey> leadingRow(Bytes key) throws FormatException {
    return Optional.empty();
  }
}
