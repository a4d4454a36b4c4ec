package dev.isochrone.zone.store.memory;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.replication.OutboxSlice;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.OutboxCodec;
import dev.isochrone.zone.store.record.OutboxRecord;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Collects one slice of the outbox: its records with consecutive sequences after {@code from}. The
 * older records are in the engine, on disk, and those after the view's {@code outboxBase} are in
 * its memtables. The slice ends with a whole log entry if one fits, and has that entry's closed and
 * resolved timestamps. Each instance is used once.
 */
final class OutboxReader {
  private final long from;
  private final long last;
  private final int bytesMax;
  private final boolean withCopies;
  private final List<OutboxRecord> records = new ArrayList<>();
  private long lastRead;
  private long bytes;
  private boolean full;

  /** The number of records up to the last one that ends a log entry. */
  private int completeRecords;

  private HlcTimestamp closed = HlcTimestamp.MIN;
  private HlcTimestamp resolved = HlcTimestamp.MIN;

  private OutboxReader(Range range) {
    this.from = range.from;
    this.last = range.last;
    this.bytesMax = range.bytesMax;
    this.withCopies = range.withCopies;
    this.lastRead = range.from;
  }

  /**
   * Reads the slice that begins after {@code from} and has records up to {@code last}; empty if one
   * of them is missing.
   *
   * @param view together with a later engine snapshot of the source, it must contain every record
   *     up to {@code last} that was not trimmed
   */
  static Optional<OutboxSlice> read(MemtableView view, ReadSource source, Range range) {
    OutboxReader reader = new OutboxReader(range);
    if (range.from < Math.min(range.last, view.outboxBase())) {
      reader.readEngine(source, view.outboxBase());
    }
    for (Memtable memtable : view.oldestFirst()) {
      reader.readMemtable(memtable);
    }
    return reader.slice();
  }

  /**
   * The requested part of the outbox.
   *
   * @param withCopies whether the slice has the rows that are copied for some peers
   */
  record Range(long from, long last, int bytesMax, boolean withCopies) {}

  private void readEngine(ReadSource source, long base) {
    try (KvSnapshot snapshot = source.engine().snapshot()) {
      Iterator<KvEntry> entries = snapshot.from(ColumnFamily.OUTBOX, OutboxCodec.key(from + 1));
      boolean wantsMore = true;
      while (wantsMore && lastRead < base && entries.hasNext()) {
        wantsMore = add(OutboxCodec.read(entries.next()));
      }
    } catch (FormatException e) {
      throw StoreException.damaged(ColumnFamily.OUTBOX, e);
    }
  }

  private void readMemtable(Memtable memtable) {
    for (OutboxRecord record : memtable.outboxAfter(lastRead)) {
      if (!add(record)) {
        return;
      }
    }
  }

  /**
   * Adds a record. Returns false without adding it if the slice is full, if the record is beyond
   * {@code last}, or if a record before it is missing. The first record is taken whatever its size.
   */
  private boolean add(OutboxRecord record) {
    Change change = record.change();
    if (full || change.sequence() != lastRead + 1 || change.sequence() > last) {
      return false;
    }
    if (!records.isEmpty() && bytes + change.bytesMax() > bytesMax) {
      full = true;
      return false;
    }
    records.add(record);
    lastRead = change.sequence();
    bytes += change.bytesMax();
    if (record.lastOfEntry()) {
      completeRecords = records.size();
      closed = record.closed();
      resolved = record.resolved();
    }
    return true;
  }

  /**
   * The records up to the end of the last whole log entry, or a part of the first entry if that
   * does not fit. Empty if reading has stopped at a missing record.
   */
  private Optional<OutboxSlice> slice() {
    if (!full && lastRead < last) {
      return Optional.empty();
    }
    boolean endsInsideEntry = completeRecords == 0 && !records.isEmpty();
    int size = endsInsideEntry ? records.size() : completeRecords;
    List<Change> changes =
        records.subList(0, size).stream()
            .filter(record -> withCopies || !record.isCopy())
            .map(OutboxRecord::change)
            .toList();
    return Optional.of(
        new OutboxSlice(
            from,
            from + size,
            endsInsideEntry,
            closed,
            resolved,
            changes,
            Freeze.NONE,
            /* isPartOfCopy= */ false));
  }
}
