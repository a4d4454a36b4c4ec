package dev.isochrone.zone.store.history;

import static dev.isochrone.zone.store.history.Histories.metadata;
import static dev.isochrone.zone.store.history.Histories.time;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.server.encryption.DataKey;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.checkpoint.DiskHistoryFiles;
import dev.isochrone.zone.store.checkpoint.FileOperations;
import dev.isochrone.zone.store.kv.SlotSet;
import dev.isochrone.zone.store.record.Departures;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.SplitProgress.SlotTransfer;
import dev.isochrone.zone.store.record.StoredRow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Splits of an encrypted history on a real disk. Each row changes once a second until the fork. */
class SharedHistoryTest {
  private static final int FORK = 20;
  private static final int TABLE = Histories.KEY.tableId();
  private static final List<StoredKey> KEYS =
      IntStream.range(0, 16).mapToObj(SharedHistoryTest::key).toList();

  private static final HistoryConfig.Windows WINDOWS =
      new HistoryConfig.Windows() {
        @Override
        public Duration apply(int tableId) {
          return Duration.ofSeconds(80);
        }

        @Override
        public boolean hasAllRowsBefore(Departure departure, int tableId, Origin holder) {
          return false; // As for a table that is bound to a residency domain.
        }

        @Override
        public boolean canShare() {
          return true;
        }
      };

  @TempDir Path directory;

  private final Keyring keys = Keyring.of(DataKey.generate(1));
  private final IndexCache indexes = new IndexCache(1 << 20);
  private final AtomicInteger failures = new AtomicInteger();
  private final AtomicInteger ids = new AtomicInteger();
  private HistoryLog parent;

  @BeforeEach
  void fillParent() {
    parent = open("parent", 0);
    IntStream.rangeClosed(1, FORK).forEach(second -> change(parent, KEYS, second));
  }

  @Test
  void split_sevenTimes_leavesNoGapAndTakesNoSpace() {
    parent.sync();
    List<HistoryLog> logs = new ArrayList<>(List.of(parent));

    for (int first = 1; first <= 7; first++) {
      HistoryLog child = fork(logs.get(first - 1), "child" + first, first);
      begin(child, first);
      assertThat(child.gaps()).isEmpty();
      assertHasThePast(child, KEYS.get(first));
      logs.add(child);
    }

    assertThat(HistoryLog.bytesOf(logs)).isEqualTo(parent.bytes()).isPositive();
  }

  @Test
  void restart_betweenForkAndBegin_keepsThePast() {
    fork(parent, "child", 8).close();

    HistoryLog child = open("child", FORK);
    begin(child, 8);

    assertThat(child.gaps()).isEmpty();
    assertHasThePast(child, KEYS.get(8));
    assertThat(HistoryLog.bytesOf(List.of(open("parent", FORK), child))).isEqualTo(child.bytes());
  }

  @Test
  void fork_repeatedAfterACrashBeforeItsManifest_keepsThePast() throws IOException {
    fork(parent, "child", 8).close();
    Files.delete(directory.resolve("child/manifest"));

    assertHasThePast(fork(parent, "child", 8), KEYS.get(8));
    assertThat(failures).hasValue(0);
  }

  @Test
  void fork_repeatedAfterTheParentsHistoryHasExpired_leavesNoOldFile() throws IOException {
    fork(parent, "child", 8).close();
    parent.purge(TABLE);

    var _ = fork(parent, "child", 8);

    assertThat(MoreFiles.listFiles(directory.resolve("child")))
        .containsExactly(directory.resolve("child/manifest"));
  }

  @Test
  void split_parentIsClosedWithUnwrittenEntries_leavesAGap() {
    change(parent, KEYS.subList(8, 9), FORK);
    parent.close();

    HistoryLog child = fork(parent, "child", 8);
    begin(child, 8);

    assertThat(child.gaps()).hasSize(1);
  }

  @Test
  void split_longAfterARegionWasRemoved_keepsThePast() {
    HistoryLog child = fork(parent, "child", 8);
    begin(child, 8);

    child.endEntry(afterRemovals(FORK + 1, 7));
    assertHasThePast(child, KEYS.get(8));

    child.endEntry(afterRemovals(FORK + 2, 7, 8));
    assertThat(child.floor(TABLE)).isEqualTo(time(FORK + 2));
  }

  @Test
  void parentAndChild_goOnWritingAndDeleting_dontTouchEachOther() throws IOException {
    HistoryLog child = fork(parent, "child", 8);
    begin(child, 8);
    long linked = bytesIn("child");

    change(parent, KEYS.subList(0, 8), FORK + 1);
    parent.sync();
    assertThat(bytesIn("child")).isEqualTo(linked);
    change(child, KEYS.subList(8, 16), FORK + 2);
    child.sync();
    assertHasThePast(parent, KEYS.get(0));
    parent.purge(TABLE);

    assertHasThePast(child, KEYS.get(8));
    assertThat(failures).hasValue(0);
  }

  @Test
  void pages_ofAGrandchildAfterARestart_haveOnlyItsRows() throws IOException {
    fork(fork(parent, "child", 8), "grandchild", 12).close();
    HistoryLog grandchild = open("grandchild", FORK);

    List<StoredKey> sent = new ArrayList<>();
    for (var next = Optional.of(HistoryPage.Start.FIRST); next.isPresent(); ) {
      HistoryPage page = HistoryPage.read(grandchild, next.get());
      page.blocks().forEach(block -> block.forEach(entry -> sent.add(entry.key())));
      next = page.next();
    }

    assertThat(sent).hasSize(4 * FORK).hasSameElementsAs(KEYS.subList(12, 16));
  }

