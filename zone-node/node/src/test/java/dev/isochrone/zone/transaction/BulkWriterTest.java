package dev.isochrone.zone.transaction;

import static dev.isochrone.zone.partition.TwoRegions.ASIA;
import static dev.isochrone.zone.partition.TwoRegions.EU;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Placement;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.HomeRefusals;
import dev.isochrone.zone.partition.TwoRegions;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.store.FlushedKeys;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.StoredRow;
import dev.isochrone.zone.transaction.TwoBanks.Fate;
import dev.isochrone.zone.transaction.coordinator.BulkWriter;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.protocol.Call;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Bulk rows for the accounts, as a hidden or a patched table. */
@Tag("ci")
class BulkWriterTest extends BankFixture {

  private static final String COMMIT = "commit";

  private final TableSpec table = banks.directory.table(TwoBanks.ACCOUNTS).orElseThrow();
  private final BulkWriter writer = banks.eu.transactions.coordinator().bulk(COMMIT, banks::await);

  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void hiddenTable_answersAreLost_bothRegionsGetEachRowOnce(int level) throws RefusedException {
    banks.formatLevel = level;
    hide();
    banks.network = call -> banks.sent.size() <= 2 ? Fate.LOSE_REPLY : Fate.DELIVER;

    writeNew(EU, 200);
    writeNew(ASIA, 200);

    assertThat(writer.finish()).hasSize(2);
    assertThat(banks.sent)
        .hasSize(4)
        .hasOnlyElementsOfType(level == 3 ? Call.Write.class : Call.Bulk.class);
    assertRowsInEachRegion(404);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void hiddenTable_largeBlockIsRepeated_countsItsRowOnce(boolean isFlushed)
      throws RefusedException {
    hide();
    Optional<Document> large = Optional.of(Document.of(Map.of("filler", "x".repeat(20_000))));

    for (int attempt = 0; attempt < 2; attempt++) {
      write(writer, table, Key.of(EU.name(), 1_000), large);
      assertThat(writer.finish()).hasSize(1);
      for (int partition = 0; isFlushed && partition < 2; partition++) {
        assertThat(banks.eu.replicas.get(partition).store().flush())
            .succeedsWithin(Duration.ofMinutes(1));
      }
    }

    assertRowsInEachRegion(5);
  }

  @Test
  void block_twoMemtablesAwaitTheirFlush_waitsWhileOtherWritesHaveRoom() throws RefusedException {
    hide();
    PartitionStore store = banks.eu.replicas.get(0).store();
    CompletableFuture<Boolean> disk = new CompletableFuture<>();
    store.watch(Optional.of(new FlushedKeys(key -> disk.join())));
    try {
      for (int i = 0; i < 2; i++) {
        writeNew(EU, 20);
        assertThat(writer.finish()).hasSize(1);
        assertThat(store.flush()).isNotDone();
      }
      var second = banks.eu.after(Duration.ofSeconds(1));

      writeNew(EU, 20);

      assertThat(writer.finish()).hasSize(1);
      assertThat(second).isDone();
      assertThat(store.isFull()).isFalse();
    } finally {
      disk.complete(false);
    }
  }

  @Test
  void chunk_layoutChangesBeforeItIsSent_isDividedAgain() throws RefusedException {
    hide();
    Directory split = banks.directory;
    banks.directory = TwoRegions.directory(split.table(table.id()).orElseThrow());
    writeNew(ASIA, 100);
    banks.directory = split;

    assertThat(writer.finish()).hasSize(1);
    assertThat(banks.sent).hasSize(2);
    assertRowsInEachRegion(104);
  }

  @Test
  void write_leadersDoNotAnswer_takesOnlyAFewMegabytes() {
    hide();
    banks.network = call -> Fate.REFUSE;
    BulkWriter.Patience none =
        new BulkWriter.Patience() {
          @Override
          public <T> Outcome<T> await(CompletableFuture<Outcome<T>> outcome) {
            throw new CancellationException();
          }
        };
    Optional<Document> large = Optional.of(Document.of(Map.of("filler", "x".repeat(1_000_000))));

    try (BulkWriter impatient = banks.eu.transactions.coordinator().bulk(COMMIT, none)) {
      assertThatThrownBy(
              () -> {
                for (long id = 1_000; id < 1_010; id++) {
                  write(impatient, table, Key.of(ASIA.name(), id), large);
                }
              })
          .isInstanceOf(CancellationException.class);
    }

    banks.pass(Duration.ofMillis(200));
    banks.heal();
    assertRowsInEachRegion(4);
  }

  @Test
  void hiddenTable_diskIsFull_isRefusedAtOnce() throws RefusedException {
    hide();
    banks.asia.isDiskFull = true;
    writeNew(ASIA, 1);

    assertFinishRefused(RefusalCode.DISK_FULL);
    assertThat(banks.sent).hasSize(1);
  }

  @Test
  void patch_passesLocksAndAFullDisk_andKeepsTheRowsOfItsDecision() throws RefusedException {
    Transaction holder = transfer(banks.eu, ann, bob);
    HlcTimestamp decided = HlcTimestamp.of(banks.eu.clock.now().millis() + 100, 0);
    patch(COMMIT, decided);
    banks.eu.isDiskFull = true;
    StoredKey stored = Placement.place(banks.directory, table, key(ann)).orThrow().key();
    PartitionStore store = banks.eu.replicas.get(0).store();
    Optional<StoredRow> before = store.newest(stored);

    write(writer, table, key(ann), Optional.of(money(7)));
    write(writer, table, key(bob), Optional.empty());

    assertThat(writer.finish().get(0).stamp().at()).isGreaterThan(decided);
    assertThat(store.history().asOf(stored, store.newest(stored), decided).orThrow())
        .isEqualTo(before);
    holder.rollBack();
    banks.change(table);
    assertRowsInEachRegion(3);
    assertThat(balances(ann, amy)).containsExactly(7L, 10L);
  }

  @Test
  void patch_blockArrivesDuringTheNextCommit_writesNothing() throws RefusedException {
    patch(COMMIT, banks.eu.clock.now());
    banks.network = call -> Fate.DELAY;
    write(writer, table, key(chen), Optional.of(money(7)));
    var _ = banks.eu.after(Duration.ZERO).thenRun(() -> patch("next", banks.eu.clock.now()));

    assertFinishRefused(RefusalCode.TRANSACTION_CONFLICT);
    assertThat(banks.sent).hasSize(1);
    banks.change(table);
    assertThat(balances(chen)).containsExactly(10L);
  }

  @Test
  void block_admittedBeforeAFreezeAndLoggedAfterIt_isRefused() throws RefusedException {
    patch(COMMIT, banks.eu.clock.now());
    write(writer, table, key(chen), Optional.of(money(7)));
    assertThat(writer.finish()).hasSize(1);
    var late =
        new RowCommand.Bulk(
            /* isHidden= */ false, /* isPatch= */ true, ((Call.Bulk) banks.sent.get(0)).block());
    banks.change(table);

    assertThat(banks.asia.replicas.get(0).write(late, banks.deadline()))
        .isCompletedWithValue(new ApplyResult.Refused(HomeRefusals.ROUTED_BEFORE_FREEZE));
  }

  private void hide() {
    open(COMMIT, table.id(), LoadState.Role.LOAD, Optional.empty());
  }

  private void patch(String commit, HlcTimestamp decided) {
    open(commit, 3, LoadState.Role.PATCH, Optional.of(decided));
  }

  private void open(
      String commit, int hiddenId, LoadState.Role role, Optional<HlcTimestamp> decided) {
    var open =
        new LoadState.Open(
            commit,
            table.name(),
            hiddenId,
            HomeVersions.FIRST,
            0,
            /* isPrepared= */ false,
            role,
            decided,
            Optional.empty());
    banks.change(table.with(LoadState.NONE.with(Optional.of(open))));
  }

  private void writeNew(Region home, int rows) throws RefusedException {
    for (long id = 1_000; id < 1_000 + rows; id++) {
      write(writer, table, Key.of(home.name(), id), Optional.of(money(id)));
    }
  }

  private Key key(String account) throws RefusedException {
    return new KeyForm.Text(account).in(table).orThrow();
  }

  private void assertFinishRefused(RefusalCode code) {
    assertThatThrownBy(writer::finish)
        .isInstanceOfSatisfying(
            RefusedException.class, e -> assertThat(e.refusal().code()).isEqualTo(code));
  }

  private void assertRowsInEachRegion(long count) {
    banks.pass(Duration.ofMillis(200));
    long rows = 0;
    for (int partition = 0; partition < 2; partition++) {
      PartitionMetadata state = banks.eu.replicas.get(partition).metadata();
      assertThat(banks.asia.replicas.get(partition).metadata().digest()).isEqualTo(state.digest());
      rows += state.parts().rowCounts().values().stream().mapToLong(Long::longValue).sum();
    }
    assertThat(rows).isEqualTo(count);
  }

  private static void write(BulkWriter to, TableSpec table, Key key, Optional<Document> document)
      throws RefusedException {
    try {
      to.write(
          table,
          KeyTuple.encode(key),
          document.isEmpty() ? Bytes.EMPTY : DocumentCodec.encode(document.get()));
    } catch (FormatException e) {
      throw new AssertionError(e);
    }
  }
}
