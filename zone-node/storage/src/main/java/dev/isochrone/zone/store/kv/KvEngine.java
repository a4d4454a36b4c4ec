package dev.isochrone.zone.store.kv;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.wire.cluster.ReplicaStatus;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The key-value storage beneath a partition's store: one sorted map for each {@link ColumnFamily},
 * on disk or in memory. {@code KvEngineContract} tests the contract for every implementation. The
 * methods about runs, merges and the cache have defaults for engines without these.
 *
 * <p>Any number of threads may take snapshots; only one thread at a time may write. Readers and
 * writers don't wait for each other.
 */
public interface KvEngine extends AutoCloseable {
  /**
   * The current content. It includes every batch whose {@link #write} has returned, and all or
   * nothing of a batch that is being written.
   *
   * @throws StoreException if the engine is closed
   */
  KvSnapshot snapshot();

  /**
   * Reads {@link KvSnapshot#row} from the current content.
   *
   * @param caches whether the row is worth keeping in memory
   */
  default Optional<KvEntry> row(StoredKey key, boolean caches) {
    try (KvSnapshot snapshot = snapshot()) {
      return snapshot.row(key);
    }
  }

  /**
   * Whether {@link #row} is likely to read a file. False if the engine can't tell. Never blocks.
   */
  default boolean needsDisk(StoredKey key) {
    return false;
  }

  /**
   * Writes the batch atomically. On return it survives a power loss. May block on the disk.
   *
   * @throws StoreException if the batch could not be written or synced. It is then unknown whether
   *     the batch is on disk. The engine accepts no further batch, because after a failed sync the
   *     operating system may report the same pages as written although they are not
   */
  void write(KvBatch batch);

  /**
   * Writes like {@link #write(KvBatch)}.
   *
   * @param step may be called after each small piece of work, and may block to slow the write down
   */
  default void write(KvBatch batch, Runnable step) {
    write(batch);
  }

  /**
   * Writes a batch without rows, and these rows with it.
   *
   * @param rows ascending by row. They may be made while they are written, and so take no memory
   */
  default void write(KvBatch batch, Iterable<KvChange> rows, Runnable step) {
    write(batch.with(rows), step);
  }

  /**
   * Writes a batch and rows, and removes whole tables and slots in the same transaction. It removes
   * all rows and conflict records of the {@code clearedTables}, which were dropped, including those
   * that it would write. It also removes those in the batch's dropped slots, which a split has
   * given away. No later batch may change the cleared tables.
   */
  default void write(
      KvBatch batch, Iterable<RowUpdate> rows, Set<Integer> clearedTables, Runnable step) {
    List<KvChange> changes =
        Lists.newArrayList(Iterables.concat(RowUpdate.toChanges(rows), batch.changes()));
    changes.removeIf(change -> change.isOfAny(clearedTables));
    for (int table : clearedTables) {
      try (KvSnapshot stored = snapshot()) {
        for (ColumnFamily family : ColumnFamily.BY_TABLE) {
          stored
              .ofTable(family, table, Bytes.EMPTY)
              .forEachRemaining(entry -> changes.add(new KvChange.Delete(family, entry.key())));
        }
      }
    }
    if (!batch.dropped().isEmpty()) {
      try (KvSnapshot stored = snapshot()) {
        batch
            .dropped()
            .entriesIn(stored)
            .forEach(entry -> changes.add(new KvChange.Delete(entry.family(), entry.key())));
      }
    }
    write(new KvBatch(batch.emptied(), List.of()).with(changes), step);
  }

  /**
   * Fills the empty engine of a split's child: writes its first batch, together with the rows and
   * conflict records that the parent, an engine of the same kind, has in some slots.
   */
  default void inherit(KvEngine parent, SlotSet slots, KvBatch batch) {
    try (KvSnapshot stored = parent.snapshot()) {
      write(batch.with(List.copyOf(slots.entriesIn(stored))));
    }
  }

  /**
   * Does a bounded piece of work that changes no content, such as a merge. The writer calls it
   * between batches.
   *
   * @return whether more work may be due now
   * @throws StoreException as a write does, and if a reader has met damage
   */
  default boolean maintain(Runnable step) {
    return false;
  }

  /** Whether the last {@link #maintain} has left no work for the next minute. Never blocks. */
  default boolean isSettled() {
    return true;
  }

  /**
   * Sets a listener that a reader's thread calls when it has given new work to a {@linkplain
   * #isSettled settled} engine, for example by meeting damage.
   */
  default void onUnsettled(Runnable listener) {}

  /** Does a merge for which the next batch would wait; false if there is none. */
  default boolean mergeOverdue(Runnable step) {
    return false;
  }

  /**
   * Reads and checks every block of all runs.
   *
   * @throws StoreException if one is damaged
   */
  default void verifyRuns(Runnable step) {}

  /** Describes the runs. Thread-safe. */
  default RunStatus runStatus() {
    long bytes = storedBytes();
    // Without runs, all content counts as not yet converted into runs. That figure is at least 1,
    // because 0 means that the conversion is complete.
    return new RunStatus(Math.max(1, bytes), bytes, 0, OptionalLong.empty(), Optional.empty());
  }

  /** Sets the size of the cache of rows, which is 0 at first. */
  default void limitCache(long bytes) {}

  default ReplicaStatus.RowCache cacheCounts() {
    return new ReplicaStatus.RowCache(0, 0, 0);
  }

  /** The approximate size of the content on disk. */
  long storedBytes();

  /** Waits a limited time for open snapshots, then closes the engine. Idempotent. */
  @Override
  void close();
}
