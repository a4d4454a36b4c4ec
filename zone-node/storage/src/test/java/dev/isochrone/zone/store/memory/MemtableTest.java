package dev.isochrone.zone.store.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.record.Keyspaces;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.StoredRecord;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MemtableTest {
  private static final StoredRecord RECORD =
      new StoredRecord(Keyspaces.LOCKS, Bytes.wrap(new byte[] {1}), Bytes.wrap(new byte[] {2}));
  private static final StoredRecord REMOVED = StoredRecord.removed(Keyspaces.LOCKS, RECORD.key());

  private long versions;

  /** Otherwise a frequently written row would fill the memory. */
  @Test
  void put_versionsWithoutSnapshot_reuseTheirPlace() {
    SnapshotTracker tracker = new SnapshotTracker(PartitionMetadata.EMPTY);
    Memtable memtable = new Memtable(0);
    StoredKey key = Samples.key(1);
    for (int i = 0; i < 100; i++) {
      memtable.put(
          key,
          Samples.row(key, Samples.version(++versions), 100),
          Optional.empty(),
          tracker.beginEntry());
      tracker.endEntry(() -> PartitionMetadata.EMPTY);
      if (i == 10) {
        tracker.prepare();
        tracker.open(tracker.lastEntry().number());
      }
    }
    long withOneOpen = memtable.bytes();
    tracker.close(11);
    memtable.put(
        key,
        Samples.row(key, Samples.version(++versions), 100),
        Optional.empty(),
        tracker.beginEntry());

    assertThat(withOneOpen).isLessThan(3 * 500);
    assertThat(memtable.bytes()).isEqualTo(withOneOpen);
  }

  @Test
  void put_removalOfAddedRecord_leavesNoTrace() {
    Memtable memtable = new Memtable(0);

    memtable.add(RECORD);
    memtable.put(REMOVED);

    assertThat(memtable.records(Keyspaces.LOCKS)).isEmpty();
    assertThat(memtable.bytes()).isEqualTo(new Memtable(0).bytes());
  }

  /** The first removal hides a record of the engine, which must not come back. */
  @Test
  void put_removalOfRecordAddedAfterRemoval_staysRemoved() {
    Memtable memtable = new Memtable(0);

    memtable.put(REMOVED);
    memtable.add(RECORD);
    memtable.put(REMOVED);

    assertThat(memtable.records(Keyspaces.LOCKS).values()).containsExactly(REMOVED);
  }
}
