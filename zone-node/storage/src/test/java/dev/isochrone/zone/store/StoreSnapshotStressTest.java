package dev.isochrone.zone.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.StoredRow;
import dev.isochrone.zone.store.runs.TestEngines;
import dev.isochrone.zone.store.session.SessionChanges;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes snapshots while the apply thread overwrites a few rows continuously. The memtables are so
 * small that one is always being flushed. Each snapshot must equal the expected rows at its
 * position.
 */
class StoreSnapshotStressTest {
  private static final int KEYS = 16;
  private static final StoreConfig CONFIG =
      new StoreConfig(4_000, 40_000, Duration.ofSeconds(5), 64L << 20, 256L << 20);

  private final Ticker ticker = Ticker.system();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final Map<LogPosition, Map<StoredKey, StoredRow>> expectedRows =
      new ConcurrentHashMap<>();

  @ForSeeds(6)
  void snapshot_concurrentWrites_matchesItsPosition(long seed) throws Exception {
    run(new MemoryEngine(), seed, Duration.ofMillis(250));
  }

  @Test
  void snapshot_concurrentWritesOnDisk_matchesItsPosition(@TempDir Path directory)
      throws Exception {
    run(TestEngines.open(directory), 7, Duration.ofSeconds(1));
  }

  private void run(KvEngine engine, long seed, Duration length) throws Exception {
    PartitionStore store =
        PartitionStore.open(engine, CONFIG, ticker, RecoveryPoints.NONE, "stress", failures::add);
    expectedRows.put(LogPosition.START, Map.of());
    try {
      Race.run(
          length,
          List.of(
              isOn -> apply(store, Samples.random(seed), isOn),
              isOn -> read(store, Samples.random(seed * 31 + 1), isOn),
              isOn -> read(store, Samples.random(seed * 31 + 2), isOn),
              isOn -> read(store, Samples.random(seed * 31 + 3), isOn)));
      assertThat(store.openSnapshots()).isZero();
    } finally {
      store.close();
    }
    assertThat(failures).isEmpty();
  }

  private void apply(PartitionStore store, RandomGenerator random, BooleanSupplier isOn) {
    Map<StoredKey, StoredRow> rows = new TreeMap<>();
    long versions = 0;
    long index = 0;
    while (isOn.getAsBoolean()) {
      for (int puts = random.nextInt(4); puts > 0; puts--) {
        // Some rows are overwritten often, others rarely.
        int n = random.nextBoolean() ? random.nextInt(3) : random.nextInt(KEYS);
        StoredKey key = Samples.key(n);
        StoredRow row = Samples.row(key, Samples.version(++versions), random.nextInt(60));
        store.putRow(key, row, store.newest(key));
        rows.put(key, row);
      }
      PartitionMetadata metadata = Samples.metadata(++index, 0, 0);
      expectedRows.put(metadata.applied(), new TreeMap<>(rows));
      store.endEntry(() -> metadata, () -> SessionChanges.NONE);
    }
  }

  private void read(PartitionStore store, RandomGenerator random, BooleanSupplier isOn) {
    Deque<StoreSnapshot> openSnapshots = new ArrayDeque<>();
    LogPosition last = LogPosition.START;
    while (isOn.getAsBoolean()) {
      StoreSnapshot snapshot = store.snapshot();
      openSnapshots.add(snapshot);
      assertThat(snapshot.metadata().applied()).isGreaterThanOrEqualTo(last);
      last = snapshot.metadata().applied();
      for (StoreSnapshot open : openSnapshots) {
        assertThat(StoreSnapshotTest.rows(open))
            .isEqualTo(expectedRows.get(open.metadata().applied()));
      }
      while (openSnapshots.size() > random.nextInt(5)) {
        (random.nextBoolean() ? openSnapshots.removeFirst() : openSnapshots.removeLast()).close();
      }
    }
    openSnapshots.forEach(StoreSnapshot::close);
  }
}
