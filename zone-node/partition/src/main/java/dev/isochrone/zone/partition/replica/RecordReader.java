package dev.isochrone.zone.partition.replica;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.ConflictCodec;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.SiblingCodec;
import dev.isochrone.model.row.SiblingSet;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.StoredConflict;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Reads and decodes rows and conflict records of a store. A damaged record becomes a refusal, so
 * that the client reads from another replica.
 */
public record RecordReader(PartitionStore store) {
  private static final Refusal CORRUPT =
      Refusal.of(RefusalCode.CORRUPT, "the stored record is corrupt; read from another replica");

  /** The row's newest version; may be a tombstone. */
  public Outcome<Optional<RowVersion>> row(StoredKey key) {
    return read(key, RecordCodec::decode);
  }

  /** All versions of a row of a multi-master table. */
  public Outcome<Optional<SiblingSet>> siblings(StoredKey key) {
    return read(key, SiblingCodec::decode);
  }

  private interface RowDecoder<T> {
    T decode(StoredKey key, Bytes record) throws FormatException;
  }

  private <T> Outcome<Optional<T>> read(StoredKey key, RowDecoder<T> decoder) {
    try {
      Optional<StoredRow> newest = store.newest(key);
      return Outcome.done(
          newest.isEmpty()
              ? Optional.empty()
              : Optional.of(decoder.decode(key, newest.get().record())));
    } catch (FormatException | StoreException e) {
      return corrupt(e);
    }
  }

  /**
   * The conflict records of a table that users see, ascending by stored key and stamp. They are
   * from all regions, and include the withdrawn ones of multi-master rows, whose versions turned
   * out not to be lost. Undecided records are left out: the region that wrote the version has yet
   * to say whether it is lost.
   *
   * @param after the last record of the previous page; empty for the first page
   * @param max the page size; a shorter page is the last one
   */
  public Outcome<List<ConflictRecord>> conflicts(int tableId, Optional<ConflictId> after, int max) {
    return conflicts(tableId, after, max, row -> true);
  }

  /** The same for some rows. */
  public Outcome<List<ConflictRecord>> conflicts(
      int tableId, Optional<ConflictId> after, int max, Predicate<StoredKey> rows) {
    List<ConflictRecord> records = new ArrayList<>();
    try {
      Optional<ConflictId> from = after;
      while (records.size() < max) {
        List<StoredConflict> page = store.conflicts().list(tableId, from, max);
        for (StoredConflict conflict : page) {
          from = Optional.of(conflict.id());
          if (records.size() < max && rows.test(conflict.id().key())) {
            decode(conflict).ifPresent(records::add);
          }
        }
        if (page.size() < max) {
          break;
        }
      }
      return Outcome.done(records);
    } catch (FormatException | StoreException e) {
      return corrupt(e);
    }
  }

  public Outcome<Optional<ConflictRecord>> conflict(ConflictId id) {
    try {
      Optional<StoredConflict> stored = store.conflicts().find(id);
      return Outcome.done(stored.isEmpty() ? Optional.empty() : decode(stored.get()));
    } catch (FormatException | StoreException e) {
      return corrupt(e);
    }
  }

  /**
   * Empty for a record that users don't see: an undecided one, or one which says that a failover
   * has not lost a write after all.
   */
  private static Optional<ConflictRecord> decode(StoredConflict stored) throws FormatException {
    return Optional.of(ConflictCodec.decode(stored.id().key(), stored.record()))
        .filter(record -> record.isDecided() && !record.isWithdrawnLate());
  }

  private static <T> Outcome<T> corrupt(Exception cause) {
    if (cause instanceof StoreException failure && !failure.isDamage()) {
      throw failure;
    }
    return Outcome.refused(CORRUPT);
  }
}
