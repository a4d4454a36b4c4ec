package dev.isochrone.zone.store.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.RecoveryPoints;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.StoreConfig;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.OutboxRecord;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.SessionCodec;
import dev.isochrone.zone.store.record.StoredRow;
import dev.isochrone.zone.store.runs.TestEngines;
import dev.isochrone.zone.store.session.SessionChanges;
import dev.isochrone.zone.store.session.SessionDigest;
import dev.isochrone.zone.store.session.SessionRecord;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateTransferTest {
  private final MemoryEngine sourceDisk = new MemoryEngine();
  private final PartitionStore source = open(sourceDisk);
  private final MemoryEngine disk = new MemoryEngine();
  private final PartitionStore target = open(disk);

  private static PartitionStore open(KvEngine engine) {
    return PartitionStore.open(
        engine, StoreConfig.DEFAULT, () -> 0, RecoveryPoints.NONE, "transfer", failure -> {});
  }

  @BeforeEach
  void fill() throws Exception {
    for (int n = 1; n <= 4; n++) {
      put(source, n, n, 20);
    }
    source.trimOutbox(2);
    source.endEntry(() -> Samples.metadata(9, 4, 2), () -> SessionChanges.NONE);
    assertThat(source.flush().get(1, TimeUnit.MINUTES)).isEqualTo(new LogPosition(1, 9));
    put(target, 8, 1, 20);
    target.endEntry(() -> Samples.metadata(3, 1, 0), () -> SessionChanges.NONE);
  }

  @AfterEach
  void close() {
    source.close();
    target.close();
  }

  @Test
  void install_exportedState_isIdentical() throws Exception {
    assertThat(target.flush().get(1, TimeUnit.MINUTES).index()).isEqualTo(3);

    PartitionMetadata installed = target.install(new ByteArrayInputStream(exported()));

    assertThat(installed).isEqualTo(Samples.metadata(9, 4, 2));
    assertThat(target.durable()).isEqualTo(new LogPosition(1, 9));
    assertThat(target.newest(Samples.key(8))).isEmpty();
    assertThat(target.newest(Samples.key(1))).isEqualTo(source.newest(Samples.key(1)));
    assertThat(target.outbox().slice(2, 10_000, /* withCopies= */ false))
        .isEqualTo(source.outbox().slice(2, 10_000, /* withCopies= */ false));
    try (KvSnapshot kvSnapshot = disk.snapshot();
        KvSnapshot sourceSnapshot = sourceDisk.snapshot()) {
      for (ColumnFamily family :
          EnumSet.complementOf(EnumSet.of(ColumnFamily.DIGESTS))) { // Not exported.
        assertThat(kvSnapshot.from(family, Bytes.EMPTY))
            .toIterable()
            .containsExactlyElementsOf(() -> sourceSnapshot.from(family, Bytes.EMPTY));
      }
    }
  }

  @Test
  void install_thenWrites_succeed() throws Exception {
    target.install(new ByteArrayInputStream(exported()));

    put(target, 5, 5, 10);
    target.endEntry(() -> Samples.metadata(10, 5, 2), () -> SessionChanges.NONE);
    assertThat(target.flush().get(1, TimeUnit.MINUTES).index()).isEqualTo(10);
    target.close();

    try (PartitionStore partitionStore = open(disk.reopened())) {
      assertThat(partitionStore.openedMetadata()).isEqualTo(Samples.metadata(10, 5, 2));
      assertThat(partitionStore.newest(Samples.key(5))).isPresent();
      assertThat(partitionStore.outbox().slice(2, 10_000, /* withCopies= */ false).to())
          .isEqualTo(5);
    }
  }

  @Test
  void export_flushMeanwhile_keepsPosition() throws Exception {
    try (StateSource state = source.exports().open();
        InputStream in = state.open()) {
      put(source, 6, 5, 30);
      source.endEntry(() -> Samples.metadata(11, 5, 2), () -> SessionChanges.NONE);
      assertThat(source.flush().get(1, TimeUnit.MINUTES).index()).isEqualTo(11);

      assertThat(state.position()).isEqualTo(new LogPosition(1, 9));
      assertThat(target.install(in).applied()).isEqualTo(new LogPosition(1, 9));
    }
    assertThat(target.newest(Samples.key(6))).isEmpty();
  }

  @Test
  void export_emptyStore_installsEmptyStore() throws Exception {
    try (PartitionStore empty = open(new MemoryEngine());
        StateSource state = empty.exports().open()) {
      assertThat(state.position()).isEqualTo(LogPosition.START);

      assertThat(target.install(state.open())).isEqualTo(PartitionMetadata.EMPTY);
    }
    assertThat(target.newest(Samples.key(8))).isEmpty();
    assertThat(target.durable()).isEqualTo(LogPosition.START);
  }

  @Test
  void install_truncatedStream_leavesStoreEmpty() throws Exception {
    byte[] complete = exported();
    for (int length = 0; length < complete.length; length++) {
      requireRefused(complete, 0, length);
    }
  }

  @Test
  @Tag("full")
  void install_flippedBit_leavesStoreEmpty() throws Exception {
    byte[] complete = exported();
    for (int bit = 0; bit < complete.length * 8; bit += 3) {
      byte[] damaged = complete.clone();
      damaged[bit / 8] ^= (byte) (1 << bit % 8);
      requireRefused(damaged, 0, damaged.length);
    }
  }

  @Test
  void install_trailingBytes_fails() throws Exception {
    byte[] complete = exported();
    requireRefused(Arrays.copyOf(complete, complete.length + 1), 0, complete.length + 1);
  }

  private static void requireRefused(byte[] bytes, int from, int length) {
    MemoryEngine memoryEngine = new MemoryEngine();
    PartitionStore store = open(memoryEngine);
    put(store, 8, 1, 20);
    store.endEntry(() -> Samples.metadata(3, 1, 0), () -> SessionChanges.NONE);

    assertThatThrownBy(() -> store.install(new ByteArrayInputStream(bytes, from, length)))
        .isInstanceOf(IOException.class);

    assertThatThrownBy(() -> store.newest(Samples.key(1)))
        .isInstanceOfSatisfying(
            StoreException.class,
            e -> assertThat(e.problem()).isEqualTo(StoreException.Problem.INSTALLING));
    assertThatThrownBy(() -> store.outbox().slice(0, 100, /* withCopies= */ false))
        .isInstanceOf(StoreException.class);
    assertThatThrownBy(store.exports()::open).isInstanceOf(StoreException.class);
    store.close();
    MemoryEngine reopened = memoryEngine.reopened();
    try (PartitionStore partitionStore = open(reopened)) {
      assertThat(partitionStore.openedMetadata()).isEqualTo(PartitionMetadata.EMPTY);
      assertThat(partitionStore.newest(Samples.key(1))).isEmpty();
      assertThat(partitionStore.newest(Samples.key(8))).isEmpty();
    }
  }

  @Test
  void export_damagedRow_fails() throws Exception {
    KvEntry row;
    try (KvSnapshot snapshot = sourceDisk.snapshot()) {
      row = snapshot.firstAtOrAfter(ColumnFamily.ROWS, Bytes.EMPTY).orElseThrow();
    }
    byte[] record = row.value().toArray();
    record[record.length - 1] ^= 1;
    sourceDisk.write(Samples.put(ColumnFamily.ROWS, row.key(), Bytes.wrap(record)));

    assertThatThrownBy(this::exported).isInstanceOf(IOException.class).hasMessageContaining("rows");
  }

  @Test
  void export_missingSession_fails() {
    HlcTimestamp opened = HlcTimestamp.of(1, 0);
    SessionRecord missing = new SessionRecord(5, opened, opened, 1, new TreeMap<>());
    sourceDisk.write(
        KvBatch.of(List.of(SessionCodec.digest(new LogPosition(1, 9), SessionDigest.of(missing)))));

    assertThatThrownBy(this::exported)
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("sessions");
  }

  @Test
  void export_matchesGoldenFile() throws Exception {
    try (InputStream in = StateTransferTest.class.getResourceAsStream("/golden/state-1.txt")) {
      assertThat(in).isNotNull();
      assertThat(HexFormat.of().formatHex(exported()))
          .isEqualTo(new String(in.readAllBytes(), StandardCharsets.UTF_8).strip());
    }
  }

  @Test
  void install_throughAStoreWithRuns_keepsEveryByte(@TempDir Path directory) throws Exception {
    fillWithMegabytes();
    byte[] original = exported();
    try (PartitionStore first = open(TestEngines.open(directory))) {
      assertThatThrownBy(
              () -> first.install(new ByteArrayInputStream(original, 0, original.length * 2 / 3)))
          .isInstanceOf(IOException.class);
    }

    try (PartitionStore second = open(TestEngines.open(directory))) {
      assertThat(directory).isDirectoryNotContaining("glob:**.run");
      second.install(new ByteArrayInputStream(original));
      try (StateSource state = second.exports().open();
          InputStream in = state.open()) {
        assertThat(Arrays.mismatch(in.readAllBytes(), original)).isEqualTo(-1);
      }
    }
  }

  @Test
  void install_largeState_usesSeveralTransactions() throws Exception {
    fillWithMegabytes();

    try (StateSource state = source.exports().open();
        InputStream in = state.open()) {
      target.install(in);
    }

    assertThat(target.newest(Samples.key(11))).isEqualTo(source.newest(Samples.key(11)));
    assertThat(target.outbox().slice(2, Integer.MAX_VALUE, /* withCopies= */ false).to())
        .isEqualTo(16);
  }

  @Test
  void install_largeStreamInterrupted_leavesStoreEmpty() throws Exception {
    fillWithMegabytes();
    byte[] complete = exported();

    assertThatThrownBy(
            () -> target.install(new ByteArrayInputStream(complete, 0, complete.length * 2 / 3)))
        .isInstanceOf(IOException.class);
    target.close();

    MemoryEngine memoryEngine = disk.reopened();
    try (KvSnapshot snapshot = memoryEngine.snapshot()) {
      assertThat(snapshot.from(ColumnFamily.ROWS, Bytes.EMPTY).hasNext()).isTrue();
    }
    try (PartitionStore partitionStore = open(memoryEngine);
        KvSnapshot snapshot = memoryEngine.snapshot()) {
      assertThat(partitionStore.openedMetadata()).isEqualTo(PartitionMetadata.EMPTY);
      for (ColumnFamily family : ColumnFamily.values()) {
        assertThat(snapshot.from(family, Bytes.EMPTY)).isExhausted();
      }
    }
  }

  private void fillWithMegabytes() throws Exception {
    for (int n = 0; n < 12; n++) {
      put(source, n, 5 + n, 1_000_000);
    }
    source.endEntry(() -> Samples.metadata(12, 16, 2), () -> SessionChanges.NONE);
    assertThat(source.flush().get(1, TimeUnit.MINUTES).index()).isEqualTo(12);
  }

  private byte[] exported() throws IOException {
    try (StateSource state = source.exports().open();
        InputStream in = state.open()) {
      return in.readAllBytes();
    }
  }

  private static void put(PartitionStore store, int n, long sequence, int bytes) {
    StoredKey key = Samples.key(n);
    Optional<StoredRow> replaced = store.newest(key);
    StoredRow row = Samples.row(key, Samples.version(sequence), bytes);
    store.putRow(key, row, replaced);
    OutboxRecord change = Samples.change(sequence, key, row, true);
    store.appendOutbox(change);
  }
}
