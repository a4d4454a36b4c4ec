package dev.isochrone.zone.store.runs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.StoreLoader;
import dev.isochrone.zone.store.StoreVerifier;
import dev.isochrone.zone.store.checkpoint.CheckpointManager;
import dev.isochrone.zone.store.checkpoint.StoreSalvage;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.Keyspaces;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PartitionMetadataCodec;
import dev.isochrone.zone.store.record.StoredRecord;
import dev.isochrone.zone.store.record.StoredRow;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Who finds damage, and what the next start does. An empty store fetches another replica's state.
 */
@Tag("ci")
class RunDamageTest {
  @TempDir Path directory;
  private DiskReplica replica;

  @BeforeEach
  void create() {
    replica = new DiskReplica(directory.resolve("replica"));
  }

  @AfterEach
  void close() {
    replica.close();
  }

  /** Returns a run with rows, which the checkpoint links. */
  private Path fill(int rows) throws IOException {
    replica.start();
    replica.write(IntStream.range(0, rows));
    replica.maintain();
    replica.checkpoint();
    return replica.runs("store").get(0);
  }

  @Test
  void flippedBit_inEveryByte_isFoundAndNeverServed() throws IOException {
    replica.hasOtherReplicas = false;
    replica.rowBytes = 3;
    Path run = fill(2);
    Optional<StoredRow> intact = replica.store().newest(DiskReplica.key(1));
    for (long at = 0; at < Files.size(run); at++) {
      flip(run, at);
      assertDamaged(() -> replica.engine().verifyRuns(() -> {}));
      try {
        assertThat(replica.store().newest(DiskReplica.key(1))).isEqualTo(intact);
      } catch (StoreException e) {
        assertThat(e.isDamage()).isTrue();
      }
      flip(run, at);
    }
    assertThat(replica.verifiedIndex()).isZero();
  }

  /** A scan of the rows reads neither filters nor tuple entries. */
  @ParameterizedTest
  @ValueSource(strings = {"rows", "tuples", "index", "filter", "root"})
  void scrub_damagedBlock_nextStartGivesUpStoreAndCheckpoint(String kind) throws Exception {
    Path rows = fill(20);
    Path run = kind.equals("tuples") ? replica.runs("store").get(1) : rows;
    // The root ends with the handles of index and filter, and its checksum.
    ByteBuffer file = ByteBuffer.wrap(Files.readAllBytes(run));
    flip(
        run,
        switch (kind) {
          case "index" -> file.getLong(file.limit() - 28) + 1;
          case "filter" -> file.getLong(file.limit() - 16) + 1;
          case "root" -> file.limit() - 5L;
          default -> 9L;
        });

    assertDamaged(replica::scrub);

    assertStartsEmpty();
  }

  /** The process ends before the flusher can learn of the damage. */
  @Test
  void apply_damagedBlock_nextStartDoesNotMeetItAgain() throws IOException {
    flip(fill(20), 9);

    assertDamaged(() -> replica.write(IntStream.of(0)));

    assertStartsEmpty();
  }

  @Test
  void read_damagedBlockOfSettledEngine_wakesItsWriter() throws IOException {
    flip(fill(20), 9);
    replica.maintain();
    AtomicInteger wakeUps = new AtomicInteger();
    replica.engine().onUnsettled(wakeUps::incrementAndGet);
    assertThat(replica.engine().isSettled()).isTrue();

    assertDamaged(() -> replica.store().newest(DiskReplica.key(0)));

    assertThat(wakeUps).hasValue(1);
    assertThat(replica.engine().isSettled()).isFalse();
  }

  @Test
  void start_damagedRoot_givesUpStoreAndCheckpoint() throws IOException {
    Path run = fill(20);
    flip(run, Files.size(run) - 5);

    assertStartsEmpty();
  }

  @Test
  void read_errorOfTheDisk_stopsTheStoreAndRestoresTheCheckpoint() throws IOException {
    Path run = fill(20);
    Files.delete(run);
    Files.createDirectory(run); // It opens, but each read fails.
    OpenFiles.OF_PROCESS.close(run);

    assertDamaged(() -> replica.store().newest(DiskReplica.key(0)));
    assertDamaged(replica::maintain);

    replica.start();
    assertThat(replica.verifiedIndex()).isZero();
  }

