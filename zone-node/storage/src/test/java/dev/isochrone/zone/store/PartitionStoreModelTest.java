package dev.isochrone.zone.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.replication.OutboxSlice;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.store.record.OutboxCodec;
import dev.isochrone.zone.store.record.OutboxRecord;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PartitionMetadataCodec;
import dev.isochrone.zone.store.record.StoredRow;
import dev.isochrone.zone.store.runs.TestEngines;
import dev.isochrone.zone.store.session.SessionChanges;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the store with a simple model, a map of rows and a list of changes, and with the
 * expected state after each entry. Entries, flushes, slow disks, crashes, restarts and installs are
 * random.
 */
class PartitionStoreModelTest {
  private static final int KEYS = 12;

  /** Small memtables that rotate often, and a memory limit that never blocks the apply thread. */
  private static final StoreConfig CONFIG =
      new StoreConfig(3_000, 1L << 30, Duration.ofNanos(40), 64L << 20, 256L << 20);

  @ForSeeds(400)
  @Tag("ci")
  void randomHistory_matchesModel(long seed) throws Exception {
    run(new StoreHarness(seed, new MemoryDisk(new MemoryEngine())), 150);
  }

  @ForSeeds(12)
  void randomHistoryOnDisk_matchesModel(long seed, @TempDir Path directory) throws Exception {
    run(new StoreHarness(seed, new RealDisk(directory.resolve("0"))), 80);
  }

  private static void run(StoreHarness harness, int steps) throws Exception {
    for (int step = 0; step < steps; step++) {
      harness.step();
    }
    harness.crash();
    harness.finish();
  }

  /** The storage that survives a process. */
  private interface Disk {
    KvEngine engine();

    /** The storage that a new process finds. {@code dying} stops the threads of the old process. */
    Disk afterCrash(Runnable dying);

    /** Creates another, empty storage. */
    Disk newDisk();
  }

  private record MemoryDisk(MemoryEngine engine) implements Disk {
    @Override
    public Disk afterCrash(Runnable dying) {
      MemoryEngine memoryEngine = engine.reopened();
      dying.run();
      return new MemoryDisk(memoryEngine);
    }

    @Override
    public Disk newDisk() {
      return new MemoryDisk(new MemoryEngine());
    }
  }

  private record RealDisk(Path directory, KvEngine engine) implements Disk {
    RealDisk(Path directory) {
      this(directory, TestEngines.open(directory));
    }

    @Override
    public Disk afterCrash(Runnable dying) {
      dying.run();
      return new RealDisk(directory);
    }

    @Override
    public Disk newDisk() {
      return new RealDisk(directory.resolveSibling(directory.getFileName() + "-another"));
    }
  }

  /** The expected state after one entry. */
  private record ExpectedState(
      PartitionMetadata metadata,
      Map<StoredKey, StoredRow> rows,
      NavigableMap<Long, OutboxRecord> outbox) {}

  private static final class StoreHarness {
    private final RandomGenerator random;
    private final Map<LogPosition, ExpectedState> history = new HashMap<>();
    private final Map<StoredKey, StoredRow> rows = new TreeMap<>();
    private final NavigableMap<Long, OutboxRecord> outbox = new TreeMap<>();
    private Disk disk;
    private GatedEngine engine;
    private PartitionStore store;
    private PartitionMetadata metadata = PartitionMetadata.EMPTY;
    private LogPosition lastDurable = LogPosition.START;
    private long term = 1;
    private long versions;
    private long outboxLast;
    private long trimmed;
    private long nanos;

    StoreHarness(long seed, Disk empty) {
      random = Samples.random(seed);
      disk = empty;
      engine = new GatedEngine(disk.engine());
      history.put(LogPosition.START, expectedState());
      store = open();
    }

    private PartitionStore open() {
      return PartitionStore.open(
          engine, CONFIG, () -> nanos, RecoveryPoints.NONE, "test", failure -> {});
    }

