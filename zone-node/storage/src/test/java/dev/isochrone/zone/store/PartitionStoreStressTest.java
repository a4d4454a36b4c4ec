package dev.isochrone.zone.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.Change;
import dev.isochrone.replication.OutboxSlice;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.StoredRow;
import dev.isochrone.zone.store.runs.TestEngines;
import dev.isochrone.zone.store.session.SessionChanges;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs readers concurrently with the apply thread and the flusher. The memtables are so small that
 * one is always being rotated.
 */
class PartitionStoreStressTest {
  private static final int KEYS = 24;
  private static final Duration LENGTH = Duration.ofMillis(1_200);

  private static final StoreConfig CONFIG =
      new StoreConfig(2_500, 20_000, Duration.ofSeconds(5), 64L << 20, 256L << 20);

  private final Ticker ticker = Ticker.system();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();

  /** For each key, a version that readers must see by now. */
  private final AtomicLongArray published = new AtomicLongArray(KEYS);

  private final AtomicLong publishedOutbox = new AtomicLong();

  @Test
  void read_concurrentFlushes_neverReturnsOlderVersion() throws Exception {
    run(new MemoryEngine());
  }

  @Test
  void read_concurrentFlushesOnDisk_neverReturnsOlderVersion(@TempDir Path directory)
      throws Exception {
    run(TestEngines.open(directory));
  }

  private void run(KvEngine engine) throws Exception {
    PartitionStore store =
        PartitionStore.open(engine, CONFIG, ticker, RecoveryPoints.NONE, "stress", failures::add);
    try {
      Race.run(
          LENGTH,
          List.of(
              isOn -> apply(store, isOn),
              isOn -> readRows(store, 1, isOn),
              isOn -> readRows(store, 2, isOn),
              isOn -> readOutbox(store, isOn)));
      assertThat(store.durable().index()).isGreaterThan(10);
    } finally {
      store.close();
    }
    assertThat(failures).isEmpty();
  }

  /**
   * Trimming removes records one by one. A reader that misses one of them must learn that they were
   * trimmed.
   */
  @Test
  void outbox_trimmedWhileReading_returnsEmptySlice() throws Exception {
    PartitionStore store =
        PartitionStore.open(
            new MemoryEngine(),
            StoreConfig.DEFAULT,
            ticker,
            RecoveryPoints.NONE,
            "trimming",
            failures::add);
    try {
      Race.Loop reader = isOn -> readOutboxFromItsStart(store, isOn);
      Race.run(LENGTH, List.of(isOn -> appendAndTrim(store, isOn), reader, reader));
    } finally {
      store.close();
    }
  }

  private void appendAndTrim(PartitionStore store, BooleanSupplier isOn) {
    StoredKey key = Samples.key(1);
    StoredRow row = Samples.row(key, Samples.version(1), 10);
    long sequence = 0;
    while (isOn.getAsBoolean()) {
      for (int i = 1; i <= 400; i++) {
        store.appendOutbox(Samples.change(++sequence, key, row, i == 400));
      }
      PartitionMetadata before = Samples.metadata(2 * sequence, sequence, sequence - 400);
      store.endEntry(() -> before, () -> SessionChanges.NONE);
      store.trimOutbox(sequence);
      PartitionMetadata after = Samples.metadata(2 * sequence + 1, sequence, sequence);
      store.endEntry(() -> after, () -> SessionChanges.NONE);
    }
  }

  private void readOutboxFromItsStart(PartitionStore store, BooleanSupplier isOn) {
    long mark = 0;
    while (isOn.getAsBoolean()) {
      OutboxSlice slice = store.outbox().slice(mark, 100_000_000, /* withCopies= */ false);
      assertThat(slice.changes().size()).isIn(0, 400);
      mark = slice.from();
    }
  }

  private void apply(PartitionStore store, BooleanSupplier isOn) {
    long sequence = 0;
    long trimmed = 0;
    long index = 0;
    while (isOn.getAsBoolean()) {
      for (int i = 0; i < 3; i++) {
        int n = (int) (sequence * 7 % KEYS);
        StoredKey key = Samples.key(n);
        StoredRow row = Samples.row(key, Samples.version(++sequence), 60);
        store.putRow(key, row, store.newest(key));
        published.set(n, sequence);
        store.appendOutbox(Samples.change(sequence, key, row, i == 2));
      }
      if (index % 5 == 0 && sequence > 40) {
        trimmed = sequence - index % 40;
        store.trimOutbox(trimmed);
      }
      PartitionMetadata metadata = Samples.metadata(++index, sequence, trimmed);
      store.endEntry(() -> metadata, () -> SessionChanges.NONE);
      publishedOutbox.set(sequence);
    }
  }

  private void readRows(PartitionStore store, long seed, BooleanSupplier isOn) {
    var random = Samples.random(seed);
    long[] seen = new long[KEYS];
    while (isOn.getAsBoolean()) {
      int n = random.nextInt(KEYS);
      long atLeast = Math.max(seen[n], published.get(n));
      Optional<StoredRow> row = store.newest(Samples.key(n));
      long foundVersion = row.map(r -> r.version().stamp().at().packed()).orElse(0L);
      assertThat(foundVersion).isGreaterThanOrEqualTo(atLeast);
      seen[n] = foundVersion;
    }
  }

  private void readOutbox(PartitionStore store, BooleanSupplier isOn) {
    var random = Samples.random(3);
    long next = 0;
    while (isOn.getAsBoolean()) {
      long atLeast = publishedOutbox.get();
      OutboxSlice slice =
          store.outbox().slice(next, 1 + random.nextInt(3_000), /* withCopies= */ false);
      if (slice.from() != next) {
        assertThat(slice.from()).isGreaterThan(next);
        assertThat(slice.changes()).isEmpty();
      } else if (next < atLeast) {
        assertThat(slice.changes()).isNotEmpty();
      }
      long sequence = slice.from();
      for (Change change : slice.changes()) {
        assertThat(change.sequence()).isEqualTo(++sequence);
      }
      if (!slice.changes().isEmpty() && !slice.endsInsideEntry()) {
        assertThat(slice.to() % 3).isZero();
        assertThat(slice.closed().packed()).isEqualTo(slice.to());
      }
      // Sometimes step back, where trimming overtakes the reader.
      next = random.nextInt(4) == 0 ? Math.max(0, slice.to() - random.nextInt(60)) : slice.to();
    }
  }
}
