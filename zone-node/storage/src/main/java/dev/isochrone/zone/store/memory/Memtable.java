package dev.isochrone.zone.store.memory;

import com.google.common.collect.FluentIterable;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.store.kv.SlotSet;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.Keyspaces;
import dev.isochrone.zone.store.record.OutboxRecord;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.RecordKeyspace;
import dev.isochrone.zone.store.record.StoredRecord;
import dev.isochrone.zone.store.record.StoredRow;
import dev.isochrone.zone.store.session.SessionChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The changes of consecutive log entries that are not yet in the <b>engine</b>, the part of the
 * store that is on disk. It has rows, outbox changes, which are numbered by their <b>sequence</b>,
 * and other <b>records</b>, such as conflict records.
 *
 * <p>The apply thread writes until it <b>freezes</b> the memtable, that is, ends its writes so that
 * it can be flushed. Any thread reads. Frozen memtables are flushed in order, so the version that a
 * memtable notes as the previous one is in the engine when that memtable is flushed.
 */
public final class Memtable {
  /**
   * Estimated size of a change's objects, in addition to its bytes: map nodes, keys, versions,
   * stamps and array headers, in a heap with compressed pointers.
   */
  static final int OVERHEAD_BYTES = 320;

  /** Estimated size of a {@link StoredRecord}'s objects, in addition to its key and body. */
  private static final int RECORD_OVERHEAD_BYTES = 296;

  /**
   * The outbox changes of a log entry are packed into one array from this number on, which spares
   * the garbage collector many objects. Those of smaller entries are mostly trimmed before the
   * garbage collector meets them.
   */
  private static final int PACKED_CHANGES_MIN = 64;

  private final long outboxBase;

  private final RowTable rows = new RowTable();

  /** The outbox records of each log entry, by the last of their sequences. */
  private final ConcurrentNavigableMap<Long, List<OutboxRecord>> outbox =
      new ConcurrentSkipListMap<>();

  /** The outbox records of the log entry that is being applied. Only for the apply thread. */
  private final List<OutboxRecord> appended = new ArrayList<>();

  private final Map<RecordKeyspace, NavigableMap<Bytes, StoredRecord>> records =
      Maps.toMap(Keyspaces.OF_RECORDS, keyspace -> new ConcurrentSkipListMap<>());

  /**
   * The records that no older memtable and no engine has, so their removal leaves no trace. Only
   * for the apply thread.
   */
  private final Set<StoredRecord> added = Sets.newIdentityHashSet();

  private final CompletableFuture<LogPosition> flushed = new CompletableFuture<>();
  private @Nullable PartitionMetadata metadata;
  private SessionChanges sessions = SessionChanges.NONE;
  private SlotSet dropped = SlotSet.EMPTY;

  // The apply thread writes these, any thread reads them.
  private volatile long bytes; // of the outbox and the records
  private volatile long outboxCompleteUpTo;

  /**
   * Creates an empty memtable.
   *
   * @param outboxBase the last outbox sequence before it; all its changes have higher sequences
   */
  Memtable(long outboxBase) {
    this.outboxBase = outboxBase;
    this.outboxCompleteUpTo = outboxBase;
  }

  /**
   * Sets the row's newest version.
   *
   * @param replaced the previous version, in this or an older memtable or in the engine
   * @param entry the log entry that writes it
   */
  public void put(
      StoredKey key, StoredRow row, Optional<StoredRow> replaced, SnapshotTracker.Entry entry) {
    rows.put(key, row, replaced, entry);
  }

  /**
   * Adds at least one new row. The keys must ascend, and have no state in any memtable or the
   * engine.
   */
  public void append(List<KeyedRow> fresh, SnapshotTracker.Entry entry) {
    rows.append(fresh, entry);
  }

  /**
   * Adds a record that the store does not have. If it is removed before the freeze, it leaves no
   * trace, and never reaches the engine.
   */
  public void add(StoredRecord record) {
    // If this memtable has the key already, as the removal of a record, the engine may still have
    // that record. A later removal must then be flushed, so the key does not count as added.
    if (replace(record) == null) {
      added.add(record);
    }
  }

  /** Adds, replaces or removes a record. */
  public void put(StoredRecord record) {
    // `replace` stores the record, and returns the former one. If that one is in `added`, only this
    // memtable has ever had the key, so a removal need not be flushed. Any other change also takes
    // the key out of `added`.
    if (added.remove(replace(record)) && record.isRemoved()) {
      records(record.keyspace()).remove(record.key());
      addBytes(-bytesOf(record));
    }
  }

