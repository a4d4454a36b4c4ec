package dev.isochrone.zone.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.store.record.StoredRow;
import dev.isochrone.zone.store.session.SessionChanges;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the row cache through a store, with flushes that overtake readers at any point. */
class RowCacheTest {
  private static final StoreConfig CONFIG =
      new StoreConfig(1L << 20, 4L << 20, Duration.ofHours(1), 1L << 20, 1L << 30);

  private final GatedEngine engine = new GatedEngine(new MemoryEngine());
  private final PartitionStore store = open(CONFIG, engine);
  private final StoredKey key = Samples.key(1);
  private long index;

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void newest_secondRead_usesCache() {
    StoredRow row = inEngineOnly(1);
    assertThat(store.newest(key)).contains(row);

    engine.beforeNextSnapshot(
        () -> {
          throw new AssertionError("the engine was read");
        });

    assertThat(store.newest(key)).contains(row);
    assertThat(store.cacheCounts().hits()).isEqualTo(1);
    assertThat(store.cacheCounts().misses()).isEqualTo(1);
    assertThat(store.cacheCounts().bytes()).isPositive();
  }

  @Test
  void newest_absentRow_isCachedUntilWritten() {
    assertThat(store.newest(key)).isEmpty();
    assertThat(store.newest(key)).isEmpty();
    assertThat(store.cacheCounts().hits()).isEqualTo(1);

    StoredRow row = put(1);
    assertThat(store.newest(key)).contains(row);
    flush();

    assertThat(store.newest(key)).contains(row);
  }

  /** Otherwise a frequently written row would be read back after each flush. */
  @Test
  void flush_cachesWrittenRows() {
    inEngineOnly(1);
    store.newest(key);
    StoredRow second = put(2);
    flush();
    engine.beforeNextSnapshot(
        () -> {
          throw new AssertionError("the engine was read");
        });

    assertThat(store.newest(key)).contains(second);
  }

  /** The flush hides the older row only as long as the cache keeps that flush. */
  @Test
  void newest_afterManyFlushes_returnsNoReplacedRow() {
    inEngineOnly(1);
    store.newest(key);
    StoredRow second = put(2);
    flush();

    for (int n = 2; n < 10; n++) {
      StoredKey other = Samples.key(n);
      store.putRow(other, Samples.row(other, Samples.version(n), 20), Optional.empty());
      endEntry();
      flush();
      assertThat(store.newest(key)).contains(second);
    }
  }

  @Test
  void newestToReplace_rowInEngine_isNotCached() {
    StoredRow row = inEngineOnly(1);

    assertThat(store.newestToReplace(key)).contains(row);
    assertThat(store.cacheCounts().bytes()).isZero();
  }

  /** The reader's snapshot is older than the flush, but it would cache its row afterwards. */
  @Test
  void newest_flushAfterSnapshot_cachesNoOldRow() {
    StoredRow first = inEngineOnly(1);
    StoredRow[] second = new StoredRow[1];
    engine.afterNextSnapshot(
        () -> {
          second[0] = put(2);
          flush();
        });

    assertThat(store.newest(key)).contains(first); // The state when the read began.

    assertThat(store.newest(key)).contains(second[0]);
  }

  @Test
  void newest_flushAfterSnapshot_cachesNoAbsence() {
    StoredRow[] written = new StoredRow[1];
    engine.afterNextSnapshot(
        () -> {
          written[0] = put(1);
          flush();
        });

    assertThat(store.newest(key)).isEmpty();

    assertThat(store.newest(key)).contains(written[0]);
  }

  /** The reader missed the row in memory before the flush and takes its snapshot afterwards. */
  @Test
  void newest_flushBeforeSnapshot_returnsNewRow() {
    inEngineOnly(1);
    StoredRow[] second = new StoredRow[1];
    engine.beforeNextSnapshot(
        () -> {
          second[0] = put(2);
          flush();
        });

    assertThat(store.newest(key)).contains(second[0]);
    assertThat(store.newest(key)).contains(second[0]);
  }

  @Test
  void newest_absentRowOfNewTable_needsNoEngine() {
    put(1);
    flush();
    engine.beforeNextSnapshot(
        () -> {
          throw new AssertionError("the engine was read");
        });

    assertThat(store.newest(Samples.key(3))).isEmpty();
  }

  /** The filter begins with the flush, and never saw the row. */
  @Test
  void newest_rowOlderThanTheFilter_isFound() {
    StoredRow row = inEngineOnly(1);
    StoredKey other = Samples.key(3);
    store.putRow(other, Samples.row(other, Samples.version(2), 20), Optional.empty());
    endEntry();
    flush();

    assertThat(store.newest(key)).contains(row);
  }

