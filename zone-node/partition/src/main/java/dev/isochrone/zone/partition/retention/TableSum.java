package dev.isochrone.zone.partition.retention;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.Keyspace;
import dev.isochrone.zone.store.record.Keyspaces;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.RowCountKey;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;

/**
 * Computes a dropped table's part of the partition's <b>digest</b>, the sum of the hashes of all
 * rows and conflict records, which is equal on all replicas. The command that removes the table at
 * once carries this part, so that apply need not read the rows.
 *
 * <p>The sum is computed in steps. The table is <b>detached</b>, which means that it never changes
 * again, so each step may read another snapshot. After a step has thrown, the sum is wrong and must
 * be discarded.
 */
final class TableSum {
  /** The fixed cost of reading an entry, expressed in bytes and added to its size. */
  private static final int ENTRY_BYTES = 100;

  private final int tableId;

  /** The keyspaces that are not summed yet. The first one continues at the key {@code next}. */
  private final Queue<Keyspace> left =
      new ArrayDeque<>(List.of(Keyspaces.ROWS, Keyspaces.CONFLICTS));

  private Bytes next = Bytes.EMPTY;
  private Digest digest = Digest.ZERO;
  private long entries;
  private long liveRows;

  TableSum(int tableId) {
    this.tableId = tableId;
  }

  /** Reads and verifies the next entries, and returns how many bytes that has cost. */
  long advance(KvSnapshot engine, long bytesMax) {
    long bytes = 0;
    while (!isComplete()) {
      Iterator<KvEntry> rest = engine.ofTable(left.element().family(), tableId, next);
      while (rest.hasNext()) {
        KvEntry entry = rest.next();
        if (bytes >= bytesMax) {
          next = entry.key();
          return bytes;
        }
        add(left.element(), entry);
        bytes += ENTRY_BYTES + entry.key().length() + entry.value().length();
      }
      left.remove();
      next = Bytes.EMPTY;
    }
    return bytes;
  }

  private void add(Keyspace keyspace, KvEntry entry) {
    try {
      keyspace.verify(entry);
      digest = digest.plus(keyspace.digest(entry));
    } catch (FormatException e) {
      throw StoreException.damaged(keyspace.family(), e);
    }
    entries++;
    if (keyspace.equals(Keyspaces.ROWS) && !RecordCodec.isTombstone(entry.value())) {
      liveRows++;
    }
  }

  boolean isComplete() {
    return left.isEmpty();
  }

  /** The number of rows and conflict records. */
  long entries() {
    return entries;
  }

  /**
   * Returns the complete sum. Throws if the number of live rows that were read differs from the
   * partition's count, because all replicas would adopt the wrong digest.
   */
  Digest digest(PartitionMetadata metadata) {
    long expected =
        RowCountKey.ofTable(metadata.parts().rowCounts(), tableId).values().stream()
            .mapToLong(Long::longValue)
            .sum();
    if (liveRows != expected) {
      throw new IllegalStateException(
          "this replica is damaged: it has %s of the %s rows of the dropped table %s"
              .formatted(liveRows, expected, tableId));
    }
    return digest;
  }
}
