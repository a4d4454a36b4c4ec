package dev.isochrone.zone.partition;

import static dev.isochrone.zone.partition.Entries.TABLE;
import static dev.isochrone.zone.partition.Entries.at;
import static dev.isochrone.zone.partition.Entries.key;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Comparators;
import com.google.common.collect.Streams;
import com.google.common.reflect.Reflection;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.feed.FeedOrder;
import dev.isochrone.model.feed.FeedPosition;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.Cause;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.zone.partition.retention.RetentionCommand;
import dev.isochrone.zone.partition.state.LogEntry;
import dev.isochrone.zone.partition.state.PartitionState;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.RecoveryPoints;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.StoreConfig;
import dev.isochrone.zone.store.history.ChangePage;
import dev.isochrone.zone.store.history.ChangeSearch;
import dev.isochrone.zone.store.history.HistoryConfig;
import dev.isochrone.zone.store.history.HistoryCopy;
import dev.isochrone.zone.store.history.HistoryFiles;
import dev.isochrone.zone.store.history.HistoryLog;
import dev.isochrone.zone.store.history.HistoryPage;
import dev.isochrone.zone.store.history.IndexCache;
import dev.isochrone.zone.store.history.MemoryHistoryFiles;
import dev.isochrone.zone.store.history.RowHistory;
import dev.isochrone.zone.store.history.StoredChange;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.store.record.StoredRow;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;

/**
 * Compares the history of a replica under faults with a list of all versions. An answer must be
 * right, a refusal must be below the floor, and the floor must have a reason.
 */
@Tag("ci")
class HistoryModelTest {
  private static final Duration WINDOW = Duration.ofSeconds(1);
  private static final int ROWS = 8;

  /** Rows below this are written here, the others in another region. */
  private static final int FIRST_REMOTE_ROW = 3;

  private final Map<StoredKey, NavigableMap<Version, StoredRow>> model = new HashMap<>();
  private final Set<StoredRow> removedTombstones = new HashSet<>();
  private final List<LogEntry> log = new ArrayList<>();
  private final Member steady = new Member();
  private final Member faulty = new Member();
  private RandomGenerator random = Samples.random(0);
  private long now = 1_000;
  private long remoteSequence;

  /** History may have lost changes up to here. */
  private HlcTimestamp floorMax = HlcTimestamp.MIN;

  @ForSeeds(20)
  void reads_crashesReplaysInstallsAndDisorder_reachBackToTheStart(long seed) throws Exception {
    run(seed, /* mayLose= */ false);

    assertThat(faulty.store.history().floor(TABLE)).isEqualTo(HlcTimestamp.MIN);
    checkChanges(seed % 4 < 2 ? FeedOrder.REGION : FeedOrder.TRANSACTION);
  }

  @ForSeeds(40)
  void reads_alsoExpiryDamageAndFailingDisks_areRightOrRefused(long seed) throws Exception {
    run(seed, /* mayLose= */ true);
  }

  private void run(long seed, boolean mayLose) throws Exception {
    random = Samples.random(seed);
    commit(Entries.INIT, Entries.RULE);
    for (int step = 0; step < 300; step++) {
      switch (random.nextInt(mayLose ? 22 : 20)) {
        case 0, 1 -> faulty.flush();
        case 2 -> faulty.checkpoint = copy(faulty.engine);
        case 3 -> faulty.crash();
        case 4 -> install(/* isCopied= */ !mayLose || random.nextBoolean());
        case 20, 21 -> lose();
        default -> change(/* isOrdered= */ seed % 2 == 0);
      }
      check();
    }
  }

  private void change(boolean isOrdered) {
    if (random.nextBoolean()) {
      long id = random.nextInt(FIRST_REMOTE_ROW);
      commit(Entries.write(random.nextInt(4) == 0 ? Entries.delete(id) : Entries.put(id, now)));
      note(key(id), steady.store.newest(key(id)).orElseThrow());
      return;
    }
    Change[] changes = new Change[1 + random.nextInt(4)];
    for (int i = 0; i < changes.length; i++) {
      StoredKey key = key(random.nextInt(FIRST_REMOTE_ROW, ROWS));
      RowVersion version = remoteVersion(isOrdered);
      changes[i] = new Change(++remoteSequence, key, RecordCodec.encode(key, version));
      note(key, new StoredRow(version.version(), changes[i].record()));
    }
    commit(Entries.from(Entries.REMOTE, remoteSequence - changes.length, 1, changes));
  }

