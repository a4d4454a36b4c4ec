package dev.isochrone.zone.store.runs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import com.google.common.io.MoreFiles;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.server.encryption.DataKey;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.checkpoint.FileOperations;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.KeyedRow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the engine with one in memory, through conversions, merges and restarts. */
@Tag("ci")
class RunEngineTest {
  private static final int ROWS = 6_000;

  @TempDir Path directory;

  private final MemoryEngine model = new MemoryEngine();
  private MemoryEngine records = new MemoryEngine();
  private Keyring keys = Keyring.of();
  private boolean mayConvert;
  private long millis;
  private final MaintenanceBudget budget =
      new MaintenanceBudget(() -> millis, () -> Long.MAX_VALUE, () -> Long.MAX_VALUE);

  @ForSeeds(10)
  @Tag("full")
  void randomBatches_throughConversionMergesAndRestarts_matchTheModel(long seed)
      throws IOException {
    RandomGenerator random = Samples.random(seed);
    keys = seed % 2 == 0 ? keys : Keyring.of(DataKey.generate(1));
    RunEngine engine = open();
    for (int round = 0; round < 40; round++) {
      mayConvert = round >= seed % 5;
      millis += Scrub.PAUSE.toMillis() / 4;
      try (KvSnapshot before = engine.snapshot();
          KvSnapshot expected = model.snapshot()) {
        KvBatch batch = batch(random);
        model.write(batch);
        engine.write(batch);
        for (int i = random.nextInt(8); i > 0 && maintain(engine); i--) {}
        compare(before, expected, random);
      }
      if (random.nextInt(8) == 0) {
        engine.close();
        engine = open();
      }
    }

    while (maintain(engine)) {}
    try (KvSnapshot last = engine.snapshot()) {
      assertThat(last.isInRuns(ColumnFamily.ROWS)).isTrue();
      compare(last, model.snapshot(), random);
    }
    assertThat(Conversion.hasEntries(records)).isFalse();
    assertThat(bytesOnDisk()).as("no file is left over").isEqualTo(engine.storedBytes());
    engine.close();
  }

  @ForSeeds(10)
  void write_clearsTablesAtAnyStageOfAConversion_matchesTheModel(long seed) throws IOException {
    RandomGenerator random = Samples.random(seed);
    Set<Integer> gone = new HashSet<>();
    for (int round = 0; round < 12; round++) {
      mayConvert = round >= seed % 10;
      Set<Integer> cleared = (round == 6 || round == 10) ? Set.of(1 + random.nextInt(3)) : Set.of();
      KvBatch batch =
          KvBatch.of(
              batch(random).changes().stream().filter(change -> !change.isOfAny(gone)).toList());
      gone.addAll(cleared);
      try (RunEngine engine = open();
          KvSnapshot before = engine.snapshot();
          KvSnapshot expected = model.snapshot()) {
        model.write(batch, List.of(), cleared, () -> {});
        engine.write(batch, List.of(), cleared, () -> {});
        for (int i = random.nextInt(4); i > 0 && maintain(engine); i--) {}
        compare(before, expected, random);
      }
    }
    try (RunEngine engine = open()) {
      while (maintain(engine)) {}
      try (KvSnapshot last = engine.snapshot()) {
        compare(last, model.snapshot(), random);
      }
      engine.write(KvBatch.of(List.of()), List.of(), Set.of(1, 2, 3), () -> {});
      assertThat(Conversion.hasEntries(records)).isFalse();
      assertThat(bytesOnDisk()).isZero();
    }
  }

  @Test
  void write_newStoreAfterOneStepOfMaintenance_putsNoRowIntoXodus() {
    mayConvert = true;
    try (RunEngine engine = open()) {
      assertThat(engine.maintain(() -> {})).isTrue();
      Bytes row = versionOf(key(1), Samples.random(1));
      engine.write(Samples.put(ColumnFamily.ROWS, row, number(1)));

      assertThat(Conversion.hasEntries(records)).isFalse();
    }
  }