    void step() throws Exception {
      nanos++;
      switch (random.nextInt(24)) {
        case 0 -> crash();
        case 1 -> restart();
        case 2 -> engine.block();
        case 3, 4 -> engine.releaseOne();
        case 5 -> engine.unblock();
        case 6 -> flushAndWait();
        case 7 -> assertThat(store.flush()).isNotNull();
        case 8 -> install();
        case 9 -> checkDisk();
        case 10, 11, 12 -> checkOutbox();
        default -> entry();
      }
      checkRow(Samples.key(random.nextInt(KEYS)));
      checkDurable();
    }

    private void entry() {
      incompleteEntry();
      endEntry();
    }

    private void endEntry() {
      LogPosition next = new LogPosition(term, metadata.applied().index() + 1 + random.nextInt(2));
      metadata =
          Samples.metadata(random, next, new PartitionMetadata.OutboxMarks(outboxLast, trimmed));
      history.put(next, expectedState());
      store.endEntry(() -> metadata, () -> SessionChanges.NONE);
    }

    private void incompleteEntry() {
      int puts = random.nextInt(5);
      for (int i = 1; i <= puts; i++) {
        put(i == puts);
      }
      if (random.nextInt(3) == 0 && outboxLast > trimmed) {
        trim(trimmed + 1 + random.nextLong(outboxLast - trimmed));
      }
    }

    private void put(boolean last) {
      StoredKey key = Samples.key(random.nextInt(KEYS));
      Optional<StoredRow> replaced = store.newest(key);
      assertThat(replaced).isEqualTo(Optional.ofNullable(rows.get(key)));
      // Sometimes the same version with other bytes, as a merge can produce it.
      boolean sameVersion = replaced.isPresent() && random.nextInt(8) == 0;
      StoredRow row =
          Samples.row(
              key,
              sameVersion ? replaced.get().version() : Samples.version(++versions),
              random.nextInt(200));
      store.putRow(key, row, replaced);
      rows.put(key, row);
      OutboxRecord change = Samples.change(++outboxLast, key, row, last);
      store.appendOutbox(change);
      outbox.put(outboxLast, change);
    }

    private void trim(long upTo) {
      store.trimOutbox(upTo);
      outbox.headMap(upTo, true).clear();
      trimmed = upTo;
    }

    private ExpectedState expectedState() {
      return new ExpectedState(metadata, new TreeMap<>(rows), new TreeMap<>(outbox));
    }

    /**
     * Crashes, sometimes inside an entry, and sometimes with a blocked write that comes too late.
     */
    void crash() {
      if (random.nextInt(3) == 0) {
        incompleteEntry();
      }
      checkDurable();
      reopenFrom(
          disk.afterCrash(() -> {
            engine.unblock();
            store.abandon();
          }));
    }

    private void restart() {
      boolean insideEntry = random.nextInt(4) == 0;
      LogPosition logPosition = metadata.applied();
      if (insideEntry) {
        put(false);
      }
      engine.unblock();
      store.close();
      store.close();
      reopenFrom(disk.afterCrash(() -> {}));
      if (!insideEntry) {
        assertThat(metadata.applied()).isEqualTo(logPosition);
      }
    }

    private void reopenFrom(Disk newDisk) {
      disk = newDisk;
      engine = new GatedEngine(disk.engine());
      store = open();
      metadata = store.openedMetadata();
      assertThat(metadata.applied()).isGreaterThanOrEqualTo(lastDurable);
      assertThat(store.durable()).isEqualTo(metadata.applied());
      resetTo(metadata.applied());
      checkDisk();
      term++;
    }

    private void resetTo(LogPosition position) {
      ExpectedState expected = expectedStateAt(position);
      assertThat(metadata).isEqualTo(expected.metadata());
      rows.clear();
      rows.putAll(expected.rows());
      outbox.clear();
      outbox.putAll(expected.outbox());
      outboxLast = metadata.outbox().last();
      trimmed = metadata.outbox().trimmed();
      lastDurable = position;
    }

    private ExpectedState expectedStateAt(LogPosition position) {
      return Objects.requireNonNull(history.get(position), position::toString);
    }

    private void flushAndWait() throws Exception {
      engine.unblock();
      LogPosition durable = store.flush().get(1, TimeUnit.MINUTES);
      assertThat(durable).isEqualTo(metadata.applied());
      assertThat(store.durable()).isEqualTo(durable);
      checkDisk();
    }

