package dev.isochrone.zone.store.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Streams;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.zone.store.Samples;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The contract tests of every engine. A subclass says how to open an engine and how to reopen it.
 */
public abstract class KvEngineContract {
  private KvEngine engine;

  /** Opens a new, empty engine; each call opens a different one. */
  protected abstract KvEngine open() throws Exception;

  /** Opens an engine with the content of {@code closed}, which is already closed. */
  protected abstract KvEngine reopen(KvEngine closed) throws Exception;

  @BeforeEach
  void openEngine() throws Exception {
    engine = open();
  }

  @AfterEach
  void closeEngine() {
    engine.close();
  }

  @Test
  void emptyEngine_hasNoEntries() {
    try (KvSnapshot snapshot = engine.snapshot()) {
      for (ColumnFamily family : ColumnFamily.values()) {
        assertThat(snapshot.get(family, key(1))).isEmpty();
        assertThat(snapshot.firstAtOrAfter(family, Bytes.EMPTY)).isEmpty();
        assertThat(snapshot.from(family, Bytes.EMPTY)).isExhausted();
      }
    }
  }

  @Test
  void snapshot_laterWrites_areInvisible() {
    engine.write(Samples.put(ColumnFamily.ROWS, key(1), key(10)));

    try (KvSnapshot before = engine.snapshot()) {
      engine.write(
          KvBatch.of(
              List.of(
                  new KvChange.Put(ColumnFamily.ROWS, key(1), key(11)),
                  new KvChange.Put(ColumnFamily.ROWS, key(2), key(12)))));

      assertThat(before.get(ColumnFamily.ROWS, key(1))).contains(key(10));
      assertThat(before.firstAtOrAfter(ColumnFamily.ROWS, key(2))).isEmpty();
      try (KvSnapshot after = engine.snapshot()) {
        assertThat(after.get(ColumnFamily.ROWS, key(1))).contains(key(11));
        assertThat(after.get(ColumnFamily.ROWS, key(2))).contains(key(12));
      }
    }
  }

  @Test
  void write_sameKeyInTwoFamilies_isSeparate() {
    engine.write(
        KvBatch.of(
            List.of(
                new KvChange.Put(ColumnFamily.ROWS, key(1), key(10)),
                new KvChange.Put(ColumnFamily.META, key(1), key(20)))));

    engine.write(KvBatch.of(List.of(new KvChange.Delete(ColumnFamily.ROWS, key(1)))));

    try (KvSnapshot snapshot = engine.snapshot()) {
      assertThat(snapshot.get(ColumnFamily.ROWS, key(1))).isEmpty();
      assertThat(snapshot.get(ColumnFamily.META, key(1))).contains(key(20));
    }
  }

  @Test
  void write_emptiedFamily_keepsOnlyNewEntries() {
    engine.write(
        KvBatch.of(
            List.of(
                new KvChange.Put(ColumnFamily.ROWS, key(1), key(10)),
                new KvChange.Put(ColumnFamily.ROWS, key(2), key(20)),
                new KvChange.Put(ColumnFamily.PEERS, key(1), key(30)))));

    try (KvSnapshot before = engine.snapshot()) {
      engine.write(
          new KvBatch(
              EnumSet.of(ColumnFamily.ROWS, ColumnFamily.RULES),
              List.of(new KvChange.Put(ColumnFamily.ROWS, key(2), key(21)))));

      assertThat(before.get(ColumnFamily.ROWS, key(1))).contains(key(10));
    }
    engine.write(Samples.put(ColumnFamily.ROWS, key(3), key(31)));
    try (KvSnapshot after = engine.snapshot()) {
      assertThat(after.from(ColumnFamily.ROWS, Bytes.EMPTY))
          .toIterable()
          .containsExactly(new KvEntry(key(2), key(21)), new KvEntry(key(3), key(31)));
      assertThat(after.get(ColumnFamily.PEERS, key(1))).contains(key(30));
    }
  }

  @Test
  void write_emptiedFamily_isEmptyAfterReopen() throws Exception {
    engine.write(Samples.put(ColumnFamily.ROWS, key(1), key(10)));
    engine.write(new KvBatch(Set.of(ColumnFamily.ROWS), List.of()));

    engine.close();
    engine = reopen(engine);

    try (KvSnapshot snapshot = engine.snapshot()) {
      assertThat(snapshot.from(ColumnFamily.ROWS, Bytes.EMPTY)).isExhausted();
    }
  }