  @Test
  void write_clearsTables_freesALargeOneAndRewritesNothingForASmallOne() throws IOException {
    RandomGenerator random = Samples.random(1);
    mayConvert = true;
    List<KvChange> changes = new ArrayList<>();
    IntStream.range(0, ROWS)
        .filter(n -> key(n).tableId() != 2 || n < 9)
        .forEach(n -> replace(key(n), bytes(random, 200), random, changes));
    try (RunEngine engine = open()) {
      engine.write(KvBatch.of(changes));
      List<Path> loaded = MoreFiles.listFiles(directory);
      long bytes = bytesOnDisk();

      engine.write(KvBatch.of(List.of()), List.of(), Set.of(2), () -> {});
      assertThat(engine.row(key(1), /* caches= */ true)).isEmpty();
      assertThat(MoreFiles.listFiles(directory)).containsAll(loaded);

      engine.write(KvBatch.of(List.of()), List.of(), Set.of(1), () -> {});
      assertThat(bytesOnDisk()).isLessThan(bytes * 6 / 10);
      assertThat(MoreFiles.listFiles(directory))
          .filteredOn(file -> !loaded.contains(file))
          .as("a full disk has no room for a rewrite")
          .allMatch(file -> file.toFile().length() < 2_000);
      while (maintain(engine)) {}
      assertThat(bytesOnDisk()).isBetween(bytes * 48 / 100, bytes * 51 / 100);
      assertThat(MoreFiles.listFiles(directory))
          .filteredOn(file -> !loaded.contains(file))
          .hasSizeLessThan(5);
    }
  }

  @Test
  void write_overwritesWithoutTimeForMerges_staysBelowTwiceTheSize() throws IOException {
    RandomGenerator random = Samples.random(1);
    mayConvert = true;
    try (RunEngine engine = open()) {
      long loaded = 0;
      for (int round = 0; round < 40; round++) {
        List<KvChange> changes = new ArrayList<>();
        random
            .ints(0, ROWS)
            .distinct()
            .limit(round == 0 ? ROWS : ROWS / 10)
            .forEach(n -> replace(key(n), bytes(random, 60), random, changes));
        model.write(KvBatch.of(changes));
        engine.write(KvBatch.of(changes));
        loaded = round == 0 ? bytesOnDisk() : loaded;
        assertThat(bytesOnDisk()).isLessThan(2 * loaded);
      }
    }
  }

  @Test
  void needsDisk_beforeEachGet_predictsItsMisses() {
    RandomGenerator random = Samples.random(1);
    mayConvert = true;
    try (RunEngine engine = open()) {
      List<KvChange> changes = new ArrayList<>();
      IntStream.range(0, 100).forEach(n -> replace(key(n), bytes(random, 500), random, changes));
      engine.write(KvBatch.of(changes));
      assertThat(engine.needsDisk(key(1))).isTrue();

      for (int n = 0; n < 100; n++) {
        long misses = engine.cacheCounts().misses();
        boolean needsDisk = engine.needsDisk(key(n));
        assertThat(engine.row(key(n), /* caches= */ true)).isPresent();
        assertThat(needsDisk).isEqualTo(engine.cacheCounts().misses() > misses);
      }
    }
  }

  @Test
  void scan_runOfManySections_beginsAtEveryBoundInBothDirections() throws IOException {
    List<KvEntry> entries =
        IntStream.range(0, 9_000).mapToObj(n -> new KvEntry(number(2 * n + 1), number(n))).toList();
    RunFiles files = files();
    RunList list =
        new ListEditor(files, MergePolicy.DEFAULT, () -> {}).add(RunList.EMPTY, entries.iterator());

    for (int bound = 0; bound <= 2 * entries.size(); bound++) {
      assertThat(first(2, list.scan(number(bound), RunKeys.END, ScanDirection.ASCENDING)))
          .isEqualTo(first(2, entries.listIterator(bound / 2)));
      assertThat(first(2, list.scan(Bytes.EMPTY, number(bound), ScanDirection.DESCENDING)))
          .isEqualTo(first(2, Lists.reverse(entries.subList(0, bound / 2)).iterator()));
      assertThat(list.get(number(bound)))
          .isEqualTo(bound % 2 == 0 ? Optional.empty() : Optional.of(number(bound / 2)));
    }
    files.close();
  }