  /** Out of order, it may be overtaken, or be the first one of a new home with a slow clock. */
  private RowVersion remoteVersion(boolean isOrdered) {
    boolean isLate = !isOrdered && random.nextInt(10) == 0;
    int epoch = 2 + (int) (now / 500) + (isLate ? random.nextInt(-1, 2) : 0);
    HlcTimestamp stamp =
        HlcTimestamp.of(now - (isLate ? random.nextInt(200) : 0), 2 * remoteSequence + 2);
    Bytes commitTime = new ByteWriter().u64(stamp.packed() - 1).toBytes();
    return new RowVersion(
        new Version(epoch, new Stamp(stamp, Entries.REMOTE)),
        /* tombstone= */ false,
        new RowVersion.WrittenBy(1, 1),
        random.nextBoolean()
            ? RowVersion.CauseOf.WRITE
            : new RowVersion.CauseOf(Cause.TRANSACTION, commitTime),
        CausalContext.EMPTY,
        Entries.document(remoteSequence));
  }

  private void note(StoredKey key, StoredRow row) {
    versions(key).put(row.version(), row);
  }

  private NavigableMap<Version, StoredRow> versions(StoredKey key) {
    return model.computeIfAbsent(key, any -> new TreeMap<>(Comparator.reverseOrder()));
  }

  private void commit(Command... commands) {
    now += 10;
    log.add(Entries.entry(now, commands));
    steady.catchUp();
    if (!faulty.isAway) {
      faulty.catchUp();
    }
  }

  private void install(boolean isCopied) throws Exception {
    faulty.isAway = true;
    change(/* isOrdered= */ true);
    steady.flush();
    try (StateSource state = steady.store.exports().open();
        InputStream content = state.open()) {
      faulty.state.restart(faulty.store.install(content));
    }
    faulty.checkpoint = copy(faulty.engine);
    faulty.isAway = false;
    HistoryLog history = faulty.store.historyLog();
    if (isCopied) {
      HistoryCopy copy =
          new HistoryCopy(
              history,
              history.gap().orElseThrow(),
              start -> HistoryPage.read(steady.store.historyLog(), start));
      while (copy.step()) {
        change(/* isOrdered= */ true);
      }
    } else {
      history.abandonGap(history.gap().orElseThrow());
      floorMax = at(now);
    }
  }

  private void lose() throws IOException {
    int fault = random.nextInt(7);
    switch (fault) {
      case 0 -> faulty.store.historyLog().expire(table -> at(now));
      case 1 -> faulty.store.historyLog().evict(TABLE);
      case 2 -> faulty.store.history().purge(TABLE);
      case 3 -> damage();
      case 4 -> removeTombstone(key(random.nextInt(FIRST_REMOTE_ROW)));
      case 5 -> whileChanging(() -> faulty.window = Duration.ZERO);
      default -> whileChanging(() -> faulty.isDiskFailing = true);
    }
    floorMax = floorMax.max(at(fault == 0 ? now - WINDOW.toMillis() : now));
  }

  private void whileChanging(Runnable fault) {
    fault.run();
    for (int i = random.nextInt(8); i > 0; i--) {
      change(/* isOrdered= */ true);
    }
    if (random.nextBoolean()) {
      faulty.flush();
      faulty.isManifestInDoubt = true;
    }
    faulty.window = WINDOW;
    faulty.isDiskFailing = false;
  }

  private void damage() throws IOException {
    List<Map.Entry<String, Integer>> all = List.copyOf(faulty.files.list().entrySet());
    if (!all.isEmpty()) {
      Map.Entry<String, Integer> file = all.get(random.nextInt(all.size()));
      byte[] content = faulty.files.read(file.getKey(), 0, file.getValue()).toArray();
      if (content.length == 0 || random.nextInt(3) == 0) {
        faulty.files.delete(file.getKey());
      } else {
        int place = random.nextInt(content.length);
        content[place] ^= 1;
        int length = random.nextBoolean() ? place : content.length;
        faulty.files.replace(file.getKey(), Bytes.wrap(Arrays.copyOf(content, length)));
      }
      faulty.isManifestInDoubt = true;
    }
  }

