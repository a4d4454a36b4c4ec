package dev.isochrone.zone.store.runs;

import static dev.isochrone.model.key.ScanDirection.ASCENDING;
import static dev.isochrone.model.key.ScanDirection.DESCENDING;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterators;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.Race;
import dev.isochrone.zone.store.RecoveryPoints;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.StoreConfig;
import dev.isochrone.zone.store.checkpoint.FileOperations;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.store.memory.SkippingRows;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.StoredRow;
import dev.isochrone.zone.store.session.SessionChanges;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares readers that skip with readers that don't, on a store with runs. */
@Tag("ci")
class DeadRangesTest {
  private static final StoredKeyRange BY_SLOT = StoredKeyRange.ofTable(1);
  private static final StoredKeyRange BY_TUPLE = StoredKeyRange.ofTuples(1, Bytes.EMPTY);
  private static final StoreConfig CONFIG =
      new StoreConfig(1L << 30, 1L << 31, Duration.ofDays(1), 64L << 20, 256L << 20);
  private static final int IDS = 300;

  private final AtomicLong millis = new AtomicLong();
  private final AtomicLong time = new AtomicLong(100);
  private PartitionStore store;
  private long index;

  /** The metadata of these tests has no digest that a scrub could compare. */
  private static final class NoDigest implements ContentDigest {
    @Override
    public Digest of(ColumnFamily family, KvEntry entry) {
      return Digest.ZERO;
    }

    @Override
    public Digest expected(KvSnapshot store) {
      return Digest.ZERO;
    }
  }

  @BeforeEach
  void open(@TempDir Path directory) {
    RunFiles files =
        new RunFiles(directory, FileOperations.ofThisMachine(), new OpenFiles(50), Keyring.of());
    RunEngine engine =
        new RunEngine(
            new MemoryEngine(),
            files,
            new RunEngine.Config(
                MergePolicy.DEFAULT,
                () -> true,
                table -> false,
                () -> true,
                MaintenanceBudget.offline(),
                new NoDigest()));
    engine.write(KvBatch.of(List.of())); // The first write gives an empty store runs.
    store =
        PartitionStore.open(
            engine,
            CONFIG,
            () -> millis.get() * 1_000_000,
            RecoveryPoints.NONE,
            "dead",
            failure -> {});
    delete(0, IDS);
    store.flush().join();
  }

  @AfterEach
  void close() {
    store.close();
  }

  @ForSeeds(10)
  void skippingRows_randomWritesAndOldSnapshots_skipOnlyWhatTheyReport(long seed) {
    RandomGenerator random = Samples.random(seed);
    List<StoreSnapshot> open = new ArrayList<>();
    long skipped = 0;
    for (int step = 0; step < 300; step++) {
      open.add(store.snapshot());
      writeRandomly(random);
      skipped += compare(open.get(random.nextInt(open.size())), random);
      while (open.size() > random.nextInt(12)) {
        open.remove(random.nextInt(open.size())).close();
      }
    }
    open.forEach(StoreSnapshot::close);
    assertThat(skipped).isGreaterThan(1_000);
  }

  @Test
  void skippingRows_raceWithWrites_skipOnlyWhatTheyReport() throws Exception {
    Race.Loop writer =
        isOn -> {
          for (RandomGenerator random = Samples.random(0); isOn.getAsBoolean(); ) {
            writeRandomly(random);
          }
        };
    Race.run(Duration.ofMillis(400), List.of(writer, reader(1), reader(2)));
  }

  private Race.Loop reader(long seed) {
    return isOn -> {
      for (RandomGenerator random = Samples.random(seed); isOn.getAsBoolean(); ) {
        try (StoreSnapshot snapshot = store.snapshot()) {
          var _ = compare(snapshot, random);
        }
      }
    };
  }

  @Test
  void skippingRows_busyQueueAndSlightlyOlderReader_examineFewKeys() {
    assertThat(examined(BY_TUPLE, ASCENDING)).isEqualTo(IDS);
    for (int id = IDS; id < 1_000; id++) {
      millis.addAndGet(20);
      put(id, id + 1);
      try (StoreSnapshot older = store.snapshot()) {
        delete(id, id + 1);
        assertThat(examined(BY_TUPLE, id % 2 == 0 ? ASCENDING : DESCENDING)).isLessThan(2);
        assertThat(Iterators.size(older.skippingRows(BY_TUPLE, ASCENDING, HlcTimestamp.MAX)))
            .isBetween(1, 10);
      }
    }
  }

