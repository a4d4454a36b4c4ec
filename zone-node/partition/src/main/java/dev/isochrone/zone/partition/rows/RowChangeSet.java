package dev.isochrone.zone.partition.rows;

import dev.isochrone.conflict.merge.LostValues;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.zone.store.history.HistoryLog;
import dev.isochrone.zone.store.history.OldVersion;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Collects the row changes of one command, to apply all of them or none. Later parts of the command
 * already read the collected changes. Only the apply thread may use it.
 */
public final class RowChangeSet {
  /** A changed row and the row that it replaces in the store. */
  private record RowChange(StoredRow row, Optional<StoredRow> replaced, RowObserver.Cause cause) {}

  private final PartitionRows rows;
  private final OutboxAppender outbox;
  private final boolean hasPeers;
  private final Map<StoredKey, RowChange> rowChanges = new LinkedHashMap<>(2);

  private final Set<StoredKey> newRows = new HashSet<>();

  /** Empty for a record that is removed. */
  private final Map<ConflictId, Optional<ConflictRecord>> conflicts = new LinkedHashMap<>(2);

  private final List<LongFunction<Change>> outboxChanges = new ArrayList<>(2);

  private final List<KeyedRow> erasures = new ArrayList<>();

  /** Also has the versions that later changes of this set replace. */
  private final List<Consumer<HistoryLog>> historyChanges = new ArrayList<>(2);

  /**
   * Creates an empty set.
   *
   * @param hasPeers whether other regions receive this partition's changes
   */
  public RowChangeSet(PartitionRows rows, OutboxAppender outbox, boolean hasPeers) {
    this.rows = rows;
    this.outbox = outbox;
    this.hasPeers = hasPeers;
  }

  /** Looks for sorted blocks of new rows. These need no lookups, and stay blocks in the store. */
  void findNewRows(List<StoredKey> keys) {
    if (keys.size() < PartitionRows.APPENDED_ROWS_MIN) {
      return;
    }
    for (int from = 0, to = 1; from < keys.size(); from = to++) {
      while (to < keys.size() && continues(keys.get(to - 1), keys.get(to))) {
        to++;
      }
      if (rows.areNew(keys.subList(from, to))) {
        newRows.addAll(keys.subList(from, to));
      }
    }
  }

  private static boolean continues(StoredKey last, StoredKey next) {
    return last.tableId() == next.tableId() && last.compareTo(next) < 0;
  }

  /** The newest version of the row, including the collected changes. */
  public Optional<StoredRow> newest(StoredKey key) {
    RowChange rowChange = rowChanges.get(key);
    return rowChange == null ? stored(key) : Optional.of(rowChange.row());
  }

  /** The same without the collected changes. */
  Optional<StoredRow> stored(StoredKey key) {
    return newRows.contains(key) ? Optional.empty() : rows.newest(key);
  }

  /** Adds a version that this partition created. Peers receive it. */
  public void putLocalVersion(StoredKey key, StoredRow row, Optional<StoredRow> newest) {
    put(key, row, newest, RowObserver.Cause.WRITE);
    appendToOutbox(sequence -> new Change(sequence, key, row.record()));
  }

  /**
   * Sets the row's newest version to what another region sent. Peers don't receive it.
   *
   * @param newest the current result of {@link #newest}
   */
  public void replace(StoredKey key, StoredRow row, Optional<StoredRow> newest) {
    put(key, row, newest, RowObserver.Cause.REPLICATION);
  }

  private void put(
      StoredKey key, StoredRow row, Optional<StoredRow> newest, RowObserver.Cause cause) {
    RowChange before = rowChanges.get(key);
    rowChanges.put(key, new RowChange(row, before == null ? newest : before.replaced(), cause));
    historyChanges.add(history -> history.append(key, newest, row));
    noteErasure(key, row);
  }

  private void noteErasure(StoredKey key, StoredRow arrived) {
    if (RecordCodec.isErasure(arrived.record())) {
      erasures.add(new KeyedRow(key, arrived));
    }
  }

