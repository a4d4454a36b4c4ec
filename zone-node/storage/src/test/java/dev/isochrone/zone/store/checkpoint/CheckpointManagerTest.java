package dev.isochrone.zone.store.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.StoreConfig;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.SessionCodec;
import dev.isochrone.zone.store.session.SessionChanges;
import dev.isochrone.zone.store.xodus.XodusCleaner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks on real files what the next start finds after each kind of shutdown. */
@Tag("ci")
class CheckpointManagerTest extends CheckpointedReplica {
  private static final int MANY_STEPS = 1_000;

  @Test
  void open_afterCleanShutdownAndReboot_usesLiveFiles() throws IOException {
    CheckpointManager first = open();
    fill(first, 10);
    stop(first);
    boot = "second";

    assertThat(reopenedAt()).isEqualTo(10);
    assertThat(root.resolve("store.aside")).doesNotExist();
  }

  @Test
  void limitLog_fewEntries_alsoHoldsForIdleStore() throws IOException {
    CheckpointManager manager = open();
    manager.limitLog(1_024, /* isDiskFull= */ false);
    AtomicLong nanos = new AtomicLong();
    StoreConfig config = new StoreConfig(1L << 20, 2L << 20, Duration.ofSeconds(5), 0, 1L << 30);
    try (PartitionStore store =
        PartitionStore.open(manager.engine(), config, nanos::get, manager, "idle", failure -> {})) {
      for (int index = 1; index <= 1_100; index++) {
        PartitionMetadata applied = Samples.metadata(index, 0, 0);
        nanos.addAndGet(config.flushInterval().toNanos());
        store.endEntry(() -> applied, () -> SessionChanges.NONE);
        if (store.isFlushPending()) {
          store.flush().join();
        }
      }
      assertThat(store.durable().index()).isGreaterThanOrEqualTo(1_024);
    }
  }

  @Test
  void open_afterProcessCrash_usesLiveFiles() throws IOException {
    CheckpointManager first = open();
    fill(first, 10);
    crash(first);

    assertThat(reopenedAt()).isEqualTo(10);
  }

  @Test
  void open_unknownBootId_trustsOnlyCleanShutdown() throws IOException {
    boot = BootId.UNKNOWN;
    CheckpointManager first = open();
    fill(first, 10);
    stop(first);
    CheckpointManager second = open();
    assertThat(positionOf(second)).isEqualTo(10);
    crash(second);

    assertThat(reopenedAt()).isEqualTo(-1);
  }

  @Test
  void open_afterPowerLossWithoutCheckpoint_startsEmpty() throws IOException {
    CheckpointManager first = open();
    fill(first, 10);
    crash(first);
    boot = "second";

    assertThat(reopenedAt()).isEqualTo(-1);
    assertThat(root.resolve("store.aside")).exists();
  }

  /** The store was closed cleanly once, but was in use again when the power failed. */
  @Test
  void open_afterPowerLossAndEarlierCleanShutdown_startsEmpty() throws IOException {
    CheckpointManager first = open();
    fill(first, 10);
    stop(first);
    CheckpointManager second = open();
    fill(second, 20);
    crash(second);
    boot = "second";

    assertThat(reopenedAt()).isEqualTo(-1);
  }

  @Test
  void open_afterPowerLoss_restoresCheckpoint() throws IOException {
    CheckpointManager first = open();
    checkpoint(first, 10);
    fill(first, 20);
    crash(first);
    boot = "second";

    CheckpointManager second = open();

    assertThat(positionOf(second)).isEqualTo(10);
    assertThat(second.checkpointed()).isEqualTo(new LogPosition(1, 10));
    metadata = verified(second);
    checkpoint(second, 30);
    awaitGone(root.resolve("store.aside"));
    crash(second);
    boot = "third";
    assertThat(reopenedAt()).isEqualTo(30);
  }