  @Test
  void start_readErrorThatPasses_onlyReplicaKeepsItsCheckpoint() throws IOException {
    replica.hasOtherReplicas = false;
    Files.createDirectory(directory.resolve(fill(20).getFileName()));
    replica.runsElsewhere = Optional.of(directory);
    replica.boot = "second";
    replica.start();
    assertDamaged(() -> replica.store().newest(DiskReplica.key(0)));

    replica.runsElsewhere = Optional.empty();
    replica.start();
    assertThat(replica.verifiedIndex()).isZero();
  }

  @Test
  void scrub_onlyReplica_keepsServingTheOtherRows() throws IOException {
    replica.hasOtherReplicas = false;
    flip(fill(100), 9);

    replica.scrub();

    assertThat(replica.engine().runStatus().obstacle().orElseThrow()).contains("is damaged");
    replica.write(IntStream.of(6));
    replica.start();
    assertThat(replica.store().newest(DiskReplica.key(13))).isPresent();
    assertDamaged(() -> replica.store().newest(DiskReplica.key(0)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"rows", "root", "file"})
  void salvage_onlyReplicaAfterAPowerLoss_keepsTheIntactRowsAndNoOlderOnes(String lost)
      throws IOException {
    replica.hasOtherReplicas = false;
    var _ = fill(100);
    replica.write(IntStream.of(0, 14), lock(1, 1));
    replica.checkpoint();
    Path run = Collections.max(replica.runs("checkpoints"));
    if (lost.equals("file")) {
      Files.delete(run);
    } else {
      flip(run, lost.equals("root") ? Files.size(run) - 5 : 9);
    }
    replica.boot = "second";
    replica.start();
    assertThat(replica.store().newest(DiskReplica.key(13))).isPresent();
    assertDamaged(() -> replica.write(IntStream.of(0)));

    StoreSalvage salvage = replica.planSalvage().orElseThrow();
    salvage.run();

    replica.start();
    List<Integer> missing =
        IntStream.range(0, 100)
            .filter(n -> replica.store().newest(DiskReplica.key(n)).isEmpty())
            .boxed()
            .toList();
    assertThat(missing).contains(0, 14).hasSizeLessThan(lost.equals("rows") ? 3 : 40);
    assertThat(salvage.lostRows()).isEqualTo(Map.of(1, (long) missing.size()));
    assertWritesAndScrubs();
  }

  @Test
  void salvage_damageThatTheCheckpointLacks_leavesItToTheLog() throws IOException {
    replica.hasOtherReplicas = false;
    var _ = fill(20);
    replica.write(IntStream.of(0));
    flip(Collections.max(replica.runs("store")), 9);

    assertThat(replica.planSalvage()).isEmpty();

    replica.start();
    assertThat(replica.verifiedIndex()).isZero();
  }

  /** All replicas have such a digest after a damaged leader has summed a dropped table. */
  @Test
  void salvage_wrongDigestInTheLog_correctsIt() throws IOException {
    var _ = fill(20);
    PartitionMetadata right = StoreLoader.loadMetadata(replica.engine());
    PartitionMetadata wrong = right.withContent(new Digest(1, 2), right.parts().rowCounts());
    replica.engine().write(KvBatch.of(PartitionMetadataCodec.changes(right, wrong)));

    StoreSalvage salvage = replica.planSalvage().orElseThrow();
    salvage.run();

    assertThat(salvage.lostRows()).isEmpty();
    replica.start();
    assertThat(replica.verifiedIndex()).isZero();
    assertWritesAndScrubs();
  }

  @Test
  void scrub_rowMissing_isReportedAndKeepsTheOtherRows() throws IOException {
    var _ = fill(100);
    replica
        .engine()
        .write(KvBatch.of(List.of(new KvChange.Delete(ColumnFamily.ROWS, rowKey(50, 1)))));

    assertMismatchIsReportedUntilARebuild();
  }

  @Test
  void scrub_tupleEntryMissing_isReportedAndKeepsTheRows() throws IOException {
    var _ = fill(20);
    KvEntry row = replica.engine().row(DiskReplica.key(5), /* caches= */ false).orElseThrow();
    replica.engine().write(KvBatch.of(List.of(new KvChange.Delete(ColumnFamily.ROWS, row.key()))));
    // What looks like an overwrite gets no tuple entry.
    replica
        .engine()
        .write(
            KvBatch.of(
                List.of(
                    new KvChange.Delete(ColumnFamily.ROWS, rowKey(5, 9)),
                    new KvChange.Put(ColumnFamily.ROWS, row.key(), row.value()))));

    assertMismatchIsReportedUntilARebuild();
  }

  @Test
  void routineCheckpoint_readsNoRowButNoticesAMissingLock() throws IOException {
    Path run = fill(20);
    replica.write(IntStream.empty(), lock(1, 1), lock(2, 1), lock(3, 1));
    flip(run, 9);
    replica.store().addLoggedBytes(replica.checkpointEveryBytes);
    replica.write(IntStream.empty(), lock(1, 0), lock(2, 5));
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> replica.checkpoints().checkpointed().index() == 2);

    replica.engine().write(KvBatch.of(List.of(lock(3, 0).change())));

    replica.store().addLoggedBytes(replica.checkpointEveryBytes);
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> {
          replica.write(IntStream.empty());
          assertThat(replica.failures).singleElement().asString().contains("store locks");
        });
  }

  @Test
  void read_afterTheCloseOfItsSnapshot_isNoDamage() throws IOException {
    var _ = fill(20);
    KvSnapshot closed = replica.engine().snapshot();
    closed.close();
    replica.write(IntStream.range(0, 20));
    replica.maintain();

    assertThatThrownBy(() -> closed.row(DiskReplica.key(0))).hasMessageStartingWith("CLOSED");
    replica.write(IntStream.of(0));
    assertThat(replica.root.resolve("mark")).exists();
  }

  @Test
  void read_interruptedDuringCommits_seesWholeCommitsAndHarmsNobody() throws Exception {
    var _ = fill(40);
    AtomicBoolean isDone = new AtomicBoolean();
    FutureTask<Boolean> reads =
        new FutureTask<>(
            () -> {
              do {
                try (KvSnapshot snapshot = replica.engine().snapshot()) {
                  StoreVerifier.verify(snapshot, () -> true);
                }
              } while (!isDone.get());
            },
            true);
    Thread reader = new Thread(reads);
    replica.disk.onSync = reader::interrupt;
    reader.start();
    try {
      for (int round = 0; round < 20; round++) {
        replica.write(IntStream.range(round, 2 * round));
        replica.maintain();
      }
    } finally {
      isDone.set(true);
    }

    assertThat(reads).succeedsWithin(Duration.ofMinutes(1));
    assertThat(replica.verifiedIndex()).isEqualTo(20);
  }

  private void assertMismatchIsReportedUntilARebuild() throws IOException {
    replica.store().addLoggedBytes(replica.checkpointEveryBytes);
    replica.write(IntStream.empty()); // Its checkpoint has the fault too.
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> replica.checkpoints().checkpointed().index() == 1);
    replica.millis += Scrub.PAUSE.toMillis();
    for (int start = 0; start < 2; start++) {
      replica.maintain();
      assertThat(replica.engine().runStatus().obstacle().orElseThrow()).contains("its digest");
      replica.write(IntStream.of(0));
      replica.boot = start == 0 ? replica.boot : "after a power loss";
      replica.start();
      assertThat(replica.store().newest(DiskReplica.key(13))).isPresent();
    }
    CheckpointManager.requestRebuild(replica.root);
    assertStartsEmpty();
  }

  private void assertWritesAndScrubs() {
    replica.write(IntStream.of(0));
    replica.maintain();
    replica.scrub();
    assertThat(replica.engine().runStatus().obstacle()).isEmpty();
    assertThat(replica.verifiedIndex()).isPositive();
  }

  private void assertStartsEmpty() throws IOException {
    replica.start();
    assertThat(replica.verifiedIndex()).isEqualTo(-1);
    assertThat(replica.root.resolve("checkpoint.aside")).exists();
  }

  private static void assertDamaged(Runnable action) {
    assertThatThrownBy(action::run)
        .isInstanceOf(StoreException.class)
        .hasMessageStartingWith("DAMAGED");
  }

  private static Bytes rowKey(int n, long version) {
    return new RowKey(DiskReplica.key(n), Samples.version(version)).encode();
  }

  /** A record without a body is removed. */
  private static StoredRecord lock(int n, int bodyBytes) {
    TransactionId id = new TransactionId(new HlcTimestamp(n), Samples.ORIGIN, new NodeId("a"));
    return new StoredRecord(
        Keyspaces.LOCKS, Keyspaces.LOCKS.key(id, 0), Bytes.wrap(new byte[bodyBytes]));
  }

  private static void flip(Path file, long at) throws IOException {
    try (RandomAccessFile content = new RandomAccessFile(file.toFile(), "rw")) {
      content.seek(at);
      int flipped = content.read() ^ (1 << (int) (at % 8));
      content.seek(at);
      content.write(flipped);
    }
  }
}
