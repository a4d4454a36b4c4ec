package dev.isochrone.zone.store.runs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.StoreConfig;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.RunStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The progress of scrubs and conversions, and the space that they and merges take. */
@Tag("ci")
class MaintenanceTest {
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

  @Test
  void scrub_idleStore_removesReplacedVersionsFromStoreAndCheckpoint() throws IOException {
    replica.checkpointEveryBytes = 1 << 30;
    replica.start();
    replica.write(IntStream.range(0, 100));
    replica.write(IntStream.of(50));
    replica.maintain();
    replica.checkpoint();
    assertThat(isInAnyRun(replica.value(0, 50))).isTrue();

    replica.scrub();

    assertThat(isInAnyRun(replica.value(0, 50))).isFalse();
    replica.boot = "second";
    replica.start();
    assertThat(replica.verifiedIndex()).isOne();
  }

  @Test
  void scrub_writeAndRestartAfterEachStep_ends() throws IOException {
    replica.start();
    replica.write(IntStream.range(0, 100));
    replica.maintain();
    OptionalLong first = status().scrubbedMillis();
    replica.millis += Scrub.PAUSE.toMillis();

    int steps = 0;
    for (; status().scrubbedMillis().equals(first) && steps < 20; steps++) {
      assertThat(replica.maintainOnce()).isTrue();
      replica.write(IntStream.of(steps, 100 + steps));
      replica.start();
    }

    assertThat(steps).isBetween(3, 19);
  }

  @Test
  void scrub_afterAStep_pausesInProportion() {
    assertThat(replica.budget.tryScrub(32 << 20)).isTrue();
    replica.millis += 1_999;
    assertThat(replica.budget.tryScrub(1)).isFalse();
    replica.millis++;
    assertThat(replica.budget.tryScrub(1)).isTrue();
  }

  @Test
  void merges_beyondTheSpareSpace_takeTurns() {
    var budget = new MaintenanceBudget(() -> 0, () -> 100 << 20, () -> 30 << 20);
    assertThat(budget.reserve(10 << 20)).isTrue();
    assertThat(budget.reserve(10 << 20)).isTrue();
    assertThat(budget.reserve(40 << 20)).isFalse();
    budget.release(20 << 20);
    assertThat(budget.reserve(40 << 20)).isTrue();
  }

  @Test
  void merge_noRoom_waitsAndSaysWhy() throws IOException {
    replica.start();
    replica.freeBytes = 0;
    replica.write(IntStream.range(0, 50));
    replica.write(IntStream.range(0, 50));
    List<Path> before = replica.runs("store");

    replica.maintain();
    assertThat(replica.runs("store")).isEqualTo(before);
    assertThat(status().obstacle().orElseThrow()).contains("a merge needs");

    replica.freeBytes = Long.MAX_VALUE;
    replica.maintain();
    assertThat(replica.runs("store")).hasSizeLessThan(before.size());
    assertThat(status().obstacle()).isEmpty();
  }

  @Test
  void conversion_waitsForRoomAndForOtherStores() throws IOException {
    try (DiskReplica other = new DiskReplica(directory.resolve("other"))) {
      other.budget = replica.budget;
      fillXodus(replica, 100);
      fillXodus(other, 100);
      replica.freeBytes = 20_000;
      replica.maintain();
      assertThat(status().obstacle().orElseThrow()).contains("the conversion needs");

      replica.freeBytes = Long.MAX_VALUE;
      assertThat(other.maintainOnce()).isTrue();
      replica.maintain();
      assertThat(replica.runs("store")).isEmpty();

      other.maintain();
      long before = status().unconvertedBytes();
      assertThat(replica.maintainOnce()).isTrue();
      assertThat(status().unconvertedBytes()).isBetween(1L, before - 1);
      replica.maintain();
      assertThat(status().isConverted()).isTrue();
    }
  }

  @Test
  void conversion_insertsAheadOfItThatExceedAStep_ends() throws IOException {
    fillXodus(replica, 50);
    for (int round = 1; !status().isConverted(); round++) {
      assertThat(round).isLessThan(60);
      assertThat(replica.maintainOnce()).isTrue();
      replica.write(IntStream.range(40 * round, 40 * round + 40).map(n -> 7 * n + 6));
    }
    assertThat(replica.verifiedIndex()).isPositive();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void conversion_rowDamagedOrMissing_failsAndKeepsXodus(boolean isMissing) throws IOException {
    fillXodus(replica, 50);
    KvEntry row = replica.engine().row(DiskReplica.key(9), /* caches= */ false).orElseThrow();
    byte[] damaged = row.value().toArray();
    damaged[100] ^= 1;
    replica
        .engine()
        .write(
            KvBatch.of(
                List.of(
                    isMissing
                        ? new KvChange.Delete(ColumnFamily.ROWS, row.key())
                        : new KvChange.Put(ColumnFamily.ROWS, row.key(), Bytes.wrap(damaged)))));

    assertThatThrownBy(replica::maintain).hasMessageStartingWith("DAMAGED");
    assertThat(status().isConverted()).isFalse();
  }

  @Tag("full")
  @Test
  void conversion_idleStore_givesTheSpaceOfXodusBack() throws IOException {
    useRealSizes();
    fillXodus(replica, 20_000);
    replica.checkpoint();
    long before = replica.bytesOnDisk();

    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> {
          replica.maintain();
          assertThat(replica.bytesOnDisk()).isLessThan(before + (24 << 20));
        });
    assertThat(status().isConverted()).isTrue();
  }

  @Tag("full")
  @Test
  void overwrites_withoutTimeForMerges_keepStoreAndCheckpointsBelowTwiceTheSize()
      throws IOException {
    useRealSizes();
    replica.start();
    int rows = 42_000;
    for (int from = 0; from < rows; from += rows / 7) {
      replica.write(IntStream.range(from, from + rows / 7));
    }
    replica.maintain();
    replica.checkpoint();
    long loaded = replica.bytesOnDisk();
    AtomicLong peak = new AtomicLong();
    replica.disk.onSync = () -> peak.accumulateAndGet(replica.bytesOnDisk(), Math::max);

    RandomGenerator random = Samples.random(1);
    for (int round = 0; round < 12; round++) {
      replica.write(random.ints(rows / 6, 0, rows).distinct());
    }

    assertThat(peak.get()).isBetween(loaded, 2 * loaded);
  }

  private void useRealSizes() {
    replica.policy = MergePolicy.DEFAULT;
    replica.checkpointEveryBytes = StoreConfig.DEFAULT.checkpointEveryBytes();
    replica.rowBytes = 4_000;
  }

  private static void fillXodus(DiskReplica former, int rows) throws IOException {
    former.mayConvert = false;
    former.start();
    former.write(IntStream.range(0, rows));
    former.scrub();
    assertThat(former.runs("")).isEmpty();
    former.mayConvert = true;
  }

  private RunStatus status() {
    return replica.engine().runStatus();
  }

  private boolean isInAnyRun(Bytes value) throws IOException {
    for (Path run : replica.runs("")) {
      if (com.google.common.primitives.Bytes.indexOf(Files.readAllBytes(run), value.shared())
          >= 0) {
        return true;
      }
    }
    return false;
  }
}
