package dev.isochrone.zone.store.record;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.RowReader;
import dev.isochrone.zone.store.kv.StoreException;

/** A row with its key. */
public record KeyedRow(StoredKey key, StoredRow row) {
  /**
   * Creates rows directly from a block of a run, without copying or verifying their records. A run
   * stores a deletion as an empty value. That becomes a "removed" row with a dummy version, which
   * stands for the absence of the row.
   */
  public static final RowReader<KeyedRow> IN_PLACE =
      new RowReader<>() {
        private final StoredRow removed =
            StoredRow.removed(new Version(0, new Stamp(HlcTimestamp.MIN, new Origin(1))));

        @Override
        public KeyedRow read(StoredKey key, byte[] block, int from, int to) {
          return new KeyedRow(key, from == to ? removed : new StoredRow(block, from, to));
        }

        @Override
        public Bytes keyOf(KeyedRow row) {
          return row.key().bytes();
        }
      };

  /** Reads an engine's entry of a row. The record is not verified. */
  public static KeyedRow of(KvEntry entry) {
    try {
      RowKey key = RowKey.decode(entry.key());
      return new KeyedRow(key.key(), new StoredRow(key.version(), entry.value()));
    } catch (FormatException e) {
      throw StoreException.damaged(ColumnFamily.ROWS, e);
    }
  }
}