  @Test
  void manifest_withSharedSegments_keepsItsBytes() throws Exception {
    var segment =
        new Segment(
            TABLE, 3, 100, new Span(time(1), time(2)), /* hasErasure= */ false, 7, slotsFrom(8));
    var series = new Series(HlcTimestamp.MIN, HlcTimestamp.MIN, List.of(segment));
    var manifest =
        new Manifest(
            metadata(FORK).applied(),
            new TreeMap<>(Map.of(TABLE, series)),
            /* isInherited= */ true);

    assertThat(manifest.encode(/* canShare= */ true).shared())
        .asHexString()
        .contains("01" + "01" + "01" + "00083FF8" + "0000000000000007" + "00000000");
    assertThat(Manifest.decode(manifest.encode(/* canShare= */ true), () -> 0)).isEqualTo(manifest);
  }

  @Test
  void fork_parentHasAFloor_passesItOn() {
    parent.raiseFloor(TABLE, time(5));

    assertThat(fork(parent, "child", 8).floor(TABLE)).isEqualTo(time(5));
  }

  @Test
  void split_parentHasAGap_leavesOneInTheChild() {
    parent.onInstalled(metadata(FORK));
    HistoryLog child = fork(parent, "child", 8);

    begin(child, 8);

    assertThat(child.gaps()).hasSize(1);
  }

  @Test
  void split_linkFails_leavesAGapThatACopyCloses() throws IOException {
    HistoryLog child = open("child", 0);
    Files.createFile(directory.resolve("child"));
    child.inherit(parent, slotsFrom(8), metadata(FORK));
    Files.delete(directory.resolve("child"));
    begin(child, 8);

    var copy =
        new HistoryCopy(child, child.gap().orElseThrow(), start -> HistoryPage.read(parent, start));
    while (copy.step()) {
      assertThat(child.gaps()).hasSize(1);
    }

    assertHasThePast(child, KEYS.get(8));
    assertThat(failures).hasPositiveValue();
  }

  private HistoryLog fork(HistoryLog from, String name, int firstSlot) {
    HistoryLog child = open(name, 0);
    child.inherit(from, slotsFrom(firstSlot), metadata(FORK));
    return child;
  }

  private static void begin(HistoryLog child, int firstSlot) {
    child.endEntry(metadata(FORK));
    var giver = metadata(FORK, Optional.of(identity(0, 0)));
    child.onSlotsTaken(new SlotTransfer(identity(1, firstSlot), giver), time(FORK));
  }

  /** The metadata of a child that has begun, in a cluster that these origins have left. */
  private static PartitionMetadata afterRemovals(int second, int... origins) {
    SortedMap<Origin, Departure> removed = new TreeMap<>();
    for (int number : origins) {
      Origin origin = new Origin(number);
      removed.put(origin, Departure.leaving(new Region("gone"), origin).ended());
    }
    return metadata(
        second,
        Optional.of(identity(1, 8)),
        new Departures(removed, Optional.empty(), /* keepsUndecided= */ false));
  }

  private static PartitionIdentity identity(int partition, int firstSlot) {
    return new PartitionIdentity(
        new OriginPartition(Samples.ORIGIN, partition), 1, rangeFrom(firstSlot));
  }

  private static SlotSet slotsFrom(int first) {
    return SlotSet.of(rangeFrom(first));
  }

  private static List<SlotRange> rangeFrom(int firstSlot) {
    return List.of(new SlotRange(firstSlot, SlotRange.ALL.last()));
  }

  private static void change(HistoryLog log, List<StoredKey> rows, int second) {
    int before = Math.min(FORK, second - 1);
    rows.forEach(key -> log.append(key, Optional.of(row(key, before)), row(key, second)));
    log.endEntry(metadata(second));
  }

  private static void assertHasThePast(HistoryLog log, StoredKey key) {
    RowHistory reader = new RowHistory(log, any -> Optional.empty());
    assertThat(log.floor(TABLE)).isEqualTo(HlcTimestamp.MIN);
    for (int second = 0; second < FORK; second++) {
      assertThat(reader.asOf(key, Optional.of(row(key, FORK)), time(second)).toOptional())
          .contains(Optional.of(row(key, second)));
    }
  }

  private static StoredKey key(int slot) {
    return StoredKey.row(TABLE, new Slot(slot), Histories.KEY.tuple());
  }

  private static StoredRow row(StoredKey key, int second) {
    return Samples.row(key, Samples.version(time(second).packed()), 20);
  }

  private long bytesIn(String name) throws IOException {
    return MoreFiles.listFiles(directory.resolve(name)).stream()
        .mapToLong(file -> file.toFile().length())
        .sum();
  }

  /** Opens a history whose store has applied the entries up to this second. */
  private HistoryLog open(String name, int second) {
    var files = new DiskHistoryFiles(directory.resolve(name), FileOperations.ofThisMachine());
    return new HistoryLog(
        new HistoryConfig(
            files, keys, WINDOWS, indexes, ids::incrementAndGet, failures::incrementAndGet, 300),
        second == 0 ? PartitionMetadata.EMPTY : metadata(second));
  }
}