  /** An idle partition writes few bytes, but the log is purged only up to the last checkpoint. */
  @Test
  void flushed_manyLogEntries_makesCheckpoint() throws IOException {
    CheckpointManager first = open();
    checkpoint(first, 10);

    advance(first, 10 + CheckpointManager.EVERY_ENTRIES - 1);
    first.onFlushed(metadata, 11 * EVERY_BYTES - 1);
    assertThat(first.checkpointed().index()).isEqualTo(10);

    advance(first, 10 + CheckpointManager.EVERY_ENTRIES);
    awaitCheckpoint(first, 11 * EVERY_BYTES - 1);
    stop(first);
  }

  @Test
  void flushed_manyLogBytes_replacesCheckpoint() throws IOException {
    CheckpointManager first = open();
    fill(first, 10);
    first.onFlushed(metadata, EVERY_BYTES - 1);
    assertThat(root.resolve("checkpoints")).isEmptyDirectory();

    awaitCheckpoint(first, EVERY_BYTES);
    fill(first, 20);
    first.onFlushed(metadata, 2 * EVERY_BYTES - 1);
    assertThat(first.checkpointed().index()).isEqualTo(10);
    awaitCheckpoint(first, 2 * EVERY_BYTES);

    Awaitility.await()
        .untilAsserted(() ->
            assertThat(root.resolve("checkpoints"))
                .isDirectoryContaining("glob:**00000000000000000020")
                .isDirectoryNotContaining("glob:**00000000000000000010"));
    stop(first);
  }

  @Test
  void flushed_cleanerDeletedFilesOfCheckpoint_replacesCheckpoint() throws IOException {
    hasRuns = false;
    long everyBytes = 16 << 20;
    CheckpointManager first = open(everyBytes);
    fill(first, 40, /* rowBytes= */ 500_000); // three files
    awaitCheckpoint(first, everyBytes);

    first.engine().write(new KvBatch(Set.of(ColumnFamily.values()), List.of()));
    XodusCleaner.awaitJobs(first.engine());
    metadata = PartitionMetadata.EMPTY;
    advance(first, 41);
    awaitCheckpoint(first, everyBytes);

    awaitGone(root.resolve("checkpoints/00000000000000000040"));
    stop(first);
  }

  @Test
  void flushed_storeGrewBeforeRestart_makesCheckpoint() throws IOException {
    CheckpointManager first = open();
    fill(first, 10);
    stop(first);
    CheckpointManager second = open();
    fill(second, 20);

    awaitCheckpoint(second, 1);

    assertThat(second.checkpointed()).isEqualTo(new LogPosition(1, 20));
    stop(second);
  }

  /** A checkpoint reads all of Xodus, so a restart alone must not cause one. */
  @Test
  void flushed_storeHardlyGrewBeforeRestart_makesNoCheckpoint() throws IOException {
    long everyBytes = 1 << 30;
    CheckpointManager first = open(everyBytes);
    fill(first, 10);
    awaitCheckpoint(first, everyBytes);
    fill(first, 20);
    stop(first);

    CheckpointManager second = open(everyBytes);
    fill(second, 30);
    second.onFlushed(metadata, 1);
    stop(second);

    assertThat(root.resolve("checkpoints"))
        .isDirectoryContaining("glob:**00000000000000000010")
        .isDirectoryNotContaining("glob:**{new,00000000000000000030}");
  }

  @Test
  void flushed_onAFullDiskAfterRestart_makesOneCheckpoint() throws IOException {
    long everyBytes = 1 << 30;
    CheckpointManager first = open(everyBytes);
    fill(first, 10);
    stop(first);
    CheckpointManager second = open(everyBytes);
    second.limitLog(CheckpointManager.EVERY_ENTRIES, /* isDiskFull= */ true);

    fill(second, 20);
    awaitCheckpoint(second, 1);
    fill(second, 30);
    second.onFlushed(metadata, 2);
    stop(second);

    assertThat(root.resolve("checkpoints"))
        .isDirectoryContaining("glob:**00000000000000000020")
        .isDirectoryNotContaining("glob:**{new,00000000000000000030}");
  }

  @Test
  void installed_makesCheckpointOfNewContent() throws IOException {
    CheckpointManager first = open();
    checkpoint(first, 10);
    fill(first, 20);

    first.onInstalled(metadata);

    assertThat(first.checkpointed()).isEqualTo(new LogPosition(1, 20));
    crash(first);
    boot = "second";
    assertThat(reopenedAt()).isEqualTo(20);
  }

