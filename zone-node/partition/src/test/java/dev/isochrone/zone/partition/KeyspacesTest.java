package dev.isochrone.zone.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Sets;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.request.SessionSequence;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.zone.partition.split.SlotCommand;
import dev.isochrone.zone.partition.split.SplitStep;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.StoreConfig;
import dev.isochrone.zone.store.StoreVerifier;
import dev.isochrone.zone.store.checkpoint.CheckpointManager;
import dev.isochrone.zone.store.checkpoint.FileOperations;
import dev.isochrone.zone.store.checkpoint.ReplicaFiles;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.Keyspace;
import dev.isochrone.zone.store.record.Keyspaces;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.RecordKeyspace;
import dev.isochrone.zone.store.record.StoredRecord;
import dev.isochrone.zone.store.runs.TestEngines;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Takes each keyspace through the life of a store. Of the rows 1, 100 and 101, a split gives the
 * last two away. Locks never move; {@link TransactionStateTest} has them.
 */
class KeyspacesTest {
  /** A record for a row. Each keyspace of records needs an entry here. */
  private static final Map<RecordKeyspace, Function<StoredKey, StoredRecord>> SAMPLES =
      Map.of(Keyspaces.CONFLICTS, KeyspacesTest::conflict);

  private static final List<Long> ROWS = List.of(1L, 100L, 101L);

  private final AtomicLong now = new AtomicLong();
  private final MemoryReplica parent = new MemoryReplica(now);
  private final MemoryReplica child = new MemoryReplica(now);

  static Stream<Named<Keyspace>> keyspaces() {
    return Keyspaces.ALL.stream()
        .filter(keyspace -> !keyspace.equals(Keyspaces.LOCKS))
        .map(keyspace -> Named.of(keyspace.family().storeName(), keyspace));
  }

  /** Records arrive in a step of a split, the only command that takes those of any keyspace. */
  @BeforeEach
  void fill() {
    List<KvChange.Put> records = new ArrayList<>();
    for (RecordKeyspace keyspace :
        Sets.difference(Set.copyOf(Keyspaces.OF_RECORDS), Set.of(Keyspaces.LOCKS))) {
      var sample = Objects.requireNonNull(SAMPLES.get(keyspace), "a keyspace has no sample");
      ROWS.forEach(id -> records.add((KvChange.Put) sample.apply(Entries.key(id)).change()));
    }
    parent.apply(new SlotCommand.Split(new SplitStep.Adopt(Bytes.EMPTY, Bytes.EMPTY, records)));
    parent.apply(Entries.INIT, Entries.RULE);
    for (long id : ROWS) {
      parent.apply(Entries.write(new SessionSequence(id, Entries.at(1), 1, 1), Entries.put(id, 1)));
    }
  }

  @AfterEach
  void close() {
    parent.store.close();
    child.store.close();
  }

  @ParameterizedTest
  @MethodSource("keyspaces")
  void flush_thenReopen_keepsTheEntries(Keyspace keyspace) {
    List<KvEntry> flushed = flush(parent.store, keyspace);

    parent.restart();

    assertThat(flush(parent.store, keyspace)).hasSameSizeAs(ROWS).isEqualTo(flushed);
  }

  @ParameterizedTest
  @MethodSource("keyspaces")
  void verify_entryIsMissing_fails(Keyspace keyspace) {
    KvEntry entry = flush(parent.store, keyspace).get(1);

    parent.engine.write(KvBatch.of(List.of(new KvChange.Delete(keyspace.family(), entry.key()))));

    assertThatThrownBy(this::verifyParent).isInstanceOf(StoreException.class);
  }

  @ParameterizedTest
  @MethodSource("keyspaces")
  void verifyAndTransfer_entryIsDamaged_fail(Keyspace keyspace) {
    KvEntry entry = flush(parent.store, keyspace).get(1);
    byte[] value = entry.value().toArray();
    value[value.length - 1] ^= 1;

    parent.engine.write(Samples.put(keyspace.family(), entry.key(), Bytes.wrap(value)));

    assertThatThrownBy(this::verifyParent)
        .hasMessageContaining("store " + keyspace.family().storeName());
    assertThatThrownBy(() -> transferTo(child.store))
        .isInstanceOfAny(IOException.class, StoreException.class);
  }

  @ParameterizedTest
  @MethodSource("keyspaces")
  void transfer_thenPowerLoss_checkpointHasTheEntries(Keyspace keyspace, @TempDir Path directory)
      throws IOException {
    List<KvEntry> sent = flush(parent.store, keyspace);
    PartitionStore receiver = openOnDisk(directory, "first boot");
    try {
      transferTo(receiver);
      assertThat(flush(receiver, keyspace)).isEqualTo(sent);
    } finally {
      receiver.abandon();
    }

    try (PartitionStore recovered = openOnDisk(directory, "second boot")) {
      assertThat(flush(recovered, keyspace)).hasSameSizeAs(ROWS).isEqualTo(sent);
    }
  }

