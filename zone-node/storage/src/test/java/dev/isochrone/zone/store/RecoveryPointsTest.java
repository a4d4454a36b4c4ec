package dev.isochrone.zone.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.session.SessionChanges;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Checks which callbacks a store makes to its recovery points, and in which order. */
class RecoveryPointsTest {
  private static final StoreConfig CONFIG =
      new StoreConfig(1L << 20, 4L << 20, Duration.ofHours(1), 1L << 20, 1L << 30);

  private final List<String> calls = new CopyOnWriteArrayList<>();
  private final CountDownLatch failed = new CountDownLatch(1);
  private final GatedEngine engine = new GatedEngine(new MemoryEngine());
  private final PartitionStore store =
      PartitionStore.open(
          engine,
          CONFIG,
          () -> 0,
          new Recorder(),
          "guarded",
          failure -> {
            calls.add("failed");
            failed.countDown();
          });

  @Test
  void flushAndClose_reportLogBytesAndCleanClose() {
    store.addLoggedBytes(300);
    entry(1);
    store.addLoggedBytes(40);
    entry(2);
    store.flush().join();
    store.close();

    assertThat(calls).containsExactly("flushed 1:2 340", "closed cleanly");
  }

  @Test
  void abandon_reportsUncleanClose() {
    entry(1);
    store.abandon();

    assertThat(calls).containsExactly("closed");
  }

  /**
   * After a failed sync the operating system may report unwritten pages as written, so no later
   * start may trust the files.
   */
  @Test
  void flush_fails_invalidatesFilesAndClosesUncleanly() throws Exception {
    engine.fail();
    entry(1);
    assertThat(store.flush()).failsWithin(Duration.ofMinutes(1));
    assertThat(failed.await(1, TimeUnit.MINUTES)).isTrue();
    store.close();

    assertThat(calls).containsExactly("invalidated", "failed", "closed");
  }

  @Test
  void install_reportsNewContent() throws Exception {
    try (PartitionStore other =
        PartitionStore.open(
            new MemoryEngine(), CONFIG, () -> 0, RecoveryPoints.NONE, "other", failure -> {})) {
      other.endEntry(() -> Samples.metadata(70, 0, 0), () -> SessionChanges.NONE);
      other.flush().join();
      try (var state = other.exports().open();
          InputStream in = state.open()) {
        store.install(in);
      }
    }

    assertThat(calls).containsExactly("installed 1:70");
    store.close();
  }

  private void entry(long index) {
    store.endEntry(() -> Samples.metadata(index, 0, 0), () -> SessionChanges.NONE);
  }

  private final class Recorder implements RecoveryPoints {
    @Override
    public void onFlushed(PartitionMetadata metadata, long logBytes) {
      calls.add("flushed " + metadata.applied() + " " + logBytes);
    }

    @Override
    public void onInstalled(PartitionMetadata metadata) {
      calls.add("installed " + metadata.applied());
    }

    @Override
    public LogPosition checkpointed() {
      return LogPosition.START;
    }

    @Override
    public void invalidate() {
      calls.add("invalidated");
    }

    @Override
    public void onClosed(boolean cleanly) {
      calls.add(cleanly ? "closed cleanly" : "closed");
    }
  }
}
