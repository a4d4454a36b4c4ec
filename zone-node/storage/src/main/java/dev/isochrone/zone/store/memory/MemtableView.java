package dev.isochrone.zone.store.memory;

import com.google.common.collect.Iterators;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.RecordKeyspace;
import dev.isochrone.zone.store.record.StoredRecord;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An immutable list of a store's memtables, captured in one volatile read. The <b>active</b> one
 * takes the writes, and the <b>frozen</b> ones wait for their flush into the <b>engine</b>, the
 * part of the store that is on disk. A reader that does not find a row here takes an engine
 * snapshot <em>afterwards</em>. A memtable leaves the view only when the engine has its content, so
 * any later snapshot includes it.
 *
 * <p>An <b>install</b> replaces the store's whole content by that of another replica.
 *
 * @param frozen oldest first; the flusher's queue
 * @param activeNumber the number of the active memtable. Memtables are numbered in the order of
 *     their creation
 * @param installCount how often the whole content was replaced. A read is valid only if this is the
 *     same before and after it
 * @param isInstalling the content is being replaced, so the engine can't be read
 */
public record MemtableView(
    Memtable active,
    List<Memtable> frozen,
    long activeNumber,
    long installCount,
    boolean isInstalling) {
  public MemtableView {
    frozen = List.copyOf(frozen);
  }

  static MemtableView of(PartitionMetadata metadata) {
    return new MemtableView(new Memtable(metadata.outbox().last()), List.of(), 0, 0, false);
  }

  /** Freezes the active memtable and adds an empty one. */
  MemtableView rotated() {
    List<Memtable> queue = new ArrayList<>(frozen);
    queue.add(active);
    return new MemtableView(
        new Memtable(active.metadata().outbox().last()),
        queue,
        activeNumber + 1,
        installCount,
        isInstalling);
  }

  MemtableView without(Memtable flushed) {
    List<Memtable> queue = new ArrayList<>(frozen);
    queue.remove(flushed);
    return new MemtableView(active, queue, activeNumber, installCount, isInstalling);
  }

  /** Drops the old content, before an install. */
  MemtableView suspended() {
    return new MemtableView(new Memtable(0), List.of(), activeNumber + 1, installCount + 1, true);
  }

  /** Ends an install: the engine can be read again, and has this metadata. */
  MemtableView resumed(PartitionMetadata metadata) {
    return new MemtableView(
        new Memtable(metadata.outbox().last()), List.of(), activeNumber + 1, installCount, false);
  }

  /**
   * Whether this view has the memtable with this number, and so all later ones. The number must not
   * be above {@code activeNumber}.
   */
  boolean has(long number) {
    return number >= activeNumber - frozen.size();
  }

  /**
   * The row's newest state in memory; null if there is none. That state may be the marker of a
   * removed row, which hides the version in the engine.
   */
  public @Nullable StoredRow newest(StoredKey key) {
    StoredRow row = active.newest(key);
    for (int i = frozen.size() - 1; row == null && i >= 0; i--) {
      row = frozen.get(i).newest(key);
    }
    return row;
  }

  /** The states of a range's rows in memory, also removed and replaced ones, in no order. Lazy. */
  public Iterator<KeyedRow> rows(StoredKeyRange range) {
    return Iterators.concat(
        oldestFirst().stream()
            .flatMap(memtable ->
                memtable.rows().range(range, ScanDirection.ASCENDING, Long.MAX_VALUE).stream())
            .toList()
            .iterator());
  }

  /** The newest state of a record in memory, which may be removed. */
  Optional<StoredRecord> record(RecordKeyspace keyspace, Bytes key) {
    StoredRecord record = active.records(keyspace).get(key);
    for (int i = frozen.size() - 1; record == null && i >= 0; i--) {
      record = frozen.get(i).records(keyspace).get(key);
    }
    return Optional.ofNullable(record);
  }

  /**
   * The sequence number of the last change that was added to the outbox before these memtables. All
   * their changes have higher numbers.
   */
  long outboxBase() {
    return (frozen.isEmpty() ? active : frozen.get(0)).outboxBase();
  }

  /**
   * The last outbox sequence of a completed entry. All changes up to it are in these memtables or
   * at or below {@link #outboxBase}.
   */
  long outboxCompleteUpTo() {
    return active.outboxCompleteUpTo();
  }

  List<Memtable> oldestFirst() {
    List<Memtable> all = new ArrayList<>(frozen);
    all.add(active);
    return all;
  }

  /** The estimated size of all memtables. */
  public long bytes() {
    long bytes = active.bytes();
    for (Memtable memtable : frozen) {
      bytes += memtable.bytes();
    }
    return bytes;
  }
}