  @Test
  void skippingRows_rowsComeAndGoWithoutReaders_examineFewKeys() {
    assertThat(examined(BY_SLOT, ASCENDING)).isEqualTo(IDS);
    for (int id = IDS; id < 5_000; id++) {
      millis.incrementAndGet();
      put(id, id + 1);
      delete(id - 10, id - 9);
    }
    assertThat(examined(BY_SLOT, ASCENDING)).isBetween(10, 100);
  }

  @Test
  void skippingRows_moreRowsReturnThanMemoryHasRanges_stillSkipBothSides() {
    delete(0, 6_000);
    assertThat(examined(BY_TUPLE, ASCENDING)).isEqualTo(6_000);
    put(1_000, 5_000);

    assertThat(store.deadRanges().bytes()).isLessThanOrEqualTo(1 << 20);
    assertThat(examined(BY_TUPLE, DESCENDING)).isEqualTo(4_000);
  }

  @Test
  void close_readerStoppedAmidTombstones_notesThem() {
    try (StoreSnapshot snapshot = store.snapshot()) {
      Iterators.advance(snapshot.skippingRows(BY_TUPLE, DESCENDING, HlcTimestamp.MAX), 100);
    }
    assertThat(examined(BY_TUPLE, ASCENDING)).isEqualTo(IDS - 100);
  }

  @Test
  void close_writesSinceTheSnapshotAreForgotten_notesNothing() {
    try (StoreSnapshot snapshot = store.snapshot()) {
      Iterators.advance(snapshot.skippingRows(BY_TUPLE, ASCENDING, HlcTimestamp.MAX), 100);
      put(0, 4_000);
    }
    assertThat(examined(BY_TUPLE, ASCENDING)).isEqualTo(4_000);
  }

  @Test
  void install_stateHasDeletedRowsAlive_hidesNone() throws IOException {
    put(0, IDS);
    store.flush().join();

    delete(0, IDS);
    assertThat(examined(BY_SLOT, ASCENDING)).isEqualTo(IDS);
    try (StoreSnapshot snapshot = store.snapshot();
        StateSource flushed = store.exports().open();
        InputStream state = flushed.open()) {
      Iterators.advance(snapshot.skippingRows(BY_TUPLE, ASCENDING, HlcTimestamp.MAX), 100);
      var _ = store.install(state);
    }
    assertThat(examined(BY_SLOT, ASCENDING)).isEqualTo(IDS);
    assertThat(examined(BY_TUPLE, ASCENDING)).isEqualTo(IDS);
  }

  @Test
  void learnDeadRange_hintCoversALiveRow_learnsInStepsUpToThatRow() {
    delete(IDS, 3_000);
    put(2_500, 2_501);

    int steps = 0;
    for (var rest = Optional.of(BY_TUPLE); rest.isPresent(); steps++) {
      try (StoreSnapshot snapshot = store.snapshot()) {
        rest = snapshot.learnDeadRange(rest.get());
      }
    }

    assertThat(steps).isEqualTo(3);
    assertThat(store.deadRanges().heaviest())
        .containsExactly(BY_TUPLE.below(key(2_500).withoutSlot()));
    assertThat(examined(BY_TUPLE, ASCENDING)).isEqualTo(500);
  }

  @Test
  void heaviest_fewTombstones_namesNoRange() {
    assertThat(examined(BY_TUPLE, ASCENDING)).isEqualTo(IDS);
    assertThat(store.deadRanges().heaviest()).isEmpty();
  }

  @Test
  void skippingRows_damagedTombstone_isNeverSkipped() {
    write(7, store.newest(key(8)).orElseThrow()); // The checksum covers the key.
    endEntry();
    assertThat(examined(BY_SLOT, ASCENDING)).isEqualTo(IDS);
    assertThat(examined(BY_SLOT, ASCENDING)).isEqualTo(1);
  }