  @Test
  void open_damagedStore_rebuildsFromCheckpoint() throws IOException {
    CheckpointManager first = open();
    checkpoint(first, 10);
    fill(first, 20);
    first
        .engine()
        .write(
            KvBatch.of(
                List.of(new KvChange.Delete(ColumnFamily.META, Bytes.wrap(new byte[] {0})))));
    stop(first);

    assertThat(reopenedAt()).isEqualTo(10);
    assertThat(root.resolve("store.aside")).exists();
  }

  /** Every checksum is right, but a write that is repeated would take effect twice. */
  @Test
  void open_sessionMissing_rebuildsFromCheckpoint() throws IOException {
    CheckpointManager first = open();
    checkpoint(first, 10);
    fill(first, 20);
    long digestOfLostSession = 77;
    first
        .engine()
        .write(KvBatch.of(List.of(SessionCodec.digest(metadata.applied(), digestOfLostSession))));
    stop(first);

    assertThat(reopenedAt()).isEqualTo(10);
  }

  @Test
  void open_missingStoreFiles_rebuildsFromCheckpoint() throws IOException {
    CheckpointManager first = open();
    checkpoint(first, 10);
    stop(first);
    FileOperations.ofThisMachine().delete(root.resolve("store"));

    assertThat(reopenedAt()).isEqualTo(10);
  }

  @Test
  void open_damagedCheckpoint_usesOlderOne() throws IOException {
    CheckpointManager first = open();
    checkpoint(first, 10);
    Path older = root.resolve("checkpoints/00000000000000000010");
    Path backup = directory.resolve("kept");
    copy(older, backup);
    checkpoint(first, 20);
    crash(first);
    copy(backup, older);
    Path newest = root.resolve("checkpoints/00000000000000000020");
    damage(newest.resolve("000000000002.run"));
    boot = "second";

    assertThat(reopenedAt()).isEqualTo(10);
    assertThat(newest).doesNotExist();
  }

  @Test
  void open_onlyCheckpointDamaged_startsEmpty() throws IOException {
    for (String file : List.of("00000000000.xd", "000000000001.run", CheckpointManifest.NAME)) {
      root = directory.resolve("with-damaged-" + file);
      hasRuns = !file.endsWith(".xd");
      metadata = PartitionMetadata.EMPTY;
      CheckpointManager first = open();
      checkpoint(first, 10);
      crash(first);
      damage(root.resolve("checkpoints/00000000000000000010").resolve(file));
      boot = boot + "+";

      assertThat(reopenedAt()).as(file).isEqualTo(-1);
      assertThat(root.resolve("checkpoint.aside").resolve(file)).exists();
    }
    metadata = PartitionMetadata.EMPTY;
    CheckpointManager last = open();
    checkpoint(last, 20);
    awaitGone(root.resolve("checkpoint.aside"));
    stop(last);
  }

  @Test
  void open_writeErrorAfterPowerLoss_keepsCheckpoint() throws IOException {
    CheckpointManager first = open();
    checkpoint(first, 10);
    crash(first);
    boot = "second";

    assertOpenFailsWithoutLockFile(root.resolve("checkpoints/00000000000000000010"));

    assertThat(reopenedAt()).isEqualTo(10);
  }

  @Test
  void open_writeErrorAfterCleanShutdown_keepsLiveFiles() throws IOException {
    CheckpointManager first = open();
    fill(first, 10);
    stop(first);

    assertOpenFailsWithoutLockFile(root.resolve("store"));

    assertThat(reopenedAt()).isEqualTo(10);
  }

  /** The engine writes a lock file also where it only reads. */
  private void assertOpenFailsWithoutLockFile(Path engine) throws IOException {
    Path lock = engine.resolve("xd.lck");
    Files.deleteIfExists(lock);
    Files.createDirectory(lock);
    assertThatThrownBy(this::open).isInstanceOf(IOException.class).hasMessageContaining("is kept");
    Files.delete(lock);
  }

