package dev.isochrone.zone.partition.rows;

import com.google.common.primitives.Ints;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.ConflictCodec;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.SlotSum;
import dev.isochrone.zone.store.history.HistoryLog;
import dev.isochrone.zone.store.kv.SlotSet;
import dev.isochrone.zone.store.memory.KeptRows;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.Keyspaces;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.StoredConflict;
import dev.isochrone.zone.store.record.StoredRecord;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The rows and conflict records of a partition, with their <b>digest</b>: a sum of their hashes,
 * which is equal on all replicas at the same log position. Every change of a row passes {@link
 * #replace}, {@link #append} or {@link #remove}, which tell the observers. Only the apply thread
 * may use it.
 *
 * <p>A dropped table goes in two steps. Once it is {@linkplain ActiveRule#isDetached detached}, it
 * looks empty and ignores changes, but its rows are still stored. Later it is <b>cleared</b>, which
 * removes them as a whole.
 */
public final class PartitionRows {

  private static final Stamp BEFORE_ALL = new Stamp(HlcTimestamp.MIN, new Origin(1));
  private static final int PAGE = 16;

  /** A prepare keeps at most about as much memory for a row as for its mutation. */
  private static final int KEPT_BYTES_PER_ROW_MAX = 256;

  /** Returns {@link #newest} for the mutation at a position of a command. */
  @FunctionalInterface
  public interface Lookup {
    Optional<StoredRow> newest(StoredKey key, int position);
  }

  private final PartitionStore store;
  private final RowObserver[] observers;
  private final BitSet detached = new BitSet();
  private Digest digest;

  /** Continues from the digest of stored metadata. */
  public PartitionRows(PartitionStore store, PartitionMetadata metadata, RowObserver... observers) {
    this.store = store;
    this.observers = observers;
    this.digest = metadata.digest();
    metadata.parts().rules().values().stream()
        .filter(ActiveRule::isDetached)
        .flatMapToInt(ActiveRule::tableIds)
        .forEach(detached::set);
  }

  /** The newest version of the row; its checksum is not verified. */
  public Optional<StoredRow> newest(StoredKey key) {
    return isDetached(key) ? Optional.empty() : store.newestToReplace(key);
  }

  /** Reads each row when it is asked for. */
  public Lookup lookup() {
    return (key, position) -> newest(key);
  }

  /**
   * Returns a lookup that keeps the rows which it reads for a prepare with so many mutations. The
   * commit uses the same lookup, and then reads no file.
   */
  public Lookup keepingLookup(int mutations) {
    KeptRows kept = store.keepRows(mutations * KEPT_BYTES_PER_ROW_MAX);
    return (key, position) -> isDetached(key) ? Optional.empty() : kept.newest(key, position);
  }

  /**
   * Whether the keys ascend, and the store has none of them, not even as a tombstone. The test may
   * give up, so false does not prove that a key exists. The keys must be of one table.
   */
  boolean areNew(List<StoredKey> keys) {
    return !isDetached(keys.get(0)) && store.areNew(keys);
  }

  /** The conflict record of a version, if there is one. */
  Optional<ConflictRecord> conflict(ConflictId id) {
    return isDetached(id.key())
        ? Optional.empty()
        : store.conflicts().find(id).map(PartitionRows::decode);
  }

  /** The conflict records of a row, ascending by the stamp of the lost version. */
  public List<ConflictRecord> conflicts(StoredKey key) {
    return isDetached(key) ? List.of() : conflicts(store, key);
  }

  /**
   * Like {@code conflicts(StoredKey)}, but any thread may call it, and it also finds the records of
   * detached tables.
   */
  public static List<ConflictRecord> conflicts(PartitionStore store, StoredKey key) {
    List<ConflictRecord> found = new ArrayList<>();
    // Records are listed for the whole table, by row and then by stamp. So start before the row's
    // first possible record, and stop at another row, or after a page that is not full.
    Optional<ConflictId> after = Optional.of(new ConflictId(key, BEFORE_ALL));
    while (after.isPresent()) {
      List<StoredConflict> page = store.conflicts().list(key.tableId(), after, PAGE);
      after = Optional.empty();
      for (StoredConflict stored : page) {
        if (!stored.id().key().equals(key)) {
          return found;
        }
        found.add(decode(stored));
        after = page.size() == PAGE ? Optional.of(stored.id()) : Optional.empty();
      }
    }
    return found;
  }

  private static ConflictRecord decode(StoredConflict stored) {
    try {
      return ConflictCodec.decode(stored.id().key(), stored.record());
    } catch (FormatException e) {
      throw new IllegalStateException("this replica has a damaged conflict record", e);
    }
  }

  /** The log that keeps the replaced versions for reads of the past. */
  public HistoryLog history() {
    return store.historyLog();
  }

  /** The digest over rows and conflict records. */
  public Digest digest() {
    return digest;
  }

  /**
   * Replaces the row's newest version.
   *
   * @param replaced the current result of {@link #newest}
   */
  public void replace(
      StoredKey key, StoredRow row, Optional<StoredRow> replaced, RowObserver.Cause cause) {
    if (isDetached(key)) {
      return;
    }
    store.putRow(key, row, replaced);
    digest = digest.plus(row.digest(key));
    if (replaced.isPresent()) {
      digest = digest.minus(replaced.get().digest(key));
    }
    notifyObservers(key, replaced.orElse(null), row, cause);
  }

  /** Adds at least one row. The keys must have passed {@link #areNew}. */
  void append(List<KeyedRow> fresh, RowObserver.Cause cause) {
    store.appendRows(fresh);
    digest = digest.plus(StoredRow.digestOf(fresh));
    for (KeyedRow each : fresh) {
      notifyObservers(each.key(), null, each.row(), cause);
    }
  }

  /**
   * Removes the row without a trace, as if it had never been written.
   *
   * <p>A read of the past starts at a row's newest version, and takes a row without one for absent.
   * So if retention removes the row, this raises the table's floor to that version, and earlier
   * reads are refused instead of missing the row.
   *
   * @param newest the current result of {@link #newest}
   */
  public void remove(StoredKey key, StoredRow newest, RowObserver.Cause cause) {
    if (cause == RowObserver.Cause.RETENTION) { // Reads of the past start at the newest version.
      history().raiseFloor(key.tableId(), newest.stampedAt());
    }
    store.putRow(key, StoredRow.removed(newest.version()), Optional.of(newest));
    digest = digest.minus(newest.digest(key));
    notifyObservers(key, newest, null, cause);
  }

  /** Adds a record that the partition does not have. Unlike {@link #put}, it reads no disk. */
  public void add(StoredRecord record) {
    store.addRecord(record);
    digest = digest.plus(record.digest());
  }

  /**
   * Adds or replaces a record of any keyspace. If {@code record} marks a removal, this removes the
   * stored record, if there is one. A conflict record of a detached table is ignored; its key
   * begins with the four bytes of the table's id.
   */
  public void put(StoredRecord record) {
    if (record.keyspace().equals(Keyspaces.CONFLICTS)
        && detached.get(Ints.fromByteArray(record.change().key().shared()))) {
      return;
    }
    Optional<StoredRecord> before = store.records(record.keyspace()).find(record.key());
    if (before.isPresent() || !record.isRemoved()) {
      store.putRecord(record);
      digest =
          digest.plus(record.digest()).minus(before.map(StoredRecord::digest).orElse(Digest.ZERO));
    }
  }

  /** Removes a conflict record, if there is one. */
  public void removeConflict(ConflictId id) {
    put(StoredRecord.removed(Keyspaces.CONFLICTS, id.encode()));
  }

  /** Adds or replaces a conflict record. */
  public void putConflict(ConflictRecord conflict) {
    put(Keyspaces.CONFLICTS.encode(conflict));
  }

  /** Detaches a dropped table, and ends its history. */
  public void detach(int tableId) {
    detached.set(tableId);
    history().discard(tableId);
  }

  private boolean isDetached(StoredKey key) {
    return detached.get(key.tableId());
  }

  /**
   * Takes a detached table out of the digest. The next flush sees that the table's rule is marked
   * as cleared, and removes its rows.
   */
  public void clear(int tableId, Digest ofTable) {
    digest = digest.minus(ofTable);
    for (RowObserver observer : observers) {
      observer.onTableCleared(tableId);
    }
    store.requestFlush();
  }

  /** Takes slots out of the digest, and returns their part; see {@link PartitionStore#drop}. */
  public SlotSum.Total drop(SlotSet slots) {
    SlotSum.Total total = store.drop(slots);
    digest = digest.minus(total.digest());
    for (RowObserver observer : observers) {
      observer.onSlotsDropped(total);
    }
    return total;
  }

  private void notifyObservers(
      StoredKey key,
      @Nullable StoredRow before,
      @Nullable StoredRow after,
      RowObserver.Cause cause) {
    for (RowObserver observer : observers) {
      observer.onRowChange(key, before, after, cause);
    }
  }
}
