package dev.isochrone.zone.store.runs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Streams;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.SlotSum;
import dev.isochrone.zone.store.StoreConfig;
import dev.isochrone.zone.store.StoreVerifier;
import dev.isochrone.zone.store.checkpoint.CheckpointManager;
import dev.isochrone.zone.store.checkpoint.ReplicaFiles;
import dev.isochrone.zone.store.checkpoint.StoreSalvage;
import dev.isochrone.zone.store.kv.EngineOpener;
import dev.isochrone.zone.store.kv.FileEngine;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.SlotSet;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.RowCountKey;
import dev.isochrone.zone.store.record.SplitProgress;
import dev.isochrone.zone.store.record.StoredRecord;
import dev.isochrone.zone.store.record.StoredRow;
import dev.isochrone.zone.store.session.SessionChanges;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A store with real Xodus, small runs and checkpoints. The test's thread flushes and merges. */
final class DiskReplica implements EngineOpener, AutoCloseable {
  final Path root;
  final List<Throwable> failures = new CopyOnWriteArrayList<>();

  // Tests set these.
  FaultyDisk disk = new FaultyDisk();
  MergePolicy policy = new MergePolicy(16 << 10);
  String boot = "first";
  boolean mayConvert = true;
  boolean hasOtherReplicas = true;
  long checkpointEveryBytes = 64 << 10;
  int rowBytes = 500;
  Keyring keys = Keyring.of();
  Optional<Path> runsElsewhere = Optional.empty();
  long millis;
  long freeBytes = Long.MAX_VALUE;
  MaintenanceBudget budget = new MaintenanceBudget(() -> millis, () -> freeBytes, () -> freeBytes);

  private final Map<Long, Digest> digestsByIndex = new HashMap<>(Map.of(-1L, Digest.ZERO));
  private PartitionMetadata metadata = PartitionMetadata.EMPTY;
  private @Nullable CheckpointManager checkpoints;
  private @Nullable PartitionStore store;

  DiskReplica(Path root) {
    this.root = root;
  }

  @Override
  public FileEngine open(Path directory) {
    return withRuns(disk.around(TestEngines.XODUS.open(directory)), directory);
  }

  @Override
  public KvEngine openReadOnly(Path directory) {
    return withRuns(TestEngines.XODUS.openReadOnly(directory), directory);
  }

  private FileEngine withRuns(KvEngine records, Path directory) {
    RunFiles files =
        new RunFiles(runsElsewhere.orElse(directory), disk, OpenFiles.OF_PROCESS, keys);
    try {
      return new RunEngine(
          records,
          files,
          new RunEngine.Config(
              policy,
              () -> mayConvert,
              table -> table % 2 == 0,
              () -> true,
              budget,
              ContentDigest.OF_PARTITION));
    } catch (RuntimeException e) {
      files.close();
      records.close();
      throw e;
    }
  }

  /** Starts, after a crash if it runs. */
  void start() throws IOException {
    close();
    failures.clear();
    checkpoints =
        CheckpointManager.open(
            new ReplicaFiles(root, disk, this),
            new CheckpointManager.Config(checkpointEveryBytes, () -> boot, () -> hasOtherReplicas),
            failures::add);
    store =
        PartitionStore.openWithoutThread(
            engine(), StoreConfig.DEFAULT, () -> 0, checkpoints(), "disk", failures::add);
    engine().limitCache(0);
    metadata = store().openedMetadata();
  }

  /** Stops as a crash would, and reads the files. */
  Optional<StoreSalvage> planSalvage() throws IOException {
    close();
    return StoreSalvage.plan(new ReplicaFiles(root, disk, this), () -> boot, hasOtherReplicas);
  }

  PartitionStore store() {
    return Objects.requireNonNull(store);
  }

  CheckpointManager checkpoints() {
    return Objects.requireNonNull(checkpoints);
  }

  FileEngine engine() {
    return checkpoints().engine();
  }

  static StoredKey key(int n) {
    return StoredKey.row(1, new Slot(n % 7), KeyTuple.encode(Key.of(n)));
  }

  /** The value that an entry gives its rows. It does not compress. */
  Bytes value(long index, int n) {
    byte[] value = new byte[rowBytes];
    new SplittableRandom((index << 32) + n).nextBytes(value);
    return Bytes.wrap(value);
  }

