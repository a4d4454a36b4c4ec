package dev.isochrone.zone.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ConflictCodec;
import dev.isochrone.replication.OutboxSlice;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.zone.partition.state.LogEntry;
import dev.isochrone.zone.partition.state.PartitionState;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.RecoveryPoints;
import dev.isochrone.zone.store.StoreConfig;
import dev.isochrone.zone.store.StoreVerifier;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.store.record.OutboxRecord;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.StoredConflict;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

/**
 * Applies one log to two replicas and a model. One replica runs without interruption; the other one
 * is flushed, crashes, restarts and installs a copied state at random entries. All must agree after
 * every entry.
 */
@Tag("ci")
class PartitionStateReplicasTest {
  private static final int ENTRIES = 60;

  @ForSeeds(200)
  void randomLog_replicaDisrupted_statesAgree(long seed) throws IOException {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    PartitionModel model = new PartitionModel();
    AnyHistory history = new AnyHistory(random, model);
    List<LogEntry> log = new ArrayList<>();
    Replica undisturbed = new Replica();
    Replica disrupted = new Replica();

    for (int i = 0; i < ENTRIES; i++) {
      LogEntry entry = history.next();
      log.add(entry);
      HlcTimestamp closedBefore = undisturbed.metadata().time().closed();
      List<PartitionModel.Result> expected = model.apply(position(i), entry);

      assertThat(undisturbed.apply(log, i)).as("entry %d", i).isEqualTo(expected);
      assertThat(disrupted.apply(log, i)).as("entry %d, troubled", i).isEqualTo(expected);

      assertThat(undisturbed.metadata()).as("after entry %d", i).isEqualTo(model.metadata());
      assertThat(expected.stream().flatMap(result -> result.written().stream()))
          .allSatisfy(version -> assertThat(version.stamp().at()).isGreaterThan(closedBefore));
      assertThat(undisturbed.metadata().time().closed()).isGreaterThanOrEqualTo(closedBefore);
      disrupt(random, disrupted, log);
    }

    undisturbed.requireEqual(model);
    disrupted.requireEqual(model);
    disrupted.restart(log);
    disrupted.requireEqual(model);
    undisturbed.store.close();
    disrupted.store.close();
    undisturbed.requireValidContent();
    disrupted.requireValidContent();
  }

  private static void disrupt(RandomGenerator random, Replica replica, List<LogEntry> log)
      throws IOException {
    switch (random.nextInt(12)) {
      case 0, 1, 2 -> replica.store.flush().join();
      case 3 -> replica.crash(log);
      case 4 -> replica.restart(log);
      case 5 -> replica.reinstall(log);
      default -> {
        // No disruption in this step.
      }
    }
  }

  private static LogPosition position(int i) {
    return new LogPosition(1 + i / 30, i);
  }

  /** A replica: state, store and disk. Only the disk survives a crash. */
  private static final class Replica {
    private MemoryEngine disk = new MemoryEngine();
    private PartitionStore store = open(disk);
    private PartitionState state = new PartitionState(store);

    PartitionMetadata metadata() {
      return state.metadata();
    }

    List<PartitionModel.Result> apply(List<LogEntry> log, int i) {
      return state.apply(position(i), log.get(i)).stream().map(PartitionModel.Result::of).toList();
    }

    void crash(List<LogEntry> log) {
      store.abandon();
      reopen(log);
    }

    void restart(List<LogEntry> log) {
      store.close();
      reopen(log);
      // A clean close flushes everything.
      assertThat(store.durable()).isEqualTo(metadata().applied());
    }

    private void reopen(List<LogEntry> log) {
      disk = disk.reopened();
      store = open(disk);
      state = new PartitionState(store);
      assertThat(metadata()).isEqualTo(store.openedMetadata());
      replay(log);
    }

