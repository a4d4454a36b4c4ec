package dev.isochrone.zone.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.StoredRow;
import dev.isochrone.zone.store.session.SessionChanges;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each test plays one interleaving of reads, writes and flushes step by step. */
@Timeout(60)
class StoreSnapshotTest {
  private static final StoreConfig LARGE =
      new StoreConfig(1L << 30, 1L << 31, Duration.ofDays(1), 64L << 20, 256L << 20);

  private final GatedEngine engine = new GatedEngine(new MemoryEngine());
  private final PartitionStore store =
      PartitionStore.open(engine, LARGE, () -> 0, RecoveryPoints.NONE, "snapshot", failure -> {});
  private final Map<StoredKey, StoredRow> model = new TreeMap<>();
  private long versions;
  private long index;

  @AfterEach
  void close() {
    engine.unblock();
    store.close();
  }

  @Test
  void snapshot_newerEntriesInActiveMemtable_keepsReplacedVersions() {
    entry(1, 2, 3);
    Map<StoredKey, StoredRow> expected = copyOfModel();
    try (StoreSnapshot snapshot = store.snapshot()) {
      entry(2, 4);
      entry(2, 2);

      assertThat(snapshot.metadata().applied()).isEqualTo(new LogPosition(1, 1));
      assertThat(rows(snapshot)).isEqualTo(expected);
      assertThat(store.newest(Samples.key(2))).contains(newest(2));
    }
    try (StoreSnapshot later = store.snapshot()) {
      assertThat(rows(later)).isEqualTo(copyOfModel());
    }
  }

  @Test
  void snapshot_rotationAndFlush_staysUnchanged() throws Exception {
    entry(1, 2);
    flush();
    entry(2, 3);
    Map<StoredKey, StoredRow> expected = copyOfModel();
    try (StoreSnapshot snapshot = store.snapshot()) {
      entry(1, 2, 3, 4);
      flush(); // Deletes versions from the engine that the snapshot still reads.
      entry(1, 2, 3, 4);

      assertThat(rows(snapshot)).isEqualTo(expected);
    }
  }

  @Test
  void snapshot_memtableBeingFlushed_readsEachRowOnce() {
    entry(1, 2);
    engine.block();
    var _ = store.flush();
    entry(2, 3);
    try (StoreSnapshot snapshot = store.snapshot()) {
      engine.unblock();
      assertThat(rows(snapshot)).isEqualTo(copyOfModel());
    }
  }

  /**
   * If a memtable is rotated and flushed between the view and the engine snapshot, the engine has
   * newer entries than the snapshot may see.
   */
  @Test
  void snapshot_flushBetweenViewAndEngine_startsAgain() {
    entry(1, 2);
    engine.beforeNextSnapshot(() -> {
      entry(1, 5);
      join(store.flush());
    });

    try (StoreSnapshot snapshot = store.snapshot()) {
      assertThat(snapshot.metadata().applied()).isEqualTo(new LogPosition(1, 2));
      assertThat(rows(snapshot)).isEqualTo(copyOfModel());
    }
  }

  @Test
  void snapshot_entryInProgress_waitsForItsEnd() throws Exception {
    entry(1, 2);
    put(1);
    ExecutorService reader = Executors.newSingleThreadExecutor();
    try {
      CountDownLatch started = new CountDownLatch(1);
      Future<Map<StoredKey, StoredRow>> read =
          reader.submit(() -> {
            started.countDown();
            try (StoreSnapshot snapshot = store.snapshot()) {
              return rows(snapshot);
            }
          });
      started.await();
      put(2);
      assertThat(read).isNotDone();
      endEntry();

      assertThat(read.get(1, TimeUnit.MINUTES)).isEqualTo(copyOfModel());
    } finally {
      reader.shutdownNow();
    }
  }

  @Tag("ci")
  @Test
  void snapshot_entryNeverEnds_failsAsBusy() {
    put(1);

    assertThatThrownBy(store::snapshot)
        .isInstanceOfSatisfying(
            StoreException.class,
            e -> assertThat(e.problem()).isEqualTo(StoreException.Problem.BUSY));

    endEntry();
    assertThat(store.openSnapshots()).isZero();
    try (StoreSnapshot snapshot = store.snapshot()) {
      assertThat(rows(snapshot)).isEqualTo(copyOfModel());
    }
  }