  @Test
  void delete_missingKey_succeeds() {
    engine.write(KvBatch.of(List.of(new KvChange.Delete(ColumnFamily.ROWS, key(1)))));

    try (KvSnapshot snapshot = engine.snapshot()) {
      assertThat(snapshot.get(ColumnFamily.ROWS, key(1))).isEmpty();
    }
  }

  @Test
  void write_longestRecord_isReadBack() throws Exception {
    byte[] content = new byte[(1 << 20) + (1 << 16)];
    random(1).nextBytes(content);
    Bytes longest = Bytes.wrap(content);

    engine.write(Samples.put(ColumnFamily.ROWS, key(1), longest));

    engine.close();
    engine = reopen(engine);
    try (KvSnapshot snapshot = engine.snapshot()) {
      assertThat(snapshot.get(ColumnFamily.ROWS, key(1))).contains(longest);
      assertThat(snapshot.firstAtOrAfter(ColumnFamily.ROWS, key(0)))
          .contains(new KvEntry(key(1), longest));
    }
  }

  @Test
  void get_emptyValue_isPresent() {
    engine.write(Samples.put(ColumnFamily.META, key(1), Bytes.EMPTY));

    try (KvSnapshot snapshot = engine.snapshot()) {
      assertThat(snapshot.get(ColumnFamily.META, key(1))).contains(Bytes.EMPTY);
    }
  }

  @Test
  void closedEngine_refusesReadsAndWrites() {
    engine.close();
    engine.close();

    assertThatThrownBy(engine::snapshot).isInstanceOf(StoreException.class);
    assertThatThrownBy(() -> engine.write(Samples.put(ColumnFamily.ROWS, key(1), key(1))))
        .isInstanceOf(StoreException.class);
  }

  /**
   * Compares the engine with a sorted map. Keys are short and have few distinct bytes, so that many
   * are prefixes of others.
   */
  @ForSeeds(40)
  void randomBatches_matchSortedMap(long seed) throws Exception {
    RandomGenerator random = random(seed);
    Map<ColumnFamily, NavigableMap<Bytes, Bytes>> model = new EnumMap<>(ColumnFamily.class);
    for (ColumnFamily family : ColumnFamily.values()) {
      model.put(family, new TreeMap<>());
    }
    for (int round = 0; round < 12; round++) {
      engine.write(randomBatch(random, model));
      if (random.nextInt(4) == 0) {
        engine.close();
        engine = reopen(engine);
      }
      try (KvSnapshot snapshot = engine.snapshot()) {
        for (ColumnFamily family : ColumnFamily.values()) {
          compare(snapshot, family, store(model, family), random);
        }
      }
    }
  }

  /** The seeds differ in density, because Xodus has a format of tree nodes for each. */
  @ForSeeds(12)
  void rows_bySlotOrTupleInBothDirections_matchSortedKeys(long seed) {
    RandomGenerator random = random(seed);
    int count = List.of(0, 3_000, 300, 40, 2, 1).get(Math.floorMod(seed, 6));
    int slots = Math.floorMod(seed, 12) < 6 ? 1 : 300;
    IntFunction<StoredKey> row =
        n -> StoredKey.row(1 + n / 700, new Slot(n % slots), KeyTuple.encode(Key.of(n)));
    List<StoredKey> keys =
        random.ints(2L * count, 0, 900).distinct().limit(count).mapToObj(row).toList();
    engine.write(
        KvBatch.of(
            keys.stream()
                .<KvChange>map(key ->
                    new KvChange.Put(
                        ColumnFamily.ROWS, new RowKey(key, Samples.version(1)).encode(), key(1)))
                .toList()));

    try (KvSnapshot snapshot = engine.snapshot()) {
      for (int i = 0; i < 24; i++) {
        StoredKey bound = row.apply(random.nextInt(900));
        StoredKeyRange all =
            i % 4 == 0
                ? StoredKeyRange.ofTuples(bound.tableId(), Bytes.EMPTY)
                : StoredKeyRange.ofTable(bound.tableId());
        StoredKeyRange range =
            List.of(
                    all.after(bound),
                    all.below(all.positionOf(bound)),
                    all.below(all.after(bound).from()))
                .get(i % 3);
        for (ScanDirection direction : ScanDirection.values()) {
          assertThat(
                  Streams.stream(snapshot.rows(range, direction))
                      .map(entry -> RowKey.rowOf(entry.key()))
                      .toList())
              .isEqualTo(
                  keys.stream()
                      .filter(range::contains)
                      .sorted(Comparator.comparing(range::positionOf, direction.<Bytes>order()))
                      .toList());
        }
      }
    }
  }