  private int examined(StoredKeyRange range, ScanDirection direction) {
    try (StoreSnapshot snapshot = store.snapshot()) {
      return Iterators.size(snapshot.skippingRows(range, direction, HlcTimestamp.MAX));
    }
  }

  /** Reads the first rows of a random range in both ways, and returns how many were skipped. */
  private long compare(StoreSnapshot snapshot, RandomGenerator random) {
    StoredKeyRange range = random.nextBoolean() ? BY_SLOT : BY_TUPLE;
    for (ScanDirection side : ScanDirection.values()) {
      range = random.nextInt(3) == 0 ? range.after(key(random.nextInt(IDS)), side) : range;
    }
    ScanDirection direction = random.nextBoolean() ? DESCENDING : ASCENDING;
    HlcTimestamp at =
        random.nextBoolean() ? HlcTimestamp.MAX : new HlcTimestamp(time.get() - random.nextInt(90));
    SkippingRows rows = snapshot.skippingRows(range, direction, at);
    Iterator<KeyedRow> all = snapshot.rows(range, direction);
    long skipped = 0;
    for (int left = random.nextInt(2 * IDS); left > 0 && all.hasNext(); left--) {
      KeyedRow row = all.next();
      if (rows.hasNext() && row.equals(rows.peek())) {
        rows.next();
      } else {
        assertThat(RecordCodec.isTombstone(row.row().record())).isTrue();
        assertThat(rows.skipped().latest())
            .isGreaterThanOrEqualTo(row.row().time())
            .isLessThanOrEqualTo(at);
        assertThat(
                rows.skipped().versions().stream()
                    .anyMatch(seen -> covers(seen, row.row().version())))
            .isTrue();
        skipped++;
      }
    }
    assertThat(all.hasNext() || !rows.hasNext()).isTrue();
    return skipped;
  }

  private static boolean covers(Version seen, Version version) {
    return seen.stamp().origin().equals(version.stamp().origin())
        && seen.homeEpoch() >= version.homeEpoch()
        && seen.stamp().compareTo(version.stamp()) >= 0;
  }

  /** Versions come from several origins, and late. */
  private void writeRandomly(RandomGenerator random) {
    for (int i = random.nextInt(8); i > 0; i--) {
      int id = random.nextInt(IDS);
      HlcTimestamp at = new HlcTimestamp(time.incrementAndGet() - random.nextInt(50));
      Version version =
          new Version(random.nextInt(3), new Stamp(at, new Origin(1 + random.nextInt(3))));
      int choice = random.nextInt(15);
      if (choice == 0) {
        write(id, Samples.row(key(id), version, 1));
      } else if (choice == 1) {
        store.newest(key(id)).ifPresent(row -> write(id, StoredRow.removed(row.version())));
      } else {
        write(id, tombstone(id, version));
      }
    }
    endEntry();
    millis.addAndGet(random.nextInt(20) == 0 ? 6_000 : random.nextInt(50));
    if (random.nextInt(150) == 0) {
      store.flush().join();
    }
  }

  private void put(int from, int to) {
    for (int id = from; id < to; id++) {
      write(id, Samples.row(key(id), Samples.version(time.incrementAndGet()), 1));
    }
    endEntry();
  }

  private void delete(int from, int to) {
    for (int id = from; id < to; id++) {
      write(id, tombstone(id, Samples.version(time.incrementAndGet())));
    }
    endEntry();
  }

  private void write(int id, StoredRow row) {
    store.putRow(key(id), row, store.newest(key(id)));
  }

  private void endEntry() {
    PartitionMetadata metadata = Samples.metadata(++index, 0, 0);
    store.endEntry(() -> metadata, () -> SessionChanges.NONE);
  }

  private static StoredRow tombstone(int id, Version version) {
    RowVersion row =
        new RowVersion(
            version,
            /* tombstone= */ true,
            new RowVersion.WrittenBy(1, 0),
            RowVersion.CauseOf.WRITE,
            CausalContext.EMPTY,
            Bytes.EMPTY);
    return new StoredRow(version, RecordCodec.encode(key(id), row));
  }

  private static StoredKey key(int id) {
    return StoredKey.row(1, new Slot(id * 10_125 % Slot.COUNT), KeyTuple.encode(Key.of((long) id)));
  }
}