    /** Installs the content in a store that has other content, and continues with that store. */
    private void install() throws IOException {
      engine.unblock();
      StoreHarness other = new StoreHarness(random.nextLong(), disk.newDisk());
      other.entry();
      other.entry();
      try (StateSource source = store.exports().open();
          InputStream in = source.open()) {
        PartitionMetadata installed = other.store.install(in);
        assertThat(installed.applied()).isEqualTo(source.position());
        assertThat(other.store.durable()).isEqualTo(source.position());
        metadata = installed;
      }
      store.abandon();
      disk = other.disk;
      engine = other.engine;
      store = other.store;
      resetTo(metadata.applied());
      checkDisk();
      term++;
    }

    private void checkDurable() {
      LogPosition durable = store.durable();
      assertThat(durable).isGreaterThanOrEqualTo(lastDurable);
      lastDurable = durable;
    }

    private void checkRow(StoredKey key) {
      assertThat(store.newest(key)).isEqualTo(Optional.ofNullable(rows.get(key)));
    }

    private void checkOutbox() {
      int bytesMax = 1 + random.nextInt(2_000);
      long from = random.nextLong(outboxLast + 1);
      OutboxSlice slice = store.outbox().slice(from, bytesMax, /* withCopies= */ false);
      assertThat(slice)
          .isEqualTo(
              from < trimmed
                  ? new OutboxSlice(trimmed, trimmed, false, HlcTimestamp.MIN, List.of())
                  : expected(from, bytesMax));
    }

    private OutboxSlice expected(long from, int bytesMax) {
      List<OutboxRecord> included = new ArrayList<>();
      long bytes = 0;
      for (OutboxRecord record : outbox.tailMap(from, false).values()) {
        bytes += record.change().bytesMax();
        if (!included.isEmpty() && bytes > bytesMax) {
          break;
        }
        included.add(record);
      }
      boolean hasCompleteEntry = included.stream().anyMatch(OutboxRecord::lastOfEntry);
      while (hasCompleteEntry && !included.get(included.size() - 1).lastOfEntry()) {
        included.remove(included.size() - 1);
      }
      HlcTimestamp closed =
          hasCompleteEntry ? included.get(included.size() - 1).closed() : HlcTimestamp.MIN;
      List<Change> changes = included.stream().map(OutboxRecord::change).toList();
      return new OutboxSlice(
          from, from + included.size(), !hasCompleteEntry && !included.isEmpty(), closed, changes);
    }

    /** Checks that the engine holds exactly one expected state. */
    private void checkDisk() {
      try (KvSnapshot snapshot = disk.engine().snapshot()) {
        PartitionMetadata metadata = PartitionMetadataCodec.read(snapshot);
        ExpectedState expected = expectedStateAt(metadata.applied());
        assertThat(metadata).isEqualTo(expected.metadata());
        Map<Bytes, Bytes> expectedRows = new TreeMap<>();
        expected
            .rows()
            .forEach((key, row) ->
                expectedRows.put(new RowKey(key, row.version()).encode(), row.record()));
        Map<Bytes, Bytes> foundRows = new TreeMap<>();
        snapshot
            .from(ColumnFamily.ROWS, Bytes.EMPTY)
            .forEachRemaining(entry -> foundRows.put(entry.key(), entry.value()));
        assertThat(foundRows).isEqualTo(expectedRows);
        List<OutboxRecord> outboxRecords = new ArrayList<>();
        snapshot
            .from(ColumnFamily.OUTBOX, Bytes.EMPTY)
            .forEachRemaining(entry -> outboxRecords.add(outboxRecord(entry)));
        assertThat(outboxRecords).isEqualTo(List.copyOf(expected.outbox().values()));
      }
    }

    private static OutboxRecord outboxRecord(KvEntry entry) {
      try {
        return OutboxCodec.read(entry);
      } catch (FormatException e) {
        throw new AssertionError(e);
      }
    }

    void finish() {
      engine.unblock();
      store.close();
    }
  }
}