  @Test
  void add_ascendingEntriesAfterALateOne_beginNewStacks() throws IOException {
    RandomGenerator random = Samples.random(1);
    List<KvEntry> entries =
        IntStream.range(0, 302)
            .mapToObj(
                n -> new KvEntry(new ByteWriter().u8(1).u32(1).u32(n).toBytes(), bytes(random, 60)))
            .toList();
    RunFiles files = files();
    ListEditor editor = new ListEditor(files, new MergePolicy(16 << 10), () -> {});

    RunList list = editor.add(RunList.EMPTY, entries.subList(0, 100).iterator());
    list = editor.add(list, entries.subList(100, 200).iterator());
    list = editor.add(list, entries.subList(199, 300).iterator());
    list = editor.add(list, entries.subList(300, 302).iterator());

    assertThat(list.stacks())
        .extracting(stack -> Lists.transform(stack.runs(), Run::entries).toString())
        .containsExactly("[100]", "[1, 100]", "[2, 100]");
    assertThat(list.scan(Bytes.EMPTY, RunKeys.END, ScanDirection.ASCENDING))
        .toIterable()
        .containsExactlyElementsOf(entries);
    files.close();
  }

  private static boolean maintain(RunEngine engine) {
    boolean hasWorked = engine.maintain(() -> {});
    assertThat(engine.runStatus().obstacle()).as("each scrub finds the digest").isEmpty();
    return hasWorked;
  }

  private RunFiles files() {
    RunFiles files =
        new RunFiles(directory, FileOperations.ofThisMachine(), new OpenFiles(5), keys);
    files.cache().resize(64 << 10);
    return files;
  }

  private RunEngine open() {
    records = records.reopened();
    return new RunEngine(
        records,
        files(),
        new RunEngine.Config(
            new MergePolicy(32 << 10),
            () -> mayConvert,
            table -> table % 2 == 0,
            () -> true,
            budget,
            new ModelDigest()));
  }

  /** The model knows what the runs must contain. */
  private final class ModelDigest implements ContentDigest {
    @Override
    public Digest of(ColumnFamily family, KvEntry entry) {
      return Digest.of(entry.key(), entry.value());
    }

    @Override
    public Digest expected(KvSnapshot store) {
      return RunKeys.FAMILIES.stream()
          .flatMap(family ->
              Streams.stream(model.snapshot().from(family, Bytes.EMPTY))
                  .map(entry -> of(family, entry)))
          .reduce(Digest.ZERO, Digest::plus);
    }
  }

  private long bytesOnDisk() throws IOException {
    return MoreFiles.listFiles(directory).stream().mapToLong(file -> file.toFile().length()).sum();
  }

  private KvBatch batch(RandomGenerator random) {
    if (random.nextInt(50) == 0) {
      return new KvBatch(EnumSet.allOf(ColumnFamily.class), List.of());
    }
    List<KvChange> changes = new ArrayList<>();
    changes.add(new KvChange.Put(ColumnFamily.META, number(0), bytes(random, 8)));
    int deletedPercent = random.nextInt(5) == 0 ? 95 : 10;
    for (int n : random.ints(1 << random.nextInt(13), 0, ROWS).distinct().toArray()) {
      int length =
          random.nextInt(100) < deletedPercent
              ? 0
              : 1 + random.nextInt(n % 500 == 0 ? 40_000 : 100);
      Bytes value = n % 3 == 0 ? Bytes.wrap(new byte[length]) : bytes(random, length);
      replace(key(n), value, random, changes);
      if (n % 7 == 0) {
        changes.add(
            value.isEmpty()
                ? new KvChange.Delete(ColumnFamily.CONFLICTS, key(n).bytes())
                : new KvChange.Put(ColumnFamily.CONFLICTS, key(n).bytes(), value));
      }
    }
    return KvBatch.of(changes);
  }

