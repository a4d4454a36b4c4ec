package dev.isochrone.zone.store.memory;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.Keyspaces;
import dev.isochrone.zone.store.record.StoredConflict;
import dev.isochrone.zone.store.record.StoredRecord;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Reads the conflict records of a store by id, row and table. Thread-safe. */
public final class ConflictLog {
  private static final int PAGE = 64;

  private final RecordLookup records;
  private final ConflictCounters counters = new ConflictCounters();

  /** Creates the log of the store that the source reads. */
  public ConflictLog(ReadSource source) {
    this.records = new RecordLookup(source, Keyspaces.CONFLICTS);
  }

  /** Counters of the conflicts found by this partition. */
  public ConflictCounters counters() {
    return counters;
  }

  /**
   * Finds a record by its id. The record is verified only when {@code ConflictCodec} decodes it.
   *
   * @throws StoreException {@code INSTALLING}, or if the engine's value is damaged
   */
  public Optional<StoredConflict> find(ConflictId id) {
    return records.find(id.encode()).map(record -> new StoredConflict(id, record.body()));
  }

  /**
   * Lists the records of a table, ascending by stored key and stamp. Each record is as it was at
   * some moment during the call.
   *
   * @param after the last record of the previous page; empty for the first page
   * @param max the page size; a shorter page is the last one
   */
  public List<StoredConflict> list(int tableId, Optional<ConflictId> after, int max) {
    Bytes table = new ByteWriter(4).u32(tableId).toBytes();
    return records.list(table, after.map(ConflictId::encode).orElse(table), max).stream()
        .map(ConflictLog::withId)
        .toList();
  }

  /** The first rows of a range that have records, ascending. */
  public SortedSet<StoredKey> keys(StoredKeyRange range, int max) {
    Bytes table = new ByteWriter(4).u32(range.tableId()).toBytes();
    SortedSet<StoredKey> keys = new TreeSet<>();
    for (Bytes after = range.from(); ; ) {
      List<StoredRecord> page = records.list(table, after, PAGE);
      for (StoredRecord record : page) {
        StoredKey key = withId(record).id().key();
        if (keys.size() == max || key.bytes().compareTo(range.to()) >= 0) {
          return keys;
        } else if (range.contains(key)) { // The records of the row before it can come first.
          keys.add(key);
        }
        after = record.key();
      }
      if (page.size() < PAGE) {
        return keys;
      }
    }
  }

  /** Whether a row has any record. */
  public boolean hasAny(StoredKey key) {
    // The least id of this row, because no stamp is lower. The first record after it decides.
    ConflictId beforeAll = new ConflictId(key, new Stamp(HlcTimestamp.MIN, new Origin(1)));
    return list(key.tableId(), Optional.of(beforeAll), 1).stream()
        .anyMatch(conflict -> conflict.id().key().equals(key));
  }

  private static StoredConflict withId(StoredRecord record) {
    try {
      return new StoredConflict(ConflictId.decode(record.key()), record.body());
    } catch (FormatException e) {
      throw StoreException.damaged(ColumnFamily.CONFLICTS, e);
    }
  }
}
