package dev.isochrone.zone.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.session.SessionChanges;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each test begins during a flush whose rests would take five minutes. */
class PacedFlushTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int MEMTABLE_BYTES = 10_000;
  private static final StoreConfig CONFIG =
      new StoreConfig(
          MEMTABLE_BYTES, 4 * MEMTABLE_BYTES, Duration.ofHours(1), 64L << 20, 256L << 20);

  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final GatedEngine engine = new GatedEngine(new MemoryEngine());
  private final PartitionStore store =
      PartitionStore.open(engine, CONFIG, () -> 0, RecoveryPoints.NONE, "paced", failures::add);

  @BeforeEach
  void beginFlush() {
    engine.reportChanges(20_000_000);
    fillMemtable(1);
    await().atMost(TIMEOUT).until(PacedFlushTest::isFlusherResting);
    engine.reportChanges(0); // for later flushes
  }

  @AfterEach
  void close() {
    store.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void flush_endsTheRests() {
    assertThat(store.flush()).succeedsWithin(TIMEOUT);
  }

  @Test
  void endEntry_nextMemtableIsFull_endsTheRests() {
    fillMemtable(2);

    await().atMost(TIMEOUT).until(() -> store.durable().index() == 2);
  }

  @Test
  void close_endsTheRests() {
    assertThat(CompletableFuture.runAsync(store::close)).succeedsWithin(TIMEOUT);
  }

  private void fillMemtable(int index) {
    StoredKey key = Samples.key(index);
    store.putRow(key, Samples.row(key, Samples.version(index), MEMTABLE_BYTES), Optional.empty());
    PartitionMetadata metadata = Samples.metadata(index, 0, 0);
    store.endEntry(() -> metadata, () -> SessionChanges.NONE);
  }

  private static boolean isFlusherResting() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().equals("flusher-paced"))
        .anyMatch(thread -> thread.getState() == Thread.State.TIMED_WAITING);
  }

  @Test
  void flush_moreMemtablesWait_letsTheEngineWorkInBetween() {
    GatedEngine gated = new GatedEngine(new MemoryEngine());
    try (PartitionStore busy =
        PartitionStore.open(
            gated, StoreConfig.DEFAULT, () -> 0, RecoveryPoints.NONE, "busy", failure -> {})) {
      gated.block();
      for (long index : List.of(1L, 2L, 3L)) {
        busy.endEntry(() -> Samples.metadata(index, 0, 0), () -> SessionChanges.NONE);
        var _ = busy.flush();
      }
      gated.unblock();

      assertThat(busy.flush()).succeedsWithin(Duration.ofMinutes(1));
      assertThat(gated.maintainedAfter).contains(1, 2);
    }
  }
}
