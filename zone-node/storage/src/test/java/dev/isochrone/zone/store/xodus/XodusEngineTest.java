package dev.isochrone.zone.store.xodus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.KvEngineContract;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import jetbrains.exodus.env.Environment;
import jetbrains.exodus.env.EnvironmentImpl;
import jetbrains.exodus.env.Environments;
import jetbrains.exodus.log.Log;
import jetbrains.exodus.log.LogUtil;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class XodusEngineTest extends KvEngineContract {
  private static final int OVERWRITTEN_ROWS = 250;
  private static final int FILE_BYTES = 8 << 20;

  /** With it, the overwritten rows fill nearly three files. */
  private static final int LARGE_VALUE_BYTES = 100_000;

  @TempDir Path directory;
  private final Map<KvEngine, Path> opened = new HashMap<>();

  @Override
  protected KvEngine open() {
    return openAt(directory.resolve("store-" + opened.size()));
  }

  @Override
  protected KvEngine reopen(KvEngine closed) {
    return openAt(at(closed));
  }

  private Path at(KvEngine engine) {
    return Objects.requireNonNull(opened.get(engine));
  }

  private KvEngine openAt(Path at) {
    KvEngine engine = XodusEngine.open(new XodusConfig(at, XodusConfig.CACHE_BYTES_MIN, true));
    opened.put(engine, at);
    return engine;
  }

  @Test
  void open_directoryInUse_fails() {
    KvEngine first = open();

    assertThatThrownBy(() -> openAt(at(first)))
        .isInstanceOfSatisfying(
            StoreException.class,
            e -> assertThat(e.problem()).isEqualTo(StoreException.Problem.IO));
    first.close();
  }

  /** Xodus can't close while a transaction is open, and would leave its lock file behind. */
  @Test
  void close_openSnapshot_waits() throws Exception {
    KvEngine engine = open();
    engine.write(Samples.put(ColumnFamily.ROWS, key(1), key(10)));
    KvSnapshot snapshot = engine.snapshot();

    Thread closing = new Thread(engine::close);
    closing.start();
    Awaitility.await()
        .untilAsserted(() -> assertThatThrownBy(() -> engine.snapshot().close()).isNotNull());

    assertThat(snapshot.get(ColumnFamily.ROWS, key(1))).contains(key(10));
    snapshot.close();
    snapshot.close();
    closing.join(60_000);
    assertThat(closing.isAlive()).isFalse();
    openAt(at(engine)).close();
  }

  @Test
  void snapshot_valuesAcrossPagesAndFiles_areReadExactly() {
    Random random = new Random(1);
    List<KvChange.Put> puts = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      byte[] value = new byte[random.nextInt(3 * XodusEngine.PAGE_BYTES)];
      random.nextBytes(value);
      puts.add(new KvChange.Put(ColumnFamily.ROWS, key(i), Bytes.wrap(value)));
    }
    KvEngine engine = open();
    engine.write(KvBatch.of(puts));

    try (KvSnapshot snapshot = engine.snapshot()) {
      assertThat(snapshot.from(ColumnFamily.ROWS, Bytes.EMPTY))
          .toIterable()
          .containsExactlyElementsOf(
              puts.stream().map(put -> new KvEntry(put.key(), put.value())).toList());
    }
    engine.close();
  }

  @Test
  void snapshot_cleanerHasPassedItsFiles_keepsThemUntilItIsClosed() throws IOException {
    KvEngine engine = openAndAwaitUsage();
    Bytes first = overwrite(engine, ColumnFamily.ROWS, LARGE_VALUE_BYTES);
    KvSnapshot snapshot = engine.snapshot();
    var unused = overwrite(engine, ColumnFamily.ROWS, 1);
    // Another file makes Xodus notice the unused space, all of which the snapshot needs.
    unused = overwrite(engine, ColumnFamily.OUTBOX, FILE_BYTES / OVERWRITTEN_ROWS);
    XodusCleaner.run(engine); // Writes can't wake it while a snapshot is open.
    Path cleaned = cleanedFile(engine).orElseThrow();

    assertThat(cleaned).exists();
    assertThat(snapshot.from(ColumnFamily.ROWS, Bytes.EMPTY))
        .toIterable()
        .hasSize(OVERWRITTEN_ROWS)
        .allMatch(entry -> entry.value().equals(first));
    snapshot.close();
    XodusCleaner.awaitJobs(engine);
    assertThat(cleaned).doesNotExist();
    engine.close();
  }

  @Test
  void write_lastBatchLeavesFilesUnused_theyAreDeleted() {
    KvEngine engine = openAndAwaitUsage();
    var unused = overwrite(engine, ColumnFamily.ROWS, LARGE_VALUE_BYTES);

    unused = overwrite(engine, ColumnFamily.ROWS, 1);

    XodusCleaner.awaitJobs(engine);
    assertThat(file(engine, 0)).doesNotExist();
    engine.close();
  }

  @Test
  void close_anotherEngineIsCounting_doesNotCancelTheCount() throws Exception {
    KvEngine written = openAndAwaitUsage();
    var _ = overwrite(written, ColumnFamily.ROWS, 1_000);
    written.close();
    KvEngine engine = reopen(written); // Its pages are not in the cache, so the count reads them.
    XodusCleaner.awaitJobs(engine);
    Thread closing = new Thread(open()::close);
    EnvironmentImpl environment = XodusCleaner.environment(engine);
    environment
        .getLog()
        .addReadBytesListener((page, length) -> {
          if (closing.getState() == Thread.State.NEW) {
            closing.start(); // It soon waits for the cleaner's thread, which is this one.
            Awaitility.await().until(() -> closing.getState() == Thread.State.TIMED_WAITING);
          }
        });

    environment.getGC().getUtilizationProfile().computeUtilizationFromScratch();
    XodusCleaner.awaitJobs(engine);

    assertThat(closing.getState()).isNotEqualTo(Thread.State.NEW);
    closing.join();
    long usedBytes = Long.parseLong(usage(engine).get(0).replaceFirst(".* ", ""));
    assertThat(usedBytes).isBetween(OVERWRITTEN_ROWS * 1_000L, OVERWRITTEN_ROWS * 1_100L);
    engine.close();
  }

  /** A node opens each checkpoint this way. */
  @Test
  void close_readOnlyEngine_isNotKeptByTheCleanersThread() {
    KvEngine written = open();
    written.close();
    WeakReference<Environment> environment = openAndCloseReadOnly(at(written));

    Awaitility.await()
        .until(() -> {
          System.gc();
          return environment.refersTo(null);
        });
  }

  private static WeakReference<Environment> openAndCloseReadOnly(Path at) {
    XodusEngine engine =
        XodusEngine.openReadOnly(new XodusConfig(at, XodusConfig.CACHE_BYTES_MIN, true));
    engine.close();
    return new WeakReference<>(engine.environment());
  }

  /** The commit is a third of the work. Xodus 2.0.1 asks for each value's length during it. */
  @Test
  void write_duringCommit_takesSteps() {
    KvEngine engine = open();
    long sizeBefore = file(engine, 0).toFile().length();
    AtomicInteger stepsInCommit = new AtomicInteger();

    engine.write(
        rows(ColumnFamily.ROWS, Bytes.wrap(new byte[XodusEngine.PAGE_BYTES])),
        () -> stepsInCommit.addAndGet(file(engine, 0).toFile().length() > sizeBefore ? 1 : 0));

    assertThat(stepsInCommit).hasValueGreaterThan(OVERWRITTEN_ROWS / 2);
    engine.close();
  }

  @Test
  void settings_neighbouringPages_stayInTheCacheTogether() {
    KvEngine engine = open();
    var _ = overwrite(engine, ColumnFamily.ROWS, 1_000);
    engine.close();
    XodusConfig config = new XodusConfig(at(engine), XodusConfig.CACHE_BYTES_MIN, true);
    AtomicInteger reads = new AtomicInteger();

    try (Environment environment =
        Environments.newInstance(at(engine).toFile(), XodusEngine.settings(config))) {
      Log log = ((EnvironmentImpl) environment).getLog();
      log.addReadBytesListener((page, length) -> reads.incrementAndGet());
      // A page has several rows, so it is used several times in a row.
      for (int round = 0; round < 20; round++) {
        for (int row = 0; row < 16 * 32; row++) {
          assertThat(log.getCachedPage((long) (row / 32) * XodusEngine.PAGE_BYTES)).isNotEmpty();
        }
      }
    }

    assertThat(reads).hasValueLessThan(3 * 16);
  }

  private KvEngine openAndAwaitUsage() {
    KvEngine engine = open();
    XodusCleaner.awaitJobs(engine);
    return engine;
  }

  /** One of the first three files: Xodus counts it as entirely used until it deletes it. */
  private Optional<Path> cleanedFile(KvEngine engine) throws IOException {
    List<String> usage = usage(engine);
    return IntStream.range(0, 3)
        .filter(number -> usage.contains(number * FILE_BYTES + " " + FILE_BYTES))
        .mapToObj(number -> file(engine, number))
        .findFirst();
  }

  private Path file(KvEngine engine, int number) {
    return at(engine).resolve(LogUtil.getLogFilename((long) number * FILE_BYTES));
  }

  /** Each file's address and used bytes. */
  private List<String> usage(KvEngine engine) throws IOException {
    engine.write(Samples.put(ColumnFamily.META, key(1), key(1))); // A write renews the record.
    return Files.readAllLines(at(engine).resolve(SpaceUsage.FILE));
  }

  /** Writes a value of this size, always under the same keys, and returns it. */
  private static Bytes overwrite(KvEngine engine, ColumnFamily family, int valueBytes) {
    byte[] value = new byte[valueBytes];
    Arrays.fill(value, (byte) 1);
    engine.write(rows(family, Bytes.wrap(value)));
    return Bytes.wrap(value);
  }

  private static KvBatch rows(ColumnFamily family, Bytes value) {
    return KvBatch.of(
        IntStream.range(0, OVERWRITTEN_ROWS)
            .mapToObj(row -> new KvChange.Put(family, key(row), value))
            .toList());
  }

  /** Xodus reliably refuses a value of the size of a log file. */
  @Test
  void write_fails_changesNothingAndStopsEngine() {
    KvEngine engine = open();
    KvBatch tooLarge =
        KvBatch.of(
            List.of(
                new KvChange.Put(ColumnFamily.ROWS, key(1), key(1)),
                new KvChange.Put(ColumnFamily.ROWS, key(2), Bytes.wrap(new byte[9 << 20]))));

    assertThatThrownBy(() -> engine.write(tooLarge)).isInstanceOf(StoreException.class);

    assertThatThrownBy(() -> engine.write(Samples.put(ColumnFamily.ROWS, key(3), key(3))))
        .isInstanceOf(StoreException.class);
    try (KvSnapshot snapshot = engine.snapshot()) {
      assertThat(snapshot.get(ColumnFamily.ROWS, key(1))).isEmpty();
    }
    engine.close();
    KvEngine reopened = openAt(at(engine));
    try (KvSnapshot snapshot = reopened.snapshot()) {
      assertThat(snapshot.from(ColumnFamily.ROWS, Bytes.EMPTY)).isExhausted();
    }
    reopened.close();
  }

  /**
   * Without the JVM option that {@link XodusEngine} requires, an interrupted thread's write would
   * not be synced.
   */
  @Test
  void write_interruptedThread_isDurable() {
    KvEngine engine = open();
    Thread.currentThread().interrupt();
    engine.write(Samples.put(ColumnFamily.ROWS, key(1), key(10)));
    assertThat(Thread.interrupted()).isTrue();

    engine.write(Samples.put(ColumnFamily.ROWS, key(2), key(20)));
    engine.close();

    KvEngine reopened = openAt(at(engine));
    try (KvSnapshot snapshot = reopened.snapshot()) {
      assertThat(snapshot.get(ColumnFamily.ROWS, key(1))).contains(key(10));
      assertThat(snapshot.get(ColumnFamily.ROWS, key(2))).contains(key(20));
    }
    reopened.close();
  }
}
