package dev.isochrone.zone.store.memory;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterators;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.MergingIterator;
import dev.isochrone.zone.store.kv.RowUpdate;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** Compares the packed rows with a sorted map. */
class RowTableTest {
  private static final StoredKeyRange ALL =
      new StoredKeyRange(Bytes.EMPTY, Bytes.wrap(new byte[] {(byte) 0xff}));

  private final SnapshotTracker tracker = new SnapshotTracker(PartitionMetadata.EMPTY);
  private final RowTable table = new RowTable();
  private final NavigableMap<StoredKey, StoredRow> model = new TreeMap<>();
  private long versions;

  /** Enough rows for several arrays and hash tables, and some that need an array of their own. */
  @ForSeeds(20)
  void randomWrites_withSnapshotsAndScans_matchModel(long seed) {
    RandomGenerator random = Samples.random(seed);
    Map<Long, List<KeyedRow>> snapshots = new TreeMap<>();
    for (int step = 0; step < 5_000; step++) {
      StoredKey key = Samples.key(random.nextInt(2_000));
      assertThat(table.newest(key)).isEqualTo(model.get(key));
      put(key, random.nextInt(200) == 0 ? random.nextInt(300_000) : random.nextInt(1, 300));
      if (random.nextInt(50) == 0) {
        appendNew(random);
      }
      long entry = tracker.lastEntry().number();
      if (random.nextInt(10) == 0) {
        StoredKeyRange below = new StoredKeyRange(Bytes.EMPTY, key.bytes());
        var descending =
            MergingIterator.of(
                table.range(below, ScanDirection.DESCENDING, entry),
                row -> row.key().bytes(),
                ScanDirection.DESCENDING);
        assertThat(ImmutableList.copyOf(Iterators.limit(descending, 20)))
            .isEqualTo(rows(model.headMap(key, false).descendingMap(), 20));
        StoredKeyRange range = ALL.atOrAbove(key.bytes());
        assertThat(ImmutableList.copyOf(Iterators.limit(read(range, entry), 20)))
            .isEqualTo(rows(model.tailMap(key), 20));
      }
      if (random.nextInt(500) == 0) {
        tracker.prepare();
        tracker.open(entry);
        snapshots.put(entry, rows(model, model.size()));
      }
    }

    snapshots.forEach(
        (entry, rows) -> assertThat(ImmutableList.copyOf(read(ALL, entry))).isEqualTo(rows));
    List<KeyedRow> flushed = new ArrayList<>();
    for (KvChange change : RowUpdate.toChanges(table.changedRows(() -> {}))) {
      if (change instanceof KvChange.Put put) {
        flushed.add(KeyedRow.of(new KvEntry(put.key(), put.value())));
      }
    }
    assertThat(flushed).isEqualTo(rows(model, model.size()));
  }

  @Test
  void put_rowThatKeepsGrowing_takesAFewTimesItsSize() {
    for (int bytes = 1; bytes <= 10_000; bytes++) {
      put(Samples.key(1), bytes);
    }

    assertThat(table.bytes()).isLessThan(70_000);
  }

  @Test
  void changedRows_overwrittenRow_namesVersionBeforeTheMemtable() {
    StoredKey key = Samples.key(1);
    StoredRow inEngine = Samples.row(key, Samples.version(++versions), 10);
    model.put(key, inEngine);
    put(key, 10);
    put(key, 500);
    put(Samples.key(2), 10);

    assertThat(RowUpdate.toChanges(table.changedRows(() -> {})))
        .filteredOn(KvChange.Delete.class::isInstance)
        .map(KvChange::key)
        .containsExactly(new RowKey(key, inEngine.version()).encode());
  }

  /** The blocks overlap each other and the single rows. Later puts replace some of their rows. */
  private void appendNew(RandomGenerator random) {
    List<KeyedRow> block =
        random
            .ints(200, 0, 4_000)
            .mapToObj(Samples::key)
            .filter(key -> !model.containsKey(key))
            .distinct()
            .sorted()
            .skip(random.nextInt(60))
            .limit(random.nextInt(1, 20))
            .map(key -> new KeyedRow(key, Samples.row(key, Samples.version(++versions), 10)))
            .toList();
    if (!block.isEmpty()) {
      table.append(block, tracker.beginEntry());
      tracker.endEntry(() -> PartitionMetadata.EMPTY);
      block.forEach(each -> model.put(each.key(), each.row()));
    }
  }

  private Iterator<KeyedRow> read(StoredKeyRange range, long entry) {
    return MergingIterator.of(
        table.range(range, ScanDirection.ASCENDING, entry),
        row -> row.key().bytes(),
        ScanDirection.ASCENDING);
  }

  private void put(StoredKey key, int payloadBytes) {
    StoredRow row = Samples.row(key, Samples.version(++versions), payloadBytes);
    table.put(key, row, Optional.ofNullable(model.put(key, row)), tracker.beginEntry());
    tracker.endEntry(() -> PartitionMetadata.EMPTY);
  }

  private static List<KeyedRow> rows(SortedMap<StoredKey, StoredRow> rows, int limit) {
    return rows.entrySet().stream()
        .limit(limit)
        .map(row -> new KeyedRow(row.getKey(), row.getValue()))
        .toList();
  }
}
