package dev.isochrone.zone.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.Change;
import dev.isochrone.replication.OutboxSlice;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.OutboxRecord;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.StoredRow;
import dev.isochrone.zone.store.session.SessionChanges;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PartitionStoreTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** Without a cache, so that reads reach the engine. */
  private static final StoreConfig CONFIG =
      new StoreConfig(10_000, 40_000, Duration.ofSeconds(5), 0, 1L << 30);

  private final AtomicLong nanos = new AtomicLong();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final MemoryEngine disk = new MemoryEngine();
  private final GatedEngine engine = new GatedEngine(disk);
  private final PartitionStore store =
      PartitionStore.open(
          engine, CONFIG, nanos::get, RecoveryPoints.NONE, "under-test", failures::add);
  private long index;
  private long sequence;
  private long trimmed;

  @AfterEach
  void close() {
    engine.unblock();
    store.close();
  }

  @Test
  void entry_smallMemtable_isFlushedAfterInterval() {
    long half = CONFIG.flushInterval().toNanos() / 2;
    entry(1, 100);
    nanos.addAndGet(half - 1);
    entry(2, 100);

    assertThat(engine.written()).isEmpty();
    assertThat(store.durable()).isEqualTo(LogPosition.START);

    nanos.addAndGet(half + 1);
    entry(3, 100);
    awaitDurable(index);
    assertThat(engine.written()).hasSize(1);
  }

  @Test
  void flushInterval_startsWithFirstUnflushedEntry() {
    nanos.addAndGet(CONFIG.flushInterval().toNanos() * 3);
    entry(1, 100);
    entry(2, 100);

    flush();

    assertThat(engine.written()).hasSize(1);
  }

  @Test
  void entry_withoutChangesInNewTerm_isFlushed() {
    idle(2);
    awaitDurable(index);
  }

  @Test
  void entry_withoutChanges_isFlushedOnlyOnceTheLogHasGrown() {
    entry(1, 100);
    flush();
    idle(4_097);
    awaitDurable(index);
    assertThat(engine.written()).hasSize(2);

    store.addLoggedBytes(CONFIG.checkpointEveryBytes() / 8);
    idle(2);
    awaitDurable(index);
    assertThat(engine.written()).hasSize(3);
  }

  private void idle(int entries) {
    for (int i = 0; i < entries; i++) {
      nanos.addAndGet(CONFIG.flushInterval().toNanos());
      endEntry();
    }
  }

  @Test
  void entry_memtableFull_isFlushedAtItsEnd() {
    put(1, 6_000);
    put(2, 6_000);
    assertThat(engine.written()).isEmpty();

    endEntry();

    awaitDurable(index);
    assertThat(engine.written()).hasSize(1);
  }

  @Test
  void putRow_sameRowRepeatedly_usesConstantMemory() {
    for (int i = 0; i < 50; i++) {
      put(1, 1_000);
      trim(sequence);
      endEntry();
    }

    assertThat(engine.written()).isEmpty();
  }

  @Test
  void flush_replacedVersionsAndTrimmedChanges_areNotWritten() {
    put(1, 100);
    put(1, 200);
    put(2, 100);
    trim(2);
    endEntry();

    flush();

    List<KvChange> written = new ArrayList<>(engine.written().get(0).changes());
    assertThat(written).filteredOn(change -> change.family() == ColumnFamily.ROWS).hasSize(2);
    assertThat(written).filteredOn(change -> change.family() == ColumnFamily.OUTBOX).hasSize(1);
    assertThat(written).noneMatch(KvChange.Delete.class::isInstance);
  }

  @Test
  void isFull_memoryLimitReached_untilFlushed() {
    engine.block();
    while (!store.isFull()) {
      assertThat(index * 3_000).isLessThan(CONFIG.memoryBytesMax());
      entry(index, 3_000);
    }
    assertThat(index * 3_700).isGreaterThan(CONFIG.memoryBytesMax());

    engine.unblock();

    // No further write is needed: the flusher writes queued memtables by itself.
    Awaitility.await().atMost(TIMEOUT).until(() -> !store.isFull());
  }

  @Test
  void endEntry_farAboveMemoryLimit_waitsForFlusher() throws Exception {
    engine.block();
    CompletableFuture<Void> done = new CompletableFuture<>();
    Thread apply =
        new Thread(() -> {
          for (int i = 0; i < 60; i++) {
            entry(i, 3_000);
          }
          done.complete(null);
        });
    apply.start();
    Awaitility.await().atMost(TIMEOUT).until(() -> apply.getState() == Thread.State.WAITING);
    assertThat(done).isNotDone();

    engine.unblock();

    assertThat(done).succeedsWithin(TIMEOUT);
    apply.join();
    flush();
  }

  @Test
  void flush_fails_isReportedOnceAndStopsStore() {
    entry(1, 100);
    flush();
    engine.fail();
    entry(2, 100);

    CompletableFuture<LogPosition> flushed = store.flush();

    assertThat(flushed).failsWithin(TIMEOUT);
    Awaitility.await().atMost(TIMEOUT).until(() -> failures.size() == 1);
    assertThat(store.isFull()).isTrue();
    assertThat(store.durable().index()).isEqualTo(1);
    assertThat(store.newest(Samples.key(2))).isPresent();
    put(3, 100);
    assertThatThrownBy(this::endEntry).isInstanceOf(StoreException.class);
    store.close();
    assertThat(failures).hasSize(1);
    assertThat(engine.written()).hasSize(1);
  }

  @Test
  void onFailure_closesStore_succeeds() {
    MemoryEngine memory = new MemoryEngine();
    GatedEngine failing = new GatedEngine(memory);
    failing.fail();
    CompletableFuture<PartitionStore> opened = new CompletableFuture<>();
    CompletableFuture<Boolean> closed = new CompletableFuture<>();
    PartitionStore failedStore =
        PartitionStore.open(
            failing,
            CONFIG,
            nanos::get,
            RecoveryPoints.NONE,
            "faulty",
            failure -> {
              opened.join().close();
              closed.complete(true);
            });
    opened.complete(failedStore);
    failedStore.endEntry(() -> Samples.metadata(1, 0, 0), () -> SessionChanges.NONE);

    assertThat(failedStore.flush()).failsWithin(TIMEOUT);

    assertThat(closed).succeedsWithin(TIMEOUT);
  }

  @Test
  void close_insideEntry_flushesNothing() {
    entry(1, 100);
    StoredKey key = Samples.key(2);
    store.putRow(key, Samples.row(key, Samples.version(9), 10), Optional.empty());

    assertThatThrownBy(store::flush).isInstanceOf(IllegalStateException.class);
    store.close();

    assertThat(engine.written()).isEmpty();
  }

  @Test
  void close_flushesCompletedEntries() {
    entry(1, 100);

    store.close();

    try (PartitionStore partitionStore =
        PartitionStore.open(
            disk.reopened(), CONFIG, nanos::get, RecoveryPoints.NONE, "again", failures::add)) {
      assertThat(partitionStore.openedMetadata().applied().index()).isEqualTo(1);
      assertThat(partitionStore.newest(Samples.key(1))).isPresent();
    }
  }

  @Test
  void abandon_duringFlush_finishesOnlyThatFlush() throws Exception {
    engine.block();
    entry(1, 100);
    CompletableFuture<LogPosition> running = store.flush();
    Awaitility.await().atMost(TIMEOUT).until(engine::hasWaitingWrite);
    entry(2, 100);
    CompletableFuture<LogPosition> queued = store.flush();
    entry(3, 100);
    Thread abandoning = new Thread(store::abandon);
    abandoning.start();
    Awaitility.await().atMost(TIMEOUT).until(() -> abandoning.getState() == Thread.State.WAITING);

    engine.releaseOne();
    abandoning.join(TIMEOUT.toMillis());

    assertThat(engine.written()).hasSize(1);
    assertThat(running).isCompletedWithValue(new LogPosition(1, 1));
    assertThat(queued).isCompletedExceptionally();
  }

  @Test
  void outbox_incompleteEntry_isInvisible() {
    entry(1, 100);
    put(2, 100);

    assertThat(store.outbox().slice(0, 100_000, /* withCopies= */ false).to()).isEqualTo(1);
    assertThat(store.outbox().slice(1, 100_000, /* withCopies= */ false).changes()).isEmpty();

    endEntry();
    assertThat(store.outbox().slice(1, 100_000, /* withCopies= */ false).to()).isEqualTo(2);
  }

  @Test
  void outbox_packedEntryTrimmedInItsMiddle_returnsTheRestBeforeAndAfterAFlush() {
    List<Change> changes = new ArrayList<>();
    for (int i = 1; i <= 70; i++) {
      StoredKey key = Samples.key(i);
      changes.add(new Change(++sequence, key, Samples.row(key, Samples.version(i), 1).record()));
      store.appendOutbox(
          new OutboxRecord(
              changes.get(i - 1), new HlcTimestamp(9), new HlcTimestamp(8), i == 70, i == 50));
    }
    endEntry();
    trim(30);
    endEntry();

    OutboxSlice inMemory = store.outbox().slice(30, 100_000, /* withCopies= */ false);
    flush();

    changes.remove(49);
    assertThat(inMemory.changes()).isEqualTo(changes.subList(30, 69));
    assertThat(inMemory.closed()).isEqualTo(new HlcTimestamp(9));
    assertThat(store.outbox().slice(30, 100_000, /* withCopies= */ false)).isEqualTo(inMemory);
    try (KvSnapshot stored = disk.snapshot()) {
      assertThat(stored.from(ColumnFamily.OUTBOX, Bytes.EMPTY)).toIterable().hasSize(40);
    }
  }

  @Test
  void outbox_entryTooLarge_isSplit() {
    StoredKey key = Samples.key(1);
    for (int i = 1; i <= 3; i++) {
      StoredRow row = Samples.row(key, Samples.version(i), 1_000);
      store.putRow(key, row, store.newest(key));
      store.appendOutbox(Samples.change(++sequence, key, row, i == 3));
    }
    endEntry();

    OutboxSlice first = store.outbox().slice(0, 2_500, /* withCopies= */ false);
    OutboxSlice tiny = store.outbox().slice(0, 1, /* withCopies= */ false);
    OutboxSlice rest = store.outbox().slice(first.to(), 2_500, /* withCopies= */ false);

    assertThat(first.to()).isEqualTo(2);
    assertThat(first.endsInsideEntry()).isTrue();
    assertThat(first.closed()).isEqualTo(HlcTimestamp.MIN);
    assertThat(tiny.to()).isEqualTo(1);
    assertThat(rest.to()).isEqualTo(3);
    assertThat(rest.endsInsideEntry()).isFalse();
    assertThat(rest.closed()).isEqualTo(new HlcTimestamp(3));
  }

  @Test
  void outbox_trimmedChanges_returnsEmptySliceAtTrimmedPosition() {
    entry(1, 100);
    entry(2, 100);
    entry(3, 100);
    trim(2);

    assertThat(store.outbox().slice(1, 100, /* withCopies= */ false))
        .isEqualTo(new OutboxSlice(2, 2, false, HlcTimestamp.MIN, List.of()));
    assertThat(store.outbox().slice(2, 100, /* withCopies= */ false).to()).isEqualTo(3);
    endEntry();
  }

  @Test
  void outbox_aboveLastChange_throws() {
    entry(1, 100);

    assertThatThrownBy(() -> store.outbox().slice(2, 100, /* withCopies= */ false))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void trimOutbox_aboveLastChange_skipsThoseSequences() {
    entry(1, 100);
    trim(5);
    StoredKey key = Samples.key(1);
    StoredRow row = Samples.row(key, Samples.version(9), 10);
    store.appendOutbox(Samples.change(4, key, row, false));
    store.appendOutbox(Samples.change(6, key, row, true));
    sequence = 6;
    endEntry();

    assertThat(store.outbox().slice(5, 100, /* withCopies= */ false).changes()).hasSize(1);
    flush();
    assertThat(store.outbox().slice(5, 100, /* withCopies= */ false).changes()).hasSize(1);
  }

  @Test
  void appendOutbox_gapInSequences_throws() {
    StoredKey key = Samples.key(1);
    StoredRow row = Samples.row(key, Samples.version(1), 10);

    assertThatThrownBy(() -> store.appendOutbox(Samples.change(2, key, row, true)))
        .isInstanceOf(IllegalStateException.class);
    assertThat(store.outbox().slice(0, 100, /* withCopies= */ false).changes()).isEmpty();
  }

  @Test
  void flush_metadataContradictsStore_throws() {
    put(1, 100);
    store.endEntry(() -> Samples.metadata(++index, 7, 0), () -> SessionChanges.NONE);

    assertThatThrownBy(store::flush).isInstanceOf(IllegalStateException.class);
    store.abandon();
  }

  @Test
  void close_stopsFlusherThread() {
    assertThat(flusherThreads()).hasSize(1);

    store.close();

    Awaitility.await().atMost(TIMEOUT).until(() -> flusherThreads().isEmpty());
  }

  @Test
  void newest_flushWhileReading_findsRow() {
    entry(1, 100);
    flush();
    engine.beforeNextSnapshot(() -> {
      entry(1, 100);
      flush();
      entry(2, 100);
      flush();
    });

    // The reader captured its view when neither row was in memory.
    Optional<StoredRow> second = store.newest(Samples.key(2));
    Optional<StoredRow> first = store.newest(Samples.key(1));

    assertThat(second.map(StoredRow::version)).contains(Samples.version(3));
    assertThat(first.map(StoredRow::version)).contains(Samples.version(2));
  }

  @Test
  void outbox_trimAndFlushWhileReading_returnsEmptySlice() {
    entry(1, 100);
    entry(2, 100);
    entry(3, 100);
    flush();
    engine.beforeNextSnapshot(() -> {
      trim(2);
      endEntry();
      flush();
    });

    assertThat(store.outbox().slice(0, 10_000, /* withCopies= */ false).from()).isEqualTo(2);
  }

  @Test
  void outbox_flushAndAppendWhileReading_isContiguous() {
    entry(1, 100);
    flush();
    entry(2, 100);
    engine.beforeNextSnapshot(() -> {
      entry(3, 100);
      flush();
      entry(4, 100);
    });

    OutboxSlice slice = store.outbox().slice(0, 10_000, /* withCopies= */ false);

    assertThat(slice.from()).isZero();
    assertThat(slice.to()).isEqualTo(2);
    assertThat(slice.changes()).extracting(Change::sequence).containsExactly(1L, 2L);
  }

  @Test
  void newest_installWhileReading_usesNewContent() throws Exception {
    entry(1, 100);
    flush();
    byte[] empty;
    try (PartitionStore other =
            PartitionStore.open(
                new MemoryEngine(),
                CONFIG,
                nanos::get,
                RecoveryPoints.NONE,
                "other",
                failures::add);
        InputStream in = other.exports().open().open()) {
      empty = in.readAllBytes();
    }
    engine.beforeNextSnapshot(() -> install(empty));

    assertThat(store.newest(Samples.key(1))).isEmpty();

    sequence = 0;
    index = 0;
    entry(1, 100);
    flush();
    engine.beforeNextSnapshot(() -> {
      install(empty);
      sequence = 0;
      index = 0;
      entry(2, 100);
    });
    assertThat(store.newest(Samples.key(2))).isPresent();
  }

  private void install(byte[] state) {
    try {
      assertThat(store.install(new ByteArrayInputStream(state))).isEqualTo(PartitionMetadata.EMPTY);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static List<Thread> flusherThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().equals("flusher-under-test"))
        .toList();
  }

  private void entry(long key, int bytes) {
    put((int) key, bytes);
    endEntry();
  }

  private void put(int n, int bytes) {
    StoredKey key = Samples.key(n % 100);
    Optional<StoredRow> replaced = store.newest(key);
    StoredRow row = Samples.row(key, Samples.version(++sequence), bytes / 2);
    store.putRow(key, row, replaced);
    store.appendOutbox(Samples.change(sequence, key, row, true));
  }

  private void trim(long upTo) {
    trimmed = upTo;
    store.trimOutbox(upTo);
  }

  private void endEntry() {
    PartitionMetadata metadata = Samples.metadata(++index, sequence, trimmed);
    store.endEntry(() -> metadata, () -> SessionChanges.NONE);
  }

  private void flush() {
    try {
      store.flush().get(1, TimeUnit.MINUTES);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  private void awaitDurable(long expected) {
    Awaitility.await().atMost(TIMEOUT).until(() -> store.durable().index() == expected);
  }
}
