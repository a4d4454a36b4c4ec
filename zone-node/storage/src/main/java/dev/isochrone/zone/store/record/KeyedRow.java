package dev.isochrone.zone.store.record;

import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.StoreException;

/** A row with its key. */
public record KeyedRow(StoredKey key, StoredRow row) {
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