  /** Applies and flushes an entry that writes these rows and records. The first has index 0. */
  void write(IntStream rows, StoredRecord... records) {
    long index = metadata.applied().index() + 1;
    Digest digest = metadata.digest();
    SortedMap<RowCountKey, Long> counts = new TreeMap<>(metadata.parts().rowCounts());
    for (int n : rows.toArray()) {
      StoredKey key = key(n);
      StoredRow row = Samples.row(key, Samples.version(index + 1), value(index, n));
      Optional<StoredRow> old = store().newest(key);
      store().putRow(key, row, old);
      digest =
          digest.plus(row.digest(key)).minus(old.map(was -> was.digest(key)).orElse(Digest.ZERO));
      counts.merge(new RowCountKey(1, Samples.ORIGIN), old.isEmpty() ? 1L : 0L, Long::sum);
    }
    for (StoredRecord record : records) {
      digest =
          digest
              .plus(record.digest())
              .minus(
                  store()
                      .records(record.keyspace())
                      .find(record.key())
                      .map(StoredRecord::digest)
                      .orElse(Digest.ZERO));
      store().putRecord(record);
    }
    PartitionMetadata next = Samples.metadata(index, digest, counts);
    metadata = next;
    digestsByIndex.put(index, digest);
    store().endEntry(() -> next, () -> SessionChanges.NONE);
    var flushed = store().flush();
    while (store().flushStep()) {}
    var _ = flushed.join();
  }

  /** Applies an entry that gives slots to a child, which may have got them before a crash. */
  void fork(SlotSet slots, DiskReplica child) throws IOException {
    long index = metadata.applied().index() + 1;
    SlotSum.Total given = store().drop(slots);
    if (child.store().durable().equals(LogPosition.START)) {
      PartitionMetadata rows = Samples.metadata(index, given.digest(), given.counts());
      child.metadata =
          new PartitionMetadata(
              rows.applied(),
              rows.identity(),
              rows.time(),
              rows.outbox(),
              rows.lineage(),
              rows.digest(),
              0,
              rows.parts().with(SplitProgress.NONE.adopting(Bytes.wrap(new byte[] {1}))));
      child.digestsByIndex.put(index, given.digest());
      child.store().inherit(store(), child.metadata);
    }
    SortedMap<RowCountKey, Long> counts = new TreeMap<>(metadata.parts().rowCounts());
    given.counts().forEach((key, count) -> counts.merge(key, -count, Long::sum));
    counts.values().removeIf(count -> count == 0);
    PartitionMetadata next =
        Samples.metadata(index, metadata.digest().minus(given.digest()), counts);
    metadata = next;
    digestsByIndex.put(index, next.digest());
    store().endEntry(() -> next, () -> SessionChanges.NONE);
  }

  /** Makes a complete checkpoint. */
  void checkpoint() throws IOException {
    checkpoints().onInstalled(metadata);
  }

  /** One round of the flusher's thread, a second after the last. */
  boolean maintainOnce() {
    millis += 1_000;
    boolean hasWorked = engine().maintain(() -> {});
    checkpoints().onMaintained(metadata);
    return hasWorked;
  }

  void maintain() {
    for (int round = 0; maintainOnce(); round++) {
      assertThat(round).as("the work ends").isLessThan(1_000);
    }
  }

  void scrub() {
    millis += Scrub.PAUSE.toMillis();
    maintain();
  }

  /** Checks that the store has exactly the content of an entry, and returns its index. */
  long verifiedIndex() {
    engine().verifyRuns(() -> {});
    try (KvSnapshot snapshot = engine().snapshot()) {
      PartitionMetadata found = StoreVerifier.verify(snapshot, () -> true);
      assertThat(digestsByIndex).containsEntry(found.applied().index(), found.digest());
      return found.applied().index();
    }
  }

  /** The runs in a directory of the replica, and below it. */
  List<Path> runs(String directory) throws IOException {
    try (Stream<Path> files = Files.walk(root.resolve(directory))) {
      return files
          .filter(file -> file.toString().endsWith(FileEngine.RUN_SUFFIX))
          .sorted()
          .toList();
    }
  }

  /** The size of store and checkpoints. Files with one name and one length are links. */
  long bytesOnDisk() {
    return Streams.stream(com.google.common.io.Files.fileTraverser().breadthFirst(root.toFile()))
        .map(file -> Map.entry(file.getName(), file.length()))
        .distinct()
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  @Override
  public void close() {
    if (store != null) {
      store.abandon();
    }
  }
}
