package dev.isochrone.zone.store.memory;

import com.google.common.collect.FluentIterable;
import dev.isochrone.model.Version;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.Keyspaces;
import dev.isochrone.zone.store.record.OutboxCodec;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PartitionMetadataCodec;
import dev.isochrone.zone.store.record.RecordKeyspace;
import dev.isochrone.zone.store.record.RecordsDigest;
import dev.isochrone.zone.store.record.SessionCodec;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Computes the batch that brings the engine to the state of a frozen memtable. */
final class FlushPlan {
  private FlushPlan() {}

  /**
   * Computes the batch without its rows.
   *
   * @param current the engine's current metadata, which is that of the previous memtable
   */
  static KvBatch batch(PartitionMetadata current, Memtable frozen, KvEngine engine) {
    PartitionMetadata target = frozen.metadata();
    List<KvChange> changes = new ArrayList<>();

    // Outbox sequences have no gaps, so the keys to delete are known without reading.
    long last = Math.min(target.outbox().trimmed(), current.outbox().last());
    for (long sequence = current.outbox().trimmed() + 1; sequence <= last; sequence++) {
      changes.add(new KvChange.Delete(ColumnFamily.OUTBOX, OutboxCodec.key(sequence)));
    }
    frozen.outbox().values().forEach(change -> changes.add(OutboxCodec.put(change)));
    changes.addAll(PartitionMetadataCodec.changes(current, target));
    SessionCodec.changes(frozen.sessions(), changes);
    changes.add(SessionCodec.digest(target.applied(), target.sessionDigest()));
    for (RecordKeyspace keyspace : Keyspaces.OF_RECORDS) {
      frozen.records(keyspace).values().forEach(record -> changes.add(record.change()));
    }
    if (engine.runStatus().isConverted()) {
      try (KvSnapshot stored = engine.snapshot()) {
        changes.add(RecordsDigest.after(stored, keyspace -> frozen.records(keyspace).values()));
      }
    }
    changes.sort(KvChange.ORDER); // Most changes are already in order, so that takes one pass.
    return new KvBatch(Set.of(), changes, frozen.dropped());
  }

  /** The tables that the memtable's entries have cleared. */
  static Set<Integer> clearedTables(PartitionMetadata current, Memtable frozen) {
    return frozen.metadata().parts().rules().values().stream()
        .filter(
            rule -> rule.isCleared() && !rule.equals(current.parts().rules().get(rule.tableId())))
        .flatMapToInt(ActiveRule::tableIds)
        .filter(table -> !current.isCleared(table))
        .boxed()
        .collect(Collectors.toSet());
  }

  /** The changes of rows, which are made as they are read. */
  static Iterable<KvChange> rows(Memtable frozen, Runnable step) {
    return FluentIterable.from(frozen.rows().changedRows(step))
        .transformAndConcat(FlushPlan::changesOf);
  }

  private static List<KvChange> changesOf(RowTable.ChangedRow changed) {
    List<KvChange> changes = new ArrayList<>(2);
    StoredKey key = changed.key();
    StoredRow row = changed.newest();
    if (!row.isRemoved()) {
      changes.add(
          new KvChange.Put(
              ColumnFamily.ROWS, new RowKey(key, row.version()).encode(), row.record()));
    }
    Version before = changed.versionBefore().orElse(null);
    if (before != null && (row.isRemoved() || before.compareTo(row.version()) != 0)) {
      changes.add(new KvChange.Delete(ColumnFamily.ROWS, new RowKey(key, before).encode()));
    }
    return changes;
  }
}
