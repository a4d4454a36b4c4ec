package dev.isochrone.zone.store.runs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.server.encryption.DataKey;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.SlotSet;
import dev.isochrone.zone.store.kv.StoreException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A parent and its child use the same files. Row n is in slot n % 7. */
class SharedRunsTest {
  private static final int ROWS = 280;
  private static final SlotSet GIVEN =
      SlotSet.of(List.of(new SlotRange(2, 3), new SlotRange(6, 6)));

  @TempDir Path directory;
  private Keyring keys = Keyring.of();

  private static boolean isGiven(int row) {
    return Set.of(2, 3, 6).contains(row % 7);
  }

  private DiskReplica start(String name, boolean mayConvert) throws IOException {
    DiskReplica replica = new DiskReplica(directory.resolve(name));
    replica.mayConvert = mayConvert;
    replica.keys = keys;
    replica.start();
    return replica;
  }

  @ForSeeds(6)
  void fork_afterWritesDuringTheSum_eachHasExactlyItsRows(long seed) throws IOException {
    RandomGenerator random = Samples.random(seed);
    try (DiskReplica parent = start("parent", seed % 3 != 0);
        DiskReplica child = start("child", true)) {
      parent.write(IntStream.range(0, ROWS));
      for (int step = 0; step < 6; step++) {
        var _ = parent.store().slotSum().advance(GIVEN, random.nextInt(30_000));
        parent.write(random.ints(10, 0, ROWS).distinct());
      }
      parent.fork(GIVEN, child);
      parent.write(
          IntStream.of(9)); // As a merge of partitions would, after the others were deleted.

      for (int round = 0; round < 3; round++) {
        assertHas(parent, row -> !isGiven(row) || row == 9);
        assertHas(child, SharedRunsTest::isGiven);
        for (DiskReplica each : List.of(parent, child)) {
          if (round == 0) {
            each.start();
          } else {
            each.maintain();
          }
        }
      }
    }
  }

  @Test
  void fork_withoutAPreparedSum_reportsItsProgress() throws IOException {
    try (DiskReplica parent = start("parent", true);
        DiskReplica child = start("child", true)) {
      parent.rowBytes = 5_000;
      parent.write(IntStream.range(0, ROWS));

      parent.fork(GIVEN, child);

      assertThat(parent.store().slotSum().awaitedSteps()).isPositive();
      assertHas(child, SharedRunsTest::isGiven);
    }
  }

  @Test
  void fork_encryptedRuns_stayEncryptedAndReadable() throws IOException {
    keys = Keyring.of(DataKey.generate(1));
    try (DiskReplica parent = start("parent", true);
        DiskReplica child = start("child", true)) {
      parent.write(IntStream.range(0, ROWS));

      parent.fork(GIVEN, child);
      child.start();
      assertHas(child, SharedRunsTest::isGiven);
      child.maintain();

      assertHas(child, SharedRunsTest::isGiven);
      assertHas(parent, row -> !isGiven(row));
      assertThat(rowsInFiles(child)).isEmpty();
    }
  }

  @Test
  void description_withHiddenSlots_keepsItsBytes() {
    ByteWriter out = new ByteWriter();

    new Run.Description(1, 2, 3, new BlockHandle(4, 5), GIVEN).write(out);

    assertThat(out.toArray())
        .asHexString()
        .isEqualTo(
            "0000000000000001 00000002 4000000000000003 0000000000000004 00000005 02 00020002 00060001"
                .replace(" ", ""));
  }

  private static void assertHas(DiskReplica replica, IntPredicate rows) {
    assertThat(replica.verifiedIndex()).isPositive();
    List<StoredKey> keys =
        IntStream.range(0, ROWS).filter(rows).mapToObj(DiskReplica::key).sorted().toList();
    assertThat(
            IntStream.range(0, ROWS)
                .mapToObj(DiskReplica::key)
                .sorted()
                .filter(key -> replica.store().newest(key).isPresent()))
        .isEqualTo(keys);
    StoredKeyRange all = StoredKeyRange.ofSlots(1, new Slot(0), new Slot(6));
    try (KvSnapshot stored = replica.engine().snapshot()) {
      assertThat(keysOf(stored.rowsBySlot(all))).isEqualTo(keys);
      assertThat(keysOf(stored.descendingBySlot(all))).isEqualTo(Lists.reverse(keys));
      assertThat(keysOf(stored.salvage(ColumnFamily.ROWS))).isEqualTo(keys);
    }
  }

  private static List<StoredKey> keysOf(Iterator<KvEntry> rows) {
    return Streams.stream(rows).map(row -> RowKey.rowOf(row.key())).toList();
  }

  @Test
  void fork_linksFiles_ofWhichMaintenanceLeavesOnlyOwnRows() throws IOException {
    try (DiskReplica parent = start("parent", true);
        DiskReplica child = start("child", true)) {
      parent.write(IntStream.range(0, ROWS));
      parent.fork(GIVEN, child);
      List<Path> linked = child.runs("store");
      for (Path run : linked) {
        assertThat(Files.isSameFile(run, parent.root.resolve(child.root.relativize(run)))).isTrue();
      }

      parent.scrub();
      child.maintain();
      child.scrub();

      assertThat(child.runs("store")).containsAnyElementsOf(linked);
      assertThat(rowsInFiles(parent)).isNotEmpty().noneMatch(SharedRunsTest::isGiven);
      assertThat(rowsInFiles(child)).isNotEmpty().allMatch(SharedRunsTest::isGiven);
    }
  }

  private static List<Integer> rowsInFiles(DiskReplica replica) throws IOException {
    StringBuilder content = new StringBuilder();
    for (Path run : replica.runs("")) {
      content.append(Files.readString(run, StandardCharsets.ISO_8859_1));
    }
    return IntStream.range(0, ROWS)
        .filter(row ->
            content.indexOf(new String(replica.value(0, row).shared(), StandardCharsets.ISO_8859_1))
                >= 0)
        .boxed()
        .toList();
  }

  @Tag("ci")
  @ParameterizedTest
  @EnumSource(names = {"KILL", "POWER_LOSS"})
  void fork_faultAtEveryStep_isCompletedByTheReplay(FaultyDisk.Fault fault) throws IOException {
    int step = 0;
    while (strikes(fault, step)) {
      step++;
    }
    assertThat(step).isGreaterThan(10);
  }

  private boolean strikes(FaultyDisk.Fault fault, int step) throws IOException {
    try (DiskReplica parent = start("parent" + step, true);
        DiskReplica child = new DiskReplica(directory.resolve("child" + step))) {
      FaultyDisk disk = parent.disk;
      child.disk = disk;
      child.start();
      parent.write(IntStream.range(0, 7));
      parent.checkpoint();
      disk.arm(fault, step);
      try {
        parent.fork(GIVEN, child);
      } catch (FaultyDisk.Killed | StoreException e) {
        assertThat(disk.hasStruck()).as("%s", e).isTrue();
      }
      parent.store().abandon();
      child.store().abandon();
      if (fault == FaultyDisk.Fault.POWER_LOSS) {
        disk.losePower();
        parent.boot = "second";
        child.boot = "second";
      }
      for (DiskReplica each : List.of(parent, child)) {
        each.disk = new FaultyDisk();
        each.start();
      }
      if (parent.verifiedIndex() == 0) {
        parent.fork(GIVEN, child);
      }
      assertThat(child.checkpoints().checkpointed().index()).isOne();
      assertHas(parent, row -> row < 7 && !isGiven(row));
      assertHas(child, row -> row < 7 && isGiven(row));
      return disk.hasStruck();
    }
  }
}
