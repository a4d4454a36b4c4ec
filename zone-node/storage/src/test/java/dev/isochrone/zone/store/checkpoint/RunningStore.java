package dev.isochrone.zone.store.checkpoint;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.StoreConfig;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.Keyspaces;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.RowCountKey;
import dev.isochrone.zone.store.record.StoredRecord;
import dev.isochrone.zone.store.record.StoredRow;
import dev.isochrone.zone.store.runs.TestEngines;
import dev.isochrone.zone.store.session.SessionChanges;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** A replica's store on real files, from its start to its close. */
final class RunningStore {
  /** Growth of the log after which a checkpoint is made. */
  static final int EVERY_BYTES = 100;

  /**
   * More data than one engine file holds, so that a checkpoint links one file and copies another.
   */
  static final int ROWS_OF_TWO_FILES = 10;

  private static final int ROW_BYTES = 1 << 20;

  final FailingDisk disk = new FailingDisk();
  final PartitionStore store;
  private final Path root;
  private final List<Throwable> reported;
  private Digest digest;
  private final SortedMap<RowCountKey, Long> counts;
  private long index;

  /**
   * Opens the store.
   *
   * @param boot the kernel's boot id
   * @param reported receives the failures that stop the replica; thread-safe
   */
  RunningStore(Path root, String boot, List<Throwable> reported) throws IOException {
    this.root = root;
    this.reported = reported;
    CheckpointManager checkpoints =
        CheckpointManager.open(
            new ReplicaFiles(root, disk, TestEngines.on(FileOperations.ofThisMachine())),
            new CheckpointManager.Config(EVERY_BYTES, () -> boot),
            reported::add);
    store =
        PartitionStore.open(
            checkpoints.engine(),
            StoreConfig.DEFAULT,
            () -> 0,
            checkpoints,
            "running",
            reported::add);
    digest = store.openedMetadata().digest();
    counts = new TreeMap<>(store.openedMetadata().parts().rowCounts());
    index = store.openedMetadata().applied().index();
  }

  /** Adds a row, which goes into a run, and a lock of its size, which goes into Xodus. */
  void put(int n) {
    TransactionId id = new TransactionId(new HlcTimestamp(n), Samples.ORIGIN, new NodeId("a"));
    StoredRecord lock =
        new StoredRecord(
            Keyspaces.LOCKS, Keyspaces.LOCKS.key(id, 0), Bytes.wrap(new byte[ROW_BYTES]));
    store.putRecord(lock);
    digest = digest.plus(lock.digest());
    StoredKey key = Samples.key(n);
    StoredRow row = Samples.row(key, Samples.version(n), ROW_BYTES);
    Bytes rowKey = new RowKey(key, row.version()).encode();
    store.putRow(key, row, Optional.empty());
    digest = digest.plus(Digest.of(rowKey, row.record()));
    counts.merge(new RowCountKey(key.tableId(), Samples.ORIGIN), 1L, Long::sum);
  }

  /** Applies and flushes one more entry, with the given size in the log. */
  void grow(int bytes) {
    index++;
    PartitionMetadata metadata = Samples.metadata(index, digest, counts);
    store.addLoggedBytes(bytes);
    store.endEntry(() -> metadata, () -> SessionChanges.NONE);
    var _ = store.flush().join();
  }

  /** Applies one more entry, unless the store has failed. */
  void growUnlessFailed() {
    try {
      grow(EVERY_BYTES);
    } catch (StoreException | CompletionException e) {
      await().until(() -> !reported.isEmpty());
    }
  }

  /** The index of the last entry. */
  long index() {
    return index;
  }

  long checkpointed() {
    return store.recoveryPoints().checkpointed().index();
  }

  void checkpoint() {
    grow(EVERY_BYTES);
    await().until(() -> checkpointed() == index);
    awaitVerifier();
  }

  /** While the verifier reads a checkpoint, a flush makes no other. */
  void awaitVerifier() {
    String name = "checkpoint-" + root.getFileName();
    await()
        .until(() ->
            Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().equals(name)));
  }

  static ConditionFactory await() {
    return Awaitility.await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(5));
  }
}
