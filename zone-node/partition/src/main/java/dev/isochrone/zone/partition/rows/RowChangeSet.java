package dev.isochrone.zone.partition.rows;

import com.google.common.collect.Lists;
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
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Collects the row changes of one command, to apply all of them or none: nothing is stored before
 * {@code apply}, and a caller that refuses the command drops the set. Later parts of the command
 * already read the collected changes. Only the apply thread may use it.
 *
 * <p>Besides new versions of rows, the set holds what goes with them: changes of the history,
 * conflict records, and changes for the outbox.
 */
public final class RowChangeSet {
  /** A changed row and the row that it replaces in the store. */
  private record RowChange(StoredRow row, Optional<StoredRow> replaced, RowObserver.Cause cause) {}

  /**
   * Many new rows of one table, with ascending keys. They are checked and stored together, which is
   * faster than one by one; see {@link NewRows}.
   */
  private record Block(List<KeyedRow> rows, RowObserver.Cause cause) {
    Optional<StoredRow> find(StoredKey key) {
      int position =
          overlaps(key, key)
              ? Collections.binarySearch(Lists.transform(rows, KeyedRow::key), key)
              : -1;
      return position < 0 ? Optional.empty() : Optional.of(rows.get(position).row());
    }

    boolean hasAny(List<StoredKey> ascending) {
      return overlaps(ascending.get(0), ascending.get(ascending.size() - 1))
          && ascending.stream().anyMatch(key -> find(key).isPresent());
    }

    private boolean overlaps(StoredKey first, StoredKey last) {
      return first.compareTo(rows.get(rows.size() - 1).key()) <= 0
          && last.compareTo(rows.get(0).key()) >= 0;
    }
  }

  private final PartitionRows rows;
  private final OutboxAppender outbox;
  private final boolean hasPeers;
  private final Map<StoredKey, RowChange> rowChanges = new LinkedHashMap<>(2);

  /** Blocks of new rows. Those of one load interleave, but no two share a key. */
  private final List<Block> blocks = new ArrayList<>();

  /** Empty for a record that is removed. */
  private final Map<ConflictId, Optional<ConflictRecord>> conflicts = new LinkedHashMap<>(2);

  /**
   * Each function creates its change from the sequence that the outbox assigns in {@code apply}.
   */
  private final List<LongFunction<Change>> outboxChanges = new ArrayList<>(2);

  private final List<KeyedRow> erasures = new ArrayList<>();

  /**
   * The changes of the history, in order. They include versions that later changes of this set
   * replace.
   */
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

  /** Whether ascending keys of one table have no versions, not even among the collected changes. */
  boolean areNew(List<StoredKey> keys) {
    return blocks.stream().noneMatch(block -> block.hasAny(keys))
        && (rowChanges.isEmpty() || keys.stream().noneMatch(rowChanges::containsKey))
        && rows.areNew(keys);
  }

  /** The newest version of the row, including the collected changes. */
  public Optional<StoredRow> newest(StoredKey key) {
    RowChange rowChange = rowChanges.get(key);
    if (rowChange != null) {
      return Optional.of(rowChange.row());
    }
    for (Block block : blocks) {
      Optional<StoredRow> found = block.find(key);
      if (found.isPresent()) {
        return found;
      }
    }
    return rows.newest(key);
  }

  /** Adds rows that this partition has created. Their keys must have passed {@link #areNew}. */
  void putLocalBlock(List<KeyedRow> fresh) {
    addBlock(fresh, RowObserver.Cause.WRITE);
    fresh.forEach(
        each -> appendToOutbox(sequence -> new Change(sequence, each.key(), each.row().record())));
  }

  /**
   * Like {@code putLocalBlock}, for rows that another region has sent. Peers don't receive them.
   */
  void putRemoteBlock(List<KeyedRow> fresh) {
    addBlock(fresh, RowObserver.Cause.REPLICATION);
    fresh.forEach(each -> noteErasure(each.key(), each.row()));
  }

  private void addBlock(List<KeyedRow> fresh, RowObserver.Cause cause) {
    blocks.add(new Block(fresh, cause));
    historyChanges.add(history -> history.appendNew(fresh));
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
    // If the set changes a row twice, the store still has the row from before the first change, so
    // that row stays the replaced one. The history gets each version.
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

  /**
   * Ends the history of the row's table up to a time, because this region does not know all that
   * happened to the row until then.
   */
  void skipHistory(StoredKey key, HlcTimestamp upTo) {
    historyChanges.add(history -> history.raiseFloor(key.tableId(), upTo));
  }

  /**
   * Tells the history of a late write. This region may have applied that version, although it never
   * was the row at the heir, so reads of the past must not show it.
   */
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
   * Stores a conflict record, which may be of any region's version, and sends it to the peers as it
   * is. Does nothing if the write is not lost, because an heir has written it again to complete a
   * failed region's commit; see {@link CompletedWrites}.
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

  /**
   * Removes an undecided record: this region has seen the version lose, but the version's own
   * region has not confirmed the loss.
   */
  void removeConflict(ConflictId id) {
    conflicts.put(id, Optional.empty());
  }

  private void appendToOutbox(LongFunction<Change> change) {
    if (hasPeers) {
      outboxChanges.add(change);
    }
  }

  /**
   * Applies all collected changes. Erasures come last, so that they also remove the conflict
   * records that this set has just stored.
   */
  public void apply() {
    historyChanges.forEach(change -> change.accept(rows.history()));
    blocks.forEach(block -> rows.append(block.rows(), block.cause()));
    rowChanges.forEach(
        (key, change) -> rows.replace(key, change.row(), change.replaced(), change.cause()));
    conflicts.forEach((id, conflict) ->
        conflict.ifPresentOrElse(rows::putConflict, () -> rows.removeConflict(id)));
    for (Optional<ConflictRecord> conflict : conflicts.values()) {
      conflict.ifPresent(new CompletedWrites(rows)::onStored);
    }
    outboxChanges.forEach(outbox::append);
    erasures.forEach(this::removeConflicts);
  }

  /** Removes the conflict records that have versions of an erased row from before the erasure. */
  private void removeConflicts(KeyedRow erasure) {
    for (ConflictRecord conflict : rows.conflicts(erasure.key())) {
      if (conflict.loser().version().compareTo(erasure.row().version()) < 0) {
        rows.removeConflict(conflict.id());
      }
    }
  }
}