  @Test
  void snapshots_closedInAnyOrder_keepTheirPositions() {
    List<StoreSnapshot> snapshots = new ArrayList<>();
    List<Map<StoredKey, StoredRow>> expected = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      entry(1, 2 + i);
      entry(1);
      snapshots.add(store.snapshot());
      expected.add(copyOfModel());
    }
    for (int closed : List.of(4, 1, 3, 0)) {
      snapshots.get(closed).close();
      entry(1, 2, 3, 4, 5);
      assertThat(rows(snapshots.get(2))).isEqualTo(expected.get(2));
    }
    snapshots.get(2).close();
    assertThat(store.openSnapshots()).isZero();
  }

  @Test
  void rows_range_mergesMemoryAndEngineInOrder() {
    entry(0, 3, 6, 9, 12, 15, 18);
    join(store.flush());
    entry(3, 4, 10, 24);
    List<StoredKey> all = List.copyOf(model.keySet());
    try (StoreSnapshot snapshot = store.snapshot()) {
      for (int from = 0; from < all.size(); from++) {
        for (int to = from; to < all.size(); to++) {
          StoredKeyRange range = new StoredKeyRange(all.get(from).bytes(), all.get(to).bytes());
          assertThat(keys(snapshot.rows(range))).isEqualTo(all.subList(from, to));
          assertThat(keys(snapshot.rows(range.after(all.get(from)))))
              .isEqualTo(all.subList(Math.min(from + 1, to), to));
        }
      }
    }
  }

  @Test
  void install_openSnapshot_failsAfterwards() throws Exception {
    entry(1, 2);
    join(store.flush());
    StoreSnapshot snapshot = store.snapshot();
    Iterator<KeyedRow> rows = snapshot.rows(everything());
    rows.next();
    try (StateSource state = store.exports().open();
        InputStream in = state.open()) {
      var _ = store.install(in);
    }

    assertThatThrownBy(rows::hasNext)
        .isInstanceOfSatisfying(
            StoreException.class,
            e -> assertThat(e.problem()).isEqualTo(StoreException.Problem.INSTALLING));
    snapshot.close();
    try (StoreSnapshot newSnapshot = store.snapshot()) {
      assertThat(rows(newSnapshot)).isEqualTo(copyOfModel());
    }
  }

  @Test
  void install_insideEntry_allowsNewSnapshots() throws Exception {
    entry(1, 2);
    join(store.flush());
    Map<StoredKey, StoredRow> expected = copyOfModel();
    put(1);
    try (StateSource state = store.exports().open();
        InputStream in = state.open()) {
      var _ = store.install(in);
    }

    try (StoreSnapshot snapshot = store.snapshot()) {
      assertThat(rows(snapshot)).isEqualTo(expected);
      assertThat(snapshot.metadata().applied()).isEqualTo(new LogPosition(1, 1));
    }
  }

  @Test
  void rows_closedSnapshot_throws() {
    entry(1);
    StoreSnapshot snapshot = store.snapshot();
    Iterator<KeyedRow> rows = snapshot.rows(everything());
    snapshot.close();
    snapshot.close();

    assertThatThrownBy(rows::hasNext).isInstanceOf(StoreException.class);
    assertThat(store.openSnapshots()).isZero();
  }

  private void entry(int... keys) {
    for (int key : keys) {
      put(key);
    }
    endEntry();
  }

  private void put(int n) {
    StoredKey key = Samples.key(n);
    StoredRow row = Samples.row(key, Samples.version(++versions), 20);
    store.putRow(key, row, store.newest(key));
    model.put(key, row);
  }

  private void endEntry() {
    PartitionMetadata metadata = Samples.metadata(++index, 0, 0);
    store.endEntry(() -> metadata, () -> SessionChanges.NONE);
  }

  private void flush() throws Exception {
    var _ = store.flush().get(1, TimeUnit.MINUTES);
  }

  private static void join(java.util.concurrent.CompletableFuture<LogPosition> flushed) {
    Awaitility.await().until(flushed::isDone);
  }

  private StoredRow newest(int n) {
    return Optional.ofNullable(model.get(Samples.key(n))).orElseThrow();
  }

  private Map<StoredKey, StoredRow> copyOfModel() {
    return new TreeMap<>(model);
  }

  static StoredKeyRange everything() {
    return new StoredKeyRange(Bytes.EMPTY, Bytes.wrap(new byte[] {-1}));
  }

  static Map<StoredKey, StoredRow> rows(StoreSnapshot snapshot) {
    Map<StoredKey, StoredRow> rows = new TreeMap<>();
    snapshot
        .rows(everything())
        .forEachRemaining(row -> assertThat(rows.put(row.key(), row.row())).isNull());
    return rows;
  }

  private static List<StoredKey> keys(Iterator<KeyedRow> rows) {
    List<StoredKey> keys = new ArrayList<>();
    rows.forEachRemaining(row -> keys.add(row.key()));
    return keys;
  }
}