  @Test
  void open_rebuildRequested_restoresCheckpointOnce() throws IOException {
    CheckpointManager first = open();
    checkpoint(first, 10);
    fill(first, 20);
    CheckpointManager.requestRebuild(root);
    stop(first);

    CheckpointManager second = open();
    metadata = verified(second);
    assertThat(metadata.applied().index()).isEqualTo(10);
    fill(second, 30);
    stop(second);
    assertThat(reopenedAt()).isEqualTo(30);
  }

  /** Only the digest in the metadata reveals that a row is missing; no checksum can. */
  @Test
  void flushed_rowMissingInXodus_stopsReplicaAndRebuilds() throws IOException {
    hasRuns = false;
    CheckpointManager first = open();
    checkpoint(first, 10);
    fill(first, 20);
    Bytes lost = new RowKey(Samples.key(20), Samples.version(20)).encode();
    first.engine().write(KvBatch.of(List.of(new KvChange.Delete(ColumnFamily.ROWS, lost))));

    Awaitility.await()
        .untilAsserted(() -> {
          first.onFlushed(metadata, 20 * EVERY_BYTES);
          assertThat(failures)
              .singleElement()
              .isInstanceOfSatisfying(
                  StoreException.class,
                  e -> assertThat(e.problem()).isEqualTo(StoreException.Problem.DAMAGED));
        });
    stop(first);
    assertThat(reopenedAt()).isEqualTo(10);
  }

  @Test
  void open_directoryInUse_fails() throws IOException {
    CheckpointManager first = open();
    boot = "second";

    assertThatThrownBy(this::open).hasMessageContaining("another server");

    fill(first, 10);
    stop(first);
    assertThat(reopenedAt()).isEqualTo(10);
  }

  @Test
  void open_recoveryInterruptedAtAnyStep_isCompletedLater() throws IOException {
    boolean interrupted = true;
    for (int steps = 0; interrupted; steps++) {
      failures.clear();
      assertThat(steps).isLessThan(MANY_STEPS);
      root = directory.resolve("rebuild-" + steps);
      metadata = PartitionMetadata.EMPTY;
      CheckpointManager first = open();
      checkpoint(first, 10);
      fill(first, 20);
      crash(first);
      boot = "second of " + steps;
      interrupted = interruptedWhileOpening(steps);

      assertThat(reopenedAt()).as("stopped after %d steps, same boot", steps).isEqualTo(10);
      boot = "third of " + steps;
      assertThat(reopenedAt()).as("stopped after %d steps", steps).isEqualTo(10);
    }
  }

  private boolean interruptedWhileOpening(int steps) throws IOException {
    StoppingDisk disk = new StoppingDisk(steps);
    try {
      crash(open(disk));
    } catch (StoppingDisk.Stopped e) {
      assertThat(disk.hasStopped()).isTrue();
    }
    return disk.hasStopped();
  }

  @Test
  void flushed_interruptedAtAnyStep_leavesValidCheckpoint() throws IOException {
    boolean interrupted = true;
    for (int steps = 0; interrupted; steps++) {
      failures.clear();
      assertThat(steps).isLessThan(MANY_STEPS);
      root = directory.resolve("making-" + steps);
      metadata = PartitionMetadata.EMPTY;
      CheckpointManager first = open();
      checkpoint(first, 10);
      fill(first, 20);
      stop(first);
      interrupted = interruptedWhileCheckpointing(steps);
      boot = "after " + steps;

      assertThat(reopenedAt()).as("stopped after %d steps", steps).isIn(10L, 20L);
    }
  }

  private boolean interruptedWhileCheckpointing(int steps) throws IOException {
    StoppingDisk disk = new StoppingDisk(steps);
    failures.clear();
    try {
      CheckpointManager second = open(disk);
      try {
        second.onFlushed(metadata, EVERY_BYTES);
        Awaitility.await().until(() -> second.checkpointed().index() == 20 || !failures.isEmpty());
      } catch (StoppingDisk.Stopped e) {
        assertThat(disk.hasStopped()).isTrue();
      } finally {
        crash(second);
      }
    } catch (StoppingDisk.Stopped e) {
      assertThat(disk.hasStopped()).isTrue();
    }
    return disk.hasStopped();
  }
}
