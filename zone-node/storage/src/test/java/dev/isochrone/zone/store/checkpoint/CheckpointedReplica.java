package dev.isochrone.zone.store.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.StoreVerifier;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.Lineage;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PartitionMetadataCodec;
import dev.isochrone.zone.store.record.RowCountKey;
import dev.isochrone.zone.store.record.StoredRow;
import dev.isochrone.zone.store.runs.TestEngines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A replica's store and checkpoints on real files, which tests stop, crash and damage. */
abstract class CheckpointedReplica {
  static final int EVERY_BYTES = 100;

  @TempDir Path directory;
  Path root = Path.of("");
  String boot = "first";
  boolean hasRuns = true;
  PartitionMetadata metadata = PartitionMetadata.EMPTY;
  final List<Throwable> failures = new CopyOnWriteArrayList<>();

  @BeforeEach
  void begin() {
    root = directory.resolve("partition-0");
  }

  CheckpointManager open() throws IOException {
    return open(FileOperations.ofThisMachine());
  }

  CheckpointManager open(FileOperations disk) throws IOException {
    return open(disk, EVERY_BYTES);
  }

  CheckpointManager open(long everyBytes) throws IOException {
    return open(FileOperations.ofThisMachine(), everyBytes);
  }

  CheckpointManager open(FileOperations disk, long everyBytes) throws IOException {
    return CheckpointManager.open(
        new ReplicaFiles(root, disk, hasRuns ? TestEngines.on(disk) : TestEngines.XODUS),
        new CheckpointManager.Config(everyBytes, () -> boot),
        failures::add);
  }

  static void stop(CheckpointManager checkpoints) {
    checkpoints.engine().close();
    checkpoints.onClosed(/* cleanly= */ true);
  }

  static void crash(CheckpointManager checkpoints) {
    checkpoints.engine().close();
    checkpoints.onClosed(/* cleanly= */ false);
  }

  /** Adds rows up to this number and writes metadata at this log index. */
  void fill(CheckpointManager checkpoints, int upTo) {
    fill(checkpoints, upTo, /* rowBytes= */ 200);
  }

  void fill(CheckpointManager checkpoints, int upTo, int rowBytes) {
    List<KvChange> changes = new ArrayList<>();
    Digest digest = metadata.digest();
    SortedMap<RowCountKey, Long> counts = new TreeMap<>(metadata.parts().rowCounts());
    for (int n = (int) metadata.applied().index() + 2; n <= upTo; n++) {
      StoredKey key = Samples.key(n);
      StoredRow row = Samples.row(key, Samples.version(n), rowBytes);
      Bytes rowKey = new RowKey(key, row.version()).encode();
      changes.add(new KvChange.Put(ColumnFamily.ROWS, rowKey, row.record()));
      digest = digest.plus(Digest.of(rowKey, row.record()));
      counts.merge(new RowCountKey(key.tableId(), Samples.ORIGIN), 1L, Long::sum);
    }
    PartitionMetadata next = Samples.metadata(upTo, digest, counts);
    changes.addAll(PartitionMetadataCodec.changes(metadata, next));
    checkpoints.engine().write(KvBatch.of(changes));
    metadata = next;
  }

  /** Advances the metadata to this log index without adding rows. */
  void advance(CheckpointManager checkpoints, long upTo) {
    PartitionMetadata next =
        new PartitionMetadata(
            new LogPosition(1, upTo),
            metadata.identity(),
            metadata.time(),
            metadata.outbox(),
            Lineage.INTACT,
            metadata.digest(),
            0,
            metadata.parts());
    checkpoints.engine().write(KvBatch.of(PartitionMetadataCodec.changes(metadata, next)));
    metadata = next;
  }

  void checkpoint(CheckpointManager checkpoints, int upTo) {
    fill(checkpoints, upTo);
    awaitCheckpoint(checkpoints, (long) upTo * EVERY_BYTES);
  }

  /** A flush makes no checkpoint while another one is being verified, so this repeats the call. */
  void awaitCheckpoint(CheckpointManager checkpoints, long logBytes) {
    Awaitility.await()
        .until(() -> {
          checkpoints.onFlushed(metadata, logBytes);
          return checkpoints.checkpointed().equals(metadata.applied()) || !failures.isEmpty();
        });
    assertThat(failures).isEmpty();
  }

  static void awaitGone(Path path) {
    Awaitility.await().until(() -> !Files.exists(path));
  }

  /**
   * Opens the store, verifies it, and crashes it again. Returns its log index, -1 if it is empty.
   */
  long reopenedAt() throws IOException {
    CheckpointManager checkpointManager = open();
    try {
      return verified(checkpointManager).applied().index();
    } finally {
      crash(checkpointManager);
    }
  }

  static long positionOf(CheckpointManager checkpoints) {
    return verified(checkpoints).applied().index();
  }

  static PartitionMetadata verified(CheckpointManager checkpoints) {
    try (KvSnapshot snapshot = checkpoints.engine().snapshot()) {
      return StoreVerifier.verify(snapshot, () -> true);
    }
  }

  /** Changes bytes in the middle third, where the rows are, and keeps the length. */
  static void damage(Path file) throws IOException {
    byte[] content = Files.readAllBytes(file);
    for (int i = content.length / 3; i < content.length * 2 / 3; i++) {
      content[i] ^= 0x10;
    }
    Files.write(file, content);
  }

  static void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to);
    try (Stream<Path> files = Files.list(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(file.getFileName()));
      }
    }
  }
}