  /** The child gets all sessions. The parent keeps them too, and its outbox. */
  @ParameterizedTest
  @MethodSource("keyspaces")
  void split_anyKeyspace_givesTheEntriesOfItsSlots(Keyspace keyspace) {
    boolean isSessions = keyspace.equals(Keyspaces.SESSIONS);
    boolean isKept = isSessions || keyspace.equals(Keyspaces.OUTBOX);
    Digest before = parent.metadata().digest();

    split();

    assertThat(flush(child.store, keyspace)).hasSize(isSessions ? 3 : 2);
    assertThat(flush(parent.store, keyspace)).hasSize(isKept ? 3 : 1);
    assertThat(parent.metadata().digest().plus(child.metadata().digest())).isEqualTo(before);
  }

  /** The outbox numbers the child's changes anew, so it only keeps its former keys. */
  @ParameterizedTest
  @MethodSource("keyspaces")
  void merge_afterASplit_returnsTheEntries(Keyspace keyspace) {
    List<Bytes> keys = flush(parent.store, keyspace).stream().map(KvEntry::key).toList();
    Digest before = parent.metadata().digest();
    split();

    child.apply(
        new SlotCommand.Split(new SplitStep.Give(identity(1, 3), identity(0, 3, SlotRange.ALL))));
    copy(child, parent, 3);

    assertThat(flush(parent.store, keyspace)).extracting(KvEntry::key).containsAll(keys);
    assertThat(parent.metadata().digest()).isEqualTo(before);
  }

  private void split() {
    parent.apply(
        new SlotCommand.Split(
            new SplitStep.Give(
                identity(0, 2, new SlotRange(0, 99)),
                identity(1, 2, new SlotRange(100, Slot.COUNT - 1)))));
    copy(parent, child, 2);
    parent.apply(
        new SlotCommand.Split(parent.readTransfer(reader -> reader.release(Bytes.EMPTY)).step()));
    parent.restart();
  }

  /** One step copies all entries, and a second one takes the slots. */
  private static void copy(MemoryReplica giver, MemoryReplica taker, long layoutVersion) {
    for (int step = 0; step < 2; step++) {
      Bytes after = taker.metadata().parts().split().adopted();
      taker.apply(new SlotCommand.Split(giver.readTransfer(reader -> reader.adopt(after))));
    }
    assertThat(taker.metadata().identity().map(PartitionIdentity::layoutVersion))
        .contains(layoutVersion);
    taker.restart();
  }

  private void verifyParent() {
    try (KvSnapshot content = parent.store.flushed()) {
      StoreVerifier.verify(content, () -> true);
    }
  }

  private void transferTo(PartitionStore receiver) throws IOException {
    try (StateSource state = parent.store.exports().open();
        InputStream in = state.open()) {
      receiver.install(in);
    }
  }

  /** Flushes the store, and returns the keyspace's entries in its engine. */
  private static List<KvEntry> flush(PartitionStore store, Keyspace keyspace) {
    var _ = store.flush().join();
    List<KvEntry> entries = new ArrayList<>();
    try (KvSnapshot content = store.flushed()) {
      content.from(keyspace.family(), Bytes.EMPTY).forEachRemaining(entries::add);
    }
    return entries;
  }

  private static PartitionStore openOnDisk(Path directory, String boot) throws IOException {
    CheckpointManager checkpoints =
        CheckpointManager.open(
            new ReplicaFiles(
                directory.resolve("partition-0"),
                FileOperations.ofThisMachine(),
                TestEngines.on(FileOperations.ofThisMachine())),
            new CheckpointManager.Config(1 << 20, () -> boot),
            KeyspacesTest::fail);
    return PartitionStore.open(
        checkpoints.engine(),
        StoreConfig.DEFAULT,
        () -> 0,
        checkpoints,
        "on-disk",
        KeyspacesTest::fail);
  }

  private static void fail(Throwable failure) {
    throw new AssertionError(failure);
  }

  private static PartitionIdentity identity(int partition, long layoutVersion, SlotRange... slots) {
    return new PartitionIdentity(
        new OriginPartition(Entries.LOCAL, partition), layoutVersion, List.of(slots));
  }

  private static StoredRecord conflict(StoredKey row) {
    RowVersion loser =
        new RowVersion(
            Entries.version(1, Entries.REMOTE),
            /* tombstone= */ false,
            new RowVersion.WrittenBy(1, 0),
            RowVersion.CauseOf.WRITE,
            CausalContext.EMPTY,
            Entries.document(1));
    return Keyspaces.CONFLICTS.encode(
        ConflictRecord.late(row, loser, Entries.version(2, Entries.LOCAL), Entries.at(3)));
  }
}
