package dev.isochrone.zone.sql.index;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.sql.schema.CopyIndex;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.spill.Scratch;
import dev.isochrone.sql.spill.SpillFile;
import dev.isochrone.sql.spill.SpillSpace;
import dev.isochrone.sql.store.MemoryStore;
import dev.isochrone.sql.write.TestSession;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.zone.routing.RowSealer;
import dev.isochrone.zone.scan.ScanFilters;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.RecoveryPoints;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.StoreConfig;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.StoredRow;
import dev.isochrone.zone.store.session.SessionChanges;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaIndexTest {
  private static final int QUEUE_BYTES = 1 << 20;
  private static final int VALUES = 20;

  @TempDir Path dir;
  private final PartitionStore store =
      PartitionStore.open(
          new MemoryEngine(),
          StoreConfig.DEFAULT,
          () -> 0,
          RecoveryPoints.NONE,
          "test",
          failure -> {});
  private final Map<StoredKey, String> model = new HashMap<>();
  private final Semaphore queueBytes = new Semaphore(QUEUE_BYTES);
  private final RowPositions positions = new RowPositions(define(), RowSealer.NONE);
  private SpillSpace space;
  private ReplicaIndex index;
  private long freeBytes = 1L << 30;
  private long nanos;
  private long position;
  private int fills;

  private static CopyIndex define() {
    MemoryStore tables = new MemoryStore();
    Engine engine = TestSession.node(1);
    new TestSession(tables, engine)
        .run("CREATE TABLE t (id int PRIMARY KEY, a text); CREATE INDEX i ON t (a)");
    return new CopyIndex(
        (Index) engine.schemaOf(tables.tables()).relation("public", "i").orElseThrow());
  }

  @BeforeEach
  void open() {
    space = new SpillSpace(dir, () -> freeBytes);
    Random keys = new Random(1);
    Supplier<Scratch> scratches =
        () -> {
          fills++;
          return new Scratch(() -> new SpillFile(space, keys::nextLong), 64 << 10);
        };
    index =
        new ReplicaIndex(
            store, positions, new ReplicaIndex.Resources(scratches, queueBytes, () -> nanos));
  }

  @AfterEach
  void close() {
    index.reset();
    assertThat(store.openSnapshots()).isZero();
    store.close();
    assertThat(space.usedBytes()).isZero();
    assertThat(queueBytes.availablePermits()).isEqualTo(QUEUE_BYTES);
  }

  @ForSeeds(2)
  void select_withChangesDuringFills_hasExactlyTheMatchingKeys(long seed) throws Exception {
    Random random = new Random(seed);
    load(4_500);
    for (int round = 0; round < 40; round++) {
      for (int i = 0; i < 300; i++) {
        put(random.nextInt(5_000), random.nextInt(8) == 0 ? null : "v" + random.nextInt(VALUES));
      }
      endEntry();
      if (round >= 3) {
        assertExact("v" + random.nextInt(VALUES));
      }
      var _ = index.advance(positions);
    }
    assertThat(fills).as("garbage causes further fills").isBetween(2, 3);
  }

  @Test
  void select_whileAWriterMovesAValue_agreesWithItsSnapshot() throws Exception {
    put(0, "here");
    endEntry();
    fill();
    var writer =
        CompletableFuture.runAsync(() -> {
          for (int i = 1; i < 1_000; i++) {
            put(i - 1, null);
            put(i, "here");
            endEntry();
          }
        });
    do {
      ScanFilters.Selection found = select("here").orElseThrow();
      try (StoreSnapshot snapshot = found.snapshot()) {
        assertThat(found.keys().orElseThrow()).containsExactly(snapshot.rows(all()).next().key());
      }
    } while (!writer.isDone());
    writer.join();
  }

  @Test
  void select_longValues_findsAllWithTheSameBeginning() throws Exception {
    for (int length = 248; length < 262; length++) {
      put(length, "x".repeat(length));
    }
    put(1, "x".repeat(10_000));
    endEntry();
    fill();
    model.forEach((key, value) -> assertThat(keys(value).orElseThrow()).contains(key));
    assertExact("x".repeat(248));
  }

  @Test
  void select_afterTheQueueOverflows_scansUntilTheNextFill() throws Exception {
    fill();
    load(5_000);
    assertScansUntilFilled();
  }

  @Test
  void select_afterAnInstall_scansUntilTheNextFill() throws Exception {
    endEntry();
    var _ = store.flush().join();
    byte[] empty;
    try (var state = store.exports().open();
        InputStream in = state.open()) {
      empty = in.readAllBytes();
    }
    load(100);
    fill();
    var unusedMetadata = store.install(new ByteArrayInputStream(empty));
    model.clear();
    assertScansUntilFilled();
  }

  @Test
  void select_withAFullDisk_scansUntilTheNextFill() throws Exception {
    fill();
    freeBytes = 0;
    load(1_000);
    assertThat(keys("v1")).isEmpty();
    freeBytes = 1L << 30;
    assertScansUntilFilled();
  }

  @Test
  void advance_anHourAfterARemoval_replacesTheFilesOnce() throws Exception {
    load(100);
    fill();
    put(1, null);
    endEntry();
    fill();
    assertThat(fills).isOne();
    for (int hour = 0; hour < 3; hour++) {
      nanos += ReplicaIndex.ERASURE_DELAY.toNanos() + 1;
      fill();
      assertThat(fills).isEqualTo(2);
    }
  }

  private void assertScansUntilFilled() throws Exception {
    assertThat(keys("v1")).isEmpty();
    fill();
    assertExact("v1");
  }

  private void assertExact(String value) {
    assertThat(keys(value))
        .contains(new TreeSet<>(Maps.filterValues(model, value::equals).keySet()));
  }

  private Optional<SortedSet<StoredKey>> keys(String value) {
    Optional<ScanFilters.Selection> found = select(value);
    found.ifPresent(selection -> selection.snapshot().close());
    return found.flatMap(ScanFilters.Selection::keys);
  }

  private Optional<ScanFilters.Selection> select(String value) {
    return index.select(
        all(),
        positions.index().filter(List.of(List.of(value)), Optional.empty(), Optional.empty()),
        row -> true);
  }

  private StoredKeyRange all() {
    return StoredKeyRange.ofTable(positions.index().table().id());
  }

  private void fill() throws Exception {
    boolean hasMore = true;
    while (hasMore) {
      hasMore = index.advance(positions);
    }
  }

  private void load(int rows) {
    for (int id = 0; id < rows; id++) {
      put(id, "v" + id % VALUES);
    }
    endEntry();
  }

  /** Removes the row if there is no value. */
  private void put(long id, @Nullable String value) {
    Bytes tuple = KeyTuple.encode(Key.of(new KeyPart.Int64(id)));
    StoredKey key = StoredKey.row(positions.index().table().id(), Slot.of(tuple), tuple);
    Optional<StoredRow> old = store.newest(key);
    if (value != null) {
      model.put(key, value);
      store.putRow(
          key,
          Samples.row(key, new Version(0, Samples.version(++position).stamp()), document(value)),
          old);
    } else if (model.remove(key) != null) {
      store.putRow(key, StoredRow.removed(old.orElseThrow().version()), old);
    }
  }

  private static Bytes document(String value) {
    try {
      return DocumentCodec.encode(Document.of(Map.of("a", new Value.Text(value))));
    } catch (FormatException e) {
      throw new AssertionError(e);
    }
  }

  private void endEntry() {
    PartitionMetadata metadata = Samples.metadata(++position, 0, 0);
    store.endEntry(() -> metadata, () -> SessionChanges.NONE);
  }
}