  private void removeTombstone(StoredKey key) {
    Optional<StoredRow> row = steady.store.newest(key);
    if (row.isPresent() && RecordCodec.isTombstone(row.get().record())) {
      commit(new RetentionCommand.Remove(List.of(new RowKey(key, row.get().version())), List.of()));
      removedTombstones.add(row.get());
    }
  }

  private void check() {
    RowHistory history = faulty.store.history();
    for (int i = 0; i < 4; i++) {
      StoredKey key = key(random.nextInt(ROWS));
      HlcTimestamp time = randomTime(key);
      Optional<StoredRow> expected =
          versions(key).values().stream()
              .filter(row -> !timeOf(key, row).isAfter(time))
              .findFirst();
      Outcome<Optional<StoredRow>> answer = history.asOf(key, faulty.store.newest(key), time);
      if (answer instanceof Outcome.Refused<?> refused) {
        assertThat(refused.refusal().code()).isEqualTo(RefusalCode.HISTORY_GONE);
        assertThat(history.floor(TABLE)).isGreaterThan(time);
      } else if (expected.filter(removedTombstones::contains).isEmpty()) {
        assertThat(answer).isEqualTo(Outcome.done(expected));
      }
    }
    if (random.nextInt(8) == 0) {
      checkReader(randomTime(key(0)));
    }
    if (random.nextInt(8) == 0) {
      checkVersions(key(random.nextInt(FIRST_REMOTE_ROW, ROWS)));
      checkChangedKeys(randomTime(key(0)));
    }
    assertThat(history.floor(TABLE)).isLessThanOrEqualTo(floorMax);
  }

  /** Reads the other region's changes in small pages. */
  private void checkChanges(FeedOrder order) throws RefusedException {
    List<StoredChange> found = new ArrayList<>();
    FeedPosition position = FeedPosition.endOf(HlcTimestamp.MIN);
    while (!position.equals(FeedPosition.END)) {
      var limit = new ChangePage.Limit(1 + random.nextInt(40), 1 + random.nextInt(500_000));
      var query =
          new ChangeSearch.Query(
              TABLE,
              Entries.REMOTE,
              order,
              position,
              HlcTimestamp.MAX,
              HlcTimestamp.MIN,
              HlcTimestamp.MAX,
              key -> true,
              limit);
      ChangePage run = faulty.store.history().findChanges(query).orThrow().run();
      assertThat(run.upTo()).isGreaterThan(position);
      found.addAll(run.changes());
      position = run.upTo();
    }
    assertThat(found).isSortedAccordingTo(StoredChange.IN_ORDER);
    for (int id = FIRST_REMOTE_ROW; id < ROWS; id++) {
      StoredKey key = key(id);
      List<StoredChange> ofRow = found.stream().filter(change -> change.key().equals(key)).toList();
      assertThat(ofRow)
          .extracting(StoredChange::after)
          .containsExactlyInAnyOrderElementsOf(versions(key).values());
      // A lesser version with a later time was lost in a failover, which raises the floor.
      boolean hasLostVersions =
          !Comparators.isInOrder(
              versions(key).descendingMap().values(), Comparator.comparing(StoredRow::time));
      for (StoredChange change : hasLostVersions ? List.<StoredChange>of() : ofRow) {
        assertThat(change.before())
            .isEqualTo(
                Optional.ofNullable(versions(key).higherEntry(change.after().version()))
                    .map(Map.Entry::getValue));
      }
    }
  }

  private void checkVersions(StoredKey key) {
    List<StoredRow> listed = new ArrayList<>();
    List<StoredRow> page;
    do {
      Optional<Version> before = Streams.findLast(listed.stream()).map(StoredRow::version);
      page = faulty.store.history().versions(key, before, 5).toOptional().orElseThrow();
      listed.addAll(page);
    } while (page.size() == 5);
    HlcTimestamp floor = faulty.store.history().floor(TABLE);
    assertThat(List.copyOf(versions(key).values()).stream().filter(listed::contains).toList())
        .isEqualTo(listed);
    assertThat(listed)
        .containsAll(
            versions(key).values().stream().filter(row -> row.stampedAt().isAfter(floor)).toList());
  }