  private static NavigableMap<Bytes, Bytes> store(
      Map<ColumnFamily, NavigableMap<Bytes, Bytes>> model, ColumnFamily family) {
    return Objects.requireNonNull(model.get(family));
  }

  private static KvBatch randomBatch(
      RandomGenerator random, Map<ColumnFamily, NavigableMap<Bytes, Bytes>> model) {
    Map<List<Object>, KvChange> changes = new HashMap<>();
    Set<ColumnFamily> emptied = EnumSet.noneOf(ColumnFamily.class);
    if (random.nextInt(6) == 0) {
      emptied.add(random.nextBoolean() ? ColumnFamily.ROWS : ColumnFamily.META);
    }
    emptied.forEach(family -> store(model, family).clear());
    int count = random.nextInt(60);
    for (int i = 0; i < count; i++) {
      ColumnFamily family = random.nextBoolean() ? ColumnFamily.ROWS : ColumnFamily.META;
      Bytes key = randomKey(random);
      KvChange change =
          random.nextInt(3) == 0
              ? new KvChange.Delete(family, key)
              : new KvChange.Put(family, key, randomKey(random));
      changes.put(List.of(family, key), change);
    }
    for (KvChange change : changes.values()) {
      if (change instanceof KvChange.Put put) {
        store(model, put.family()).put(put.key(), put.value());
      } else {
        store(model, change.family()).remove(change.key());
      }
    }
    return new KvBatch(emptied, KvBatch.of(changes.values()).changes());
  }

  private static void compare(
      KvSnapshot snapshot,
      ColumnFamily family,
      NavigableMap<Bytes, Bytes> model,
      RandomGenerator random) {
    List<KvEntry> all = new ArrayList<>();
    model.forEach((key, value) -> all.add(new KvEntry(key, value)));
    assertThat(snapshot.from(family, Bytes.EMPTY)).toIterable().isEqualTo(all);
    for (int i = 0; i < 30; i++) {
      Bytes key = randomKey(random);
      assertThat(snapshot.get(family, key)).isEqualTo(Optional.ofNullable(model.get(key)));
      Optional<KvEntry> ceiling =
          Optional.ofNullable(model.ceilingEntry(key))
              .map(entry -> new KvEntry(entry.getKey(), entry.getValue()));
      assertThat(snapshot.firstAtOrAfter(family, key)).isEqualTo(ceiling);
      Iterator<KvEntry> entries = snapshot.from(family, key);
      assertThat(entries.hasNext() ? Optional.of(entries.next()) : Optional.empty())
          .isEqualTo(ceiling);
    }
  }

  @Test
  void write_concurrentReaders_seeBatchAtomically() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(2);
    AtomicBoolean done = new AtomicBoolean();
    try {
      engine.write(batchOfTwo(0));
      List<Future<Integer>> readers = new ArrayList<>();
      for (int i = 0; i < 2; i++) {
        readers.add(threads.submit(() -> readUntil(done)));
      }
      for (int count = 1; count <= 200; count++) {
        engine.write(batchOfTwo(count));
      }
      done.set(true);
      for (Future<Integer> reader : readers) {
        assertThat(reader.get(1, TimeUnit.MINUTES)).isPositive();
      }
    } finally {
      done.set(true);
      threads.shutdown();
    }
  }

  private int readUntil(AtomicBoolean done) {
    int reads = 0;
    do {
      try (KvSnapshot snapshot = engine.snapshot()) {
        assertThat(snapshot.get(ColumnFamily.META, key(2)))
            .isEqualTo(snapshot.get(ColumnFamily.ROWS, key(1)));
      }
      reads++;
    } while (!done.get());
    return reads;
  }

  private static KvBatch batchOfTwo(int count) {
    return KvBatch.of(
        List.of(
            new KvChange.Put(ColumnFamily.ROWS, key(1), key(count)),
            new KvChange.Put(ColumnFamily.META, key(2), key(count))));
  }

  protected static Bytes key(int count) {
    return Bytes.wrap(new byte[] {(byte) (count >>> 8), (byte) count});
  }

  private static Bytes randomKey(RandomGenerator random) {
    byte[] key = new byte[1 + random.nextInt(4)];
    byte[] letters = {0, 1, (byte) 0x7F, (byte) 0x80, (byte) 0xFF};
    for (int i = 0; i < key.length; i++) {
      key[i] = letters[random.nextInt(letters.length)];
    }
    return Bytes.wrap(key);
  }

  private static RandomGenerator random(long seed) {
    return RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
  }
}
