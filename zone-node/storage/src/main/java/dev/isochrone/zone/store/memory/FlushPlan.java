package dev.isochrone.zone.store.memory;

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
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Computes the batch that brings the engine, the store's part on disk, to the state of a frozen
 * memtable. A memtable holds the changes of consecutive log entries in memory. It is <b>frozen</b>
 * once it takes no more changes and waits for its flush.
 */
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

    // Delete the stored changes that the outbox has dropped ("trimmed") since the last flush.
    // Outbox sequences have no gaps, so the keys to delete are known without reading.
    long last = Math.min(target.outbox().trimmed(), current.outbox().last());
    for (long sequence = current.outbox().trimmed() + 1; sequence <= last; sequence++) {
      changes.add(new KvChange.Delete(ColumnFamily.OUTBOX, OutboxCodec.key(sequence)));
    }
    frozen
        .outboxAfter(target.outbox().trimmed())
        .forEach(change -> changes.add(OutboxCodec.put(change)));
    changes.addAll(PartitionMetadataCodec.changes(current, target));
    SessionCodec.changes(frozen.sessions(), changes);
    changes.add(SessionCodec.digest(target.applied(), target.sessionDigest()));
    for (RecordKeyspace keyspace : Keyspaces.OF_RECORDS) {
      frozen.records(keyspace).values().forEach(record -> changes.add(record.change()));
    }
    // A store whose rows have all moved into runs keeps a separate digest of the records outside of
    // runs, so that it can be checked without reading the rows.
    if (engine.runStatus().isConverted()) {
      try (KvSnapshot stored = engine.snapshot()) {
        changes.add(RecordsDigest.after(stored, keyspace -> frozen.records(keyspace).values()));
      }
    }
    changes.sort(KvChange.ORDER); // Most changes are already in order, so that takes one pass.
    return new KvBatch(Set.of(), changes, frozen.dropped());
  }

  /**
   * The dropped tables whose rows this flush removes. The log has a rule for each table, and marks
   * it as <b>cleared</b> in the last stage of a drop. These are the tables that the memtable's log
   * entries have newly marked so.
   */
  static Set<Integer> clearedTables(PartitionMetadata current, Memtable frozen) {
    return frozen.metadata().parts().rules().values().stream()
        .filter(
            rule -> rule.isCleared() && !rule.equals(current.parts().rules().get(rule.tableId())))
        .flatMapToInt(ActiveRule::tableIds)
        .filter(table -> !current.isCleared(table))
        .boxed()
        .collect(Collectors.toSet());
  }
}