    /** Installs the flushed state on a new disk and replays the rest of the log. */
    void reinstall(List<LogEntry> log) throws IOException {
      MemoryEngine fresh = new MemoryEngine();
      PartitionStore next = open(fresh);
      PartitionState nextState = new PartitionState(next);
      try (StateSource source = store.exports().open();
          InputStream in = source.open()) {
        nextState.restart(next.install(in));
      }
      assertThat(nextState.metadata().applied()).isEqualTo(store.durable());
      store.abandon();
      disk = fresh;
      store = next;
      state = nextState;
      replay(log);
    }

    private void replay(List<LogEntry> log) {
      for (int i = (int) metadata().applied().index() + 1; i < log.size(); i++) {
        apply(log, i);
      }
    }

    void requireEqual(PartitionModel model) {
      assertThat(metadata()).isEqualTo(model.metadata());
      IntStream.range(0, AnyHistory.ROWS)
          .mapToObj(Entries::key)
          .forEach(key -> assertThat(store.newest(key)).isEqualTo(model.newest(key)));
      StoredKey inOtherTable = AnyHistory.inOtherTable();
      assertThat(store.newest(inOtherTable)).isEqualTo(model.newest(inOtherTable));
      for (int table : new int[] {AnyHistory.LWW_TABLE, AnyHistory.VECTOR_TABLE}) {
        IntStream.range(0, AnyHistory.SHARED_ROWS)
            .mapToObj(id -> Entries.key(table, id))
            .forEach(key -> assertThat(store.newest(key)).isEqualTo(model.newest(key)));
        requireConflicts(model, table);
      }
      requireOutbox(model.pendingChanges());
    }

    /** Reads conflict records in small pages and one by one. */
    private void requireConflicts(PartitionModel model, int table) {
      List<StoredConflict> expected =
          model.multiMaster().conflicts().values().stream()
              .filter(conflict -> conflict.key().tableId() == table)
              .map(conflictRecord ->
                  new StoredConflict(conflictRecord.id(), ConflictCodec.encode(conflictRecord)))
              .toList();
      List<StoredConflict> read = new ArrayList<>();
      List<StoredConflict> page = store.conflicts().list(table, Optional.empty(), 3);
      while (!page.isEmpty()) {
        read.addAll(page);
        page = store.conflicts().list(table, Optional.of(read.get(read.size() - 1).id()), 3);
      }
      assertThat(read).isEqualTo(expected);
      expected.forEach(storedConflict ->
          assertThat(store.conflicts().find(storedConflict.id())).contains(storedConflict));
    }

    /**
     * Reads the outbox in small slices, like a replication link. A slice never claims a later
     * closed timestamp than its last complete entry.
     */
    private void requireOutbox(List<OutboxRecord> expected) {
      List<Change> read = new ArrayList<>();
      PartitionMetadata.OutboxMarks marks = metadata().outbox();
      for (long at = marks.trimmed(); at < marks.last(); ) {
        OutboxSlice slice = store.outbox().slice(at, 300, /* withCopies= */ false);
        assertThat(slice.from()).isEqualTo(at);
        read.addAll(slice.changes());
        at = slice.to();
        OutboxRecord last = expected.get(read.size() - 1);
        assertThat(slice.endsInsideEntry()).isEqualTo(!last.lastOfEntry());
        assertThat(slice.closed()).isEqualTo(last.lastOfEntry() ? last.closed() : HlcTimestamp.MIN);
      }
      assertThat(read).isEqualTo(expected.stream().map(OutboxRecord::change).toList());
    }

    /** Verifies the disk like a checkpoint. */
    void requireValidContent() {
      try (KvSnapshot snapshot = disk.reopened().snapshot()) {
        assertThat(StoreVerifier.verify(snapshot, () -> true)).isEqualTo(metadata());
      }
    }

    private static PartitionStore open(MemoryEngine disk) {
      return PartitionStore.open(
          disk,
          new StoreConfig(1L << 20, 2L << 20, Duration.ofSeconds(5), 64L << 20, 256L << 20),
          () -> 0,
          RecoveryPoints
              .NONE, // A fixed clock: flushes happen only on request, so a seed is reproducible.
          "replica",
          failure -> {
            throw new AssertionError(failure);
          });
    }
  }
}