  /** Keeps for reads of the past a version that arrives after a greater one. */
  void addOvertaken(StoredKey key, StoredRow row, StoredRow newest) {
    historyChanges.add(history -> history.append(OldVersion.overtaken(key, row, newest)));
    noteErasure(key, row);
  }

  /** Notes that this region does not know all that happened to the row up to a time. */
  void skipHistory(StoredKey key, HlcTimestamp upTo) {
    historyChanges.add(history -> history.raiseFloor(key.tableId(), upTo));
  }

  /** Notes that this region may have applied a version that never was the row at its heir. */
  void noteLateVersion(ConflictRecord late, HlcTimestamp at) {
    historyChanges.add(history -> history.onLateVersion(late, at));
  }

  /** The conflict record of a version, including the collected changes. */
  Optional<ConflictRecord> conflict(ConflictId id) {
    return conflicts.containsKey(id) ? conflicts.get(id) : rows.conflict(id);
  }

  /** Records that a version of this region was lost in a conflict. Peers receive the record. */
  void recordConflict(ConflictRecord conflict) {
    putConflict(conflict);
    appendToOutbox(sequence -> Change.conflict(sequence, conflict));
  }

  /**
   * Withdraws a conflict record, because the version was not lost after all. Peers receive the
   * withdrawal.
   */
  void withdrawConflict(ConflictRecord conflict) {
    ConflictId id = conflict.id();
    putConflict(conflict.in(ConflictRecord.State.WITHDRAWN));
    appendToOutbox(sequence -> Change.withdrawn(sequence, id));
  }

  /**
   * Puts a record that need not be of this region's version, unless an heir has completed that
   * write. Peers receive it as it is.
   */
  void shareConflict(ConflictRecord conflict) {
    if (!new CompletedWrites(rows).refutes(conflict)) {
      putConflict(conflict);
      appendToOutbox(sequence -> Change.conflictCopy(sequence, conflict));
    }
  }

  /** Merges a conflict record with the stored one, without sending it to peers. */
  void putConflict(ConflictRecord conflict) {
    conflicts.put(
        conflict.id(),
        Optional.of(
            conflict(conflict.id())
                .map(stored -> LostValues.merged(conflict, stored))
                .orElse(conflict)));
  }

  /** Removes an undecided record. */
  void removeConflict(ConflictId id) {
    conflicts.put(id, Optional.empty());
  }

  private void appendToOutbox(LongFunction<Change> change) {
    if (hasPeers) {
      outboxChanges.add(change);
    }
  }

  /** Applies all collected changes. */
  public void apply() {
    historyChanges.forEach(change -> change.accept(rows.history()));
    applyRows();
    conflicts.forEach(
        (id, conflict) ->
            conflict.ifPresentOrElse(rows::putConflict, () -> rows.removeConflict(id)));
    for (Optional<ConflictRecord> conflict : conflicts.values()) {
      conflict.ifPresent(new CompletedWrites(rows)::onStored);
    }
    outboxChanges.forEach(outbox::append);
    erasures.forEach(this::removeConflicts);
  }

  private void applyRows() {
    List<KeyedRow> block = new ArrayList<>();
    RowObserver.Cause ofBlock = RowObserver.Cause.WRITE;
    for (Map.Entry<StoredKey, RowChange> each : rowChanges.entrySet()) {
      StoredKey key = each.getKey();
      RowChange change = each.getValue();
      boolean isNew = newRows.contains(key);
      if (!block.isEmpty()
          && !(isNew
              && change.cause() == ofBlock
              && continues(block.get(block.size() - 1).key(), key))) {
        rows.append(block, ofBlock);
        block.clear();
      }
      if (isNew) {
        block.add(new KeyedRow(key, change.row()));
        ofBlock = change.cause();
      } else {
        rows.replace(key, change.row(), change.replaced(), change.cause());
      }
    }
    rows.append(block, ofBlock);
  }

  private void removeConflicts(KeyedRow erasure) {
    for (ConflictRecord conflict : rows.conflicts(erasure.key())) {
      if (conflict.loser().version().compareTo(erasure.row().version()) < 0) {
        rows.removeConflict(conflict.id());
      }
    }
  }
}