  /** Gives a row a higher or a lower version, or removes it if the value is empty. */
  private void replace(StoredKey key, Bytes value, RandomGenerator random, List<KvChange> changes) {
    model
        .snapshot()
        .row(key)
        .ifPresent(old -> changes.add(new KvChange.Delete(ColumnFamily.ROWS, old.key())));
    if (!value.isEmpty()) {
      changes.add(new KvChange.Put(ColumnFamily.ROWS, versionOf(key, random), value));
    }
  }

  private static void compare(KvSnapshot actual, KvSnapshot expected, RandomGenerator random) {
    Consumer<Function<KvSnapshot, Object>> same =
        read -> assertThat(read.apply(actual)).isEqualTo(read.apply(expected));
    for (ColumnFamily family : EnumSet.complementOf(EnumSet.of(ColumnFamily.DIGESTS))) {
      same.accept(snapshot -> first(ROWS, snapshot.from(family, Bytes.EMPTY)));
    }
    for (int i = 0; i < 6; i++) {
      int n = random.nextInt(ROWS);
      StoredKey key = key(n);
      Bytes version = versionOf(key, random);
      Bytes bound = version.slice(0, version.length() - random.nextInt(20));
      StoredKeyRange tuples =
          StoredKeyRange.ofTuples(key.tableId(), Bytes.EMPTY)
              .after(key)
              .below(key(n + 3 * random.nextInt(300)).withoutSlot());
      ScanDirection direction = i % 2 == 0 ? ScanDirection.ASCENDING : ScanDirection.DESCENDING;
      same.accept(snapshot -> snapshot.row(key));
      same.accept(snapshot -> snapshot.get(ColumnFamily.CONFLICTS, key(n / 7 * 7).bytes()));
      same.accept(snapshot -> snapshot.firstAtOrAfter(ColumnFamily.ROWS, bound));
      same.accept(snapshot ->
          first(
              50,
              snapshot.rows(
                  StoredKeyRange.ofTable(key.tableId()).after(key, direction), direction)));
      same.accept(snapshot -> first(ROWS, snapshot.rowsByTuple(tuples, direction)));
      StoredKeyRange slots =
          StoredKeyRange.ofTable(key.tableId())
              .after(key)
              .below(key(n + 3 * random.nextInt(ROWS)).bytes());
      actual
          .rowsInPlace(slots, direction, /* fillsCache= */ true, KeyedRow.IN_PLACE)
          .ifPresent(rows ->
              assertThat(Streams.stream(rows).filter(row -> !row.row().isRemoved()).toList())
                  .isEqualTo(
                      Streams.stream(expected.rows(slots, direction)).map(KeyedRow::of).toList()));
    }
  }

  private static List<KvEntry> first(int count, Iterator<KvEntry> entries) {
    return Lists.newArrayList(Iterators.limit(entries, count));
  }

  private static StoredKey key(int n) {
    return StoredKey.row(1 + n % 3, new Slot(n * 7_919 % 1_000), KeyTuple.encode(Key.of(n)));
  }

  private static Bytes versionOf(StoredKey key, RandomGenerator random) {
    return new RowKey(key, Samples.version(random.nextLong(1L << 60))).encode();
  }

  private static Bytes number(int n) {
    return new ByteWriter().u32(n).toBytes();
  }

  private static Bytes bytes(RandomGenerator random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return Bytes.wrap(bytes);
  }
}