  private void checkChangedKeys(HlcTimestamp time) {
    RowHistory history = faulty.store.history();
    Optional<List<StoredKey>> keys =
        history.keysChangedAfter(TABLE, time, Optional.of(key(0)), 5).toOptional();
    assertThat(keys.isEmpty()).isEqualTo(history.floor(TABLE).isAfter(time));
    List<StoredKey> expected =
        LongStream.range(1, ROWS)
            .mapToObj(Entries::key)
            .filter(
                key -> versions(key).values().stream().anyMatch(it -> it.stampedAt().isAfter(time)))
            .limit(5)
            .toList();
    keys.ifPresent(found -> assertThat(found).isEqualTo(expected));
  }

  /** Often the time of a version, or a tick beside it. */
  private void checkReader(HlcTimestamp time) {
    RowHistory history = faulty.store.history();
    RowHistory.Reader reader = history.reader(time);
    for (int row = 0; row < ROWS; row++) {
      Optional<StoredRow> newest = faulty.store.newest(key(row));
      if (newest.isPresent()
          && newest.get().time().isAfter(time)
          && history.asOf(key(row), newest, time)
              instanceof Outcome.Done<Optional<StoredRow>> single) {
        assertThat(reader.findOld(key(row), newest.get())).isEqualTo(single);
      }
    }
  }

  private HlcTimestamp randomTime(StoredKey key) {
    List<StoredRow> rows = List.copyOf(versions(key).values());
    int recent = random.nextInt(1 + random.nextInt(1 + rows.size()));
    return recent == rows.size() || random.nextInt(4) == 0
        ? at(random.nextLong(900, now + 1))
        : new HlcTimestamp(timeOf(key, rows.get(recent)).packed() + random.nextInt(-1, 2));
  }

  private static HlcTimestamp timeOf(StoredKey key, StoredRow row) {
    try {
      return RecordCodec.decode(key, row.record()).time();
    } catch (FormatException e) {
      throw new AssertionError(e);
    }
  }

  private static MemoryEngine copy(MemoryEngine engine) {
    List<KvChange> all = new ArrayList<>();
    try (KvSnapshot content = engine.snapshot()) {
      for (ColumnFamily family : ColumnFamily.values()) {
        content
            .from(family, Bytes.EMPTY)
            .forEachRemaining(it -> all.add(new KvChange.Put(family, it.key(), it.value())));
      }
    }
    MemoryEngine copy = new MemoryEngine();
    copy.write(KvBatch.of(all));
    return copy;
  }

  /** A replica of the log. */
  private final class Member {
    MemoryEngine engine = new MemoryEngine();
    MemoryEngine checkpoint = new MemoryEngine();
    MemoryHistoryFiles files = new MemoryHistoryFiles();
    Duration window = WINDOW;
    boolean isDiskFailing;
    boolean isManifestInDoubt;
    boolean isAway;
    PartitionStore store = open();
    PartitionState state = new PartitionState(store);

    PartitionStore open() {
      HistoryFiles disk =
          Reflection.newProxy(
              HistoryFiles.class,
              (proxy, method, arguments) -> {
                if (isDiskFailing && random.nextBoolean()) {
                  throw new IOException("the disk is failing");
                }
                try {
                  return method.invoke(files, arguments);
                } catch (InvocationTargetException e) {
                  throw e.getCause();
                }
              });
      return PartitionStore.openWithoutThread(
          engine,
          new HistoryConfig(
              disk,
              Keyring.of(),
              table -> window,
              new IndexCache(2_000),
              new SecureRandom()::nextLong,
              () -> floorMax = at(now),
              200),
          StoreConfig.DEFAULT,
          () -> 0,
          RecoveryPoints.NONE,
          "history",
          failure -> {
            throw new AssertionError(failure);
          });
    }

    void catchUp() {
      for (int i = (int) state.metadata().applied().index() + 1; i < log.size(); i++) {
        assertThat(state.apply(new LogPosition(1, i), log.get(i)))
            .noneMatch(ApplyResult.Refused.class::isInstance);
      }
    }

    void flush() {
      var _ = store.flush();
      while (store.flushStep()) {}
    }

    /** The process ends, and the power may fail too. */
    void crash() {
      store.abandon();
      boolean isPowerLoss = random.nextBoolean();
      engine = isPowerLoss ? copy(checkpoint) : engine.reopened();
      files = isPowerLoss ? files.reopened() : files;
      floorMax = isManifestInDoubt ? at(now) : floorMax;
      store = open();
      state = new PartitionState(store);
      catchUp();
    }
  }
}