  /** Small limits fill the filter or drop it, and the next one begins with later tables. */
  @Test
  void newest_whileLimitsChange_findsExactlyTheWrittenRows() {
    Random random = new Random(1);
    Map<StoredKey, StoredRow> model = new HashMap<>();
    for (int n = 1; n < 3_000; n++) {
      StoredKey any =
          StoredKey.row(
              1 + random.nextInt(1 + n / 100),
              Slot.FIRST,
              Bytes.wrap(new byte[] {(byte) random.nextInt(100)}));
      Optional<StoredRow> found = store.newestToReplace(any);
      assertThat(found).isEqualTo(Optional.ofNullable(model.get(any)));
      model.put(any, Samples.row(any, Samples.version(n), 20));
      store.putRow(any, Objects.requireNonNull(model.get(any)), found);
      endEntry();
      if (random.nextInt(10) == 0) {
        flush();
      } else if (random.nextInt(100) == 0) {
        store.limitMemory(/* memtableBytes= */ 1 << 20, /* cacheBytes= */ 200L * random.nextInt(4));
      }
    }
  }

  @Test
  void install_rowThatTheFilterNeverSaw_isFound() throws Exception {
    put(1);
    flush();
    StoredKey arriving = Samples.key(3);
    StoredRow row = Samples.row(arriving, Samples.version(2), 20);

    install(other -> other.putRow(arriving, row, Optional.empty()));

    assertThat(store.newest(arriving)).contains(row);
  }

  @Test
  void install_clearsCache() throws Exception {
    put(1);
    flush();
    store.newest(key);

    install(other -> {});

    assertThat(store.newest(key)).isEmpty();
  }

  @Test
  void newest_manyRows_staysWithinLimit() {
    try (PartitionStore small =
        open(
            new StoreConfig(1L << 20, 4L << 20, Duration.ofHours(1), 10_000, 1L << 30),
            new GatedEngine(new MemoryEngine()))) {
      for (int n = 1; n < 200; n++) {
        small.newest(Samples.key(n));
      }
      assertThat(small.cacheCounts().bytes()).isBetween(1L, 10_000L);
    }
  }

  @Test
  void limitMemory_smallerShare_evictsAndStillReadsTheNewestRow() {
    StoredRow row = put(1);
    flush();
    for (int n = 1; n < 200; n++) {
      store.newest(Samples.key(n));
    }

    store.limitMemory(/* memtableBytes= */ 1 << 20, /* cacheBytes= */ 10);

    assertThat(store.cacheCounts().bytes()).isLessThanOrEqualTo(10);
    assertThat(store.newest(key)).contains(row);
  }

  @Test
  void newest_limitZero_cachesNothing() {
    try (PartitionStore uncached =
        open(
            new StoreConfig(1L << 20, 4L << 20, Duration.ofHours(1), 0, 1L << 30),
            new GatedEngine(new MemoryEngine()))) {
      uncached.newest(key);
      uncached.newest(key);
      assertThat(uncached.cacheCounts()).isEqualTo(new ReplicaStatus.RowCache(0, 0, 0));
    }
  }

  /**
   * Writes a row to the engine behind the store's back, as if it had been there before the store
   * was opened.
   */
  private StoredRow inEngineOnly(long version) {
    StoredRow row = Samples.row(key, Samples.version(version), 20);
    engine.write(
        Samples.put(ColumnFamily.ROWS, new RowKey(key, row.version()).encode(), row.record()));
    return row;
  }

  private static PartitionStore open(StoreConfig config, GatedEngine engine) {
    return PartitionStore.open(
        engine,
        config,
        () -> 0,
        RecoveryPoints.NONE,
        "cache",
        failure -> {
          throw new AssertionError(failure);
        });
  }

  private StoredRow put(long version) {
    StoredRow row = Samples.row(key, Samples.version(version), 20);
    Optional<StoredRow> replaced = store.newest(key);
    store.putRow(key, row, replaced);
    endEntry();
    return row;
  }

  private void endEntry() {
    long at = ++index;
    store.endEntry(() -> Samples.metadata(at, 0, 0), () -> SessionChanges.NONE);
  }

  private void install(Consumer<PartitionStore> content) throws IOException {
    try (PartitionStore other = open(CONFIG, new GatedEngine(new MemoryEngine()))) {
      content.accept(other);
      other.endEntry(() -> Samples.metadata(1_000, 0, 0), () -> SessionChanges.NONE);
      other.flush().join();
      try (var state = other.exports().open();
          InputStream in = state.open()) {
        store.install(in);
      }
    }
  }

  private void flush() {
    store.flush().join();
  }
}