  private @Nullable StoredRecord replace(StoredRecord record) {
    StoredRecord before = records(record.keyspace()).put(record.key(), record);
    addBytes(bytesOf(record) - (before == null ? 0 : bytesOf(before)));
    return before;
  }

  /** Lets the flush remove the rows and conflict records of some slots from the engine. */
  public void drop(SlotSet slots) {
    dropped = slots;
  }

  public SlotSet dropped() {
    return dropped;
  }

  void append(OutboxRecord change) {
    appended.add(change);
  }

  /**
   * Removes the outbox changes of each log entry whose last sequence is at most {@code upTo}, so
   * that they are never written to the engine. An entry that also has later changes stays whole.
   */
  void trim(long upTo) {
    appended.removeIf(record -> record.change().sequence() <= upTo);
    NavigableMap<Long, List<OutboxRecord>> trimmed = outbox.headMap(upTo, true);
    long freed = trimmed.values().stream().mapToLong(Memtable::bytesOf).sum();
    trimmed.clear();
    addBytes(-freed);
  }

  /** Ends an entry. Outbox readers may now see its changes, up to this sequence. */
  public void endEntry(long outboxLast) {
    if (!appended.isEmpty()) {
      List<OutboxRecord> ofEntry =
          appended.size() < PACKED_CHANGES_MIN
              ? List.copyOf(appended)
              : new PackedChanges(appended);
      outbox.put(appended.get(appended.size() - 1).change().sequence(), ofEntry);
      addBytes(bytesOf(ofEntry));
      appended.clear();
    }
    outboxCompleteUpTo = outboxLast;
  }

  /** Freezes the memtable. With its changes applied, the engine has this metadata. */
  void freeze(PartitionMetadata metadata, SessionChanges sessions) {
    this.metadata = metadata;
    this.sessions = sessions;
  }

  @Nullable StoredRow newest(StoredKey key) {
    return rows.newest(key);
  }

  RowTable rows() {
    return rows;
  }

  NavigableMap<Bytes, StoredRecord> records(RecordKeyspace keyspace) {
    return Objects.requireNonNull(records.get(keyspace), "the keyspace is not in Keyspaces.ALL");
  }

  /**
   * The outbox records after a sequence. They may include trimmed ones. Lazy.
   *
   * <p>The records of a log entry have consecutive sequences that end at its key. So the last
   * {@code key - sequence} of them are wanted, or all if the entry has fewer.
   */
  Iterable<OutboxRecord> outboxAfter(long sequence) {
    return FluentIterable.from(outbox.tailMap(sequence, false).entrySet())
        .transformAndConcat(entry -> {
          int size = entry.getValue().size();
          int wanted = (int) Math.min(size, entry.getKey() - sequence);
          return entry.getValue().subList(size - wanted, size);
        });
  }

  long outboxBase() {
    return outboxBase;
  }

  /**
   * The last outbox sequence of a log entry that is applied completely. Readers may see changes up
   * to it.
   */
  long outboxCompleteUpTo() {
    return outboxCompleteUpTo;
  }

  PartitionMetadata metadata() {
    if (metadata == null) {
      throw new IllegalStateException("not frozen");
    }
    return metadata;
  }

  /** The session changes since the previous memtable was frozen. Only for a frozen memtable. */
  SessionChanges sessions() {
    return sessions;
  }

  /** Completed on the flusher's thread when the engine has this memtable's content. */
  public CompletableFuture<LogPosition> flushed() {
    return flushed;
  }

  /** The estimated size in memory. */
  public long bytes() {
    return bytes + rows.bytes();
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // One thread writes.
  private void addBytes(long delta) {
    bytes += delta;
  }

  private static long bytesOf(StoredRecord record) {
    return 2L * record.key().length() + record.body().length() + RECORD_OVERHEAD_BYTES;
  }

  private static long bytesOf(List<OutboxRecord> ofEntry) {
    return ofEntry instanceof PackedChanges packed
        ? packed.memoryBytes() + OVERHEAD_BYTES
        : ofEntry.stream().mapToLong(each -> each.change().bytesMax() + OVERHEAD_BYTES).sum();
  }
}
