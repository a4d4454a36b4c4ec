package dev.isochrone.zone.store.transfer;

import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.record.Keyspace;
import dev.isochrone.zone.store.record.Keyspaces;
import java.util.Optional;

/**
 * Constants and checks shared by the writer and the reader of a <b>state stream</b>: the whole
 * content of a partition's store, as one replica sends it to another. Each entry of the stream has
 * the number of its column family, a key and a value.
 */
final class StateStreamFormat {
  static final int FORMAT = 1;

  /** Written instead of a column family's number after the last entry. */
  static final int END = 0;

  /** The longest keys are those of rows. */
  static final int KEY_BYTES_MAX = StoredKey.BYTES_MAX + 16;

  /**
   * The longest values are those of the outbox: a row record or a conflict record, its key, and a
   * few numbers.
   */
  static final int VALUE_BYTES_MAX = RecordCodec.BYTES_MAX + StoredKey.BYTES_MAX + 96;

  private StateStreamFormat() {}

  /** Verifies an entry of a keyspace. Metadata is verified as a whole when it is read. */
  static void verify(ColumnFamily family, KvEntry entry) throws FormatException {
    Optional<Keyspace> keyspace = Keyspaces.of(family);
    if (keyspace.isPresent()) {
      keyspace.get().verify(entry);
    }
  }
}
