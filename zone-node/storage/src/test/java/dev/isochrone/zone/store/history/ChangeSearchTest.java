package dev.isochrone.zone.store.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.feed.FeedOrder;
import dev.isochrone.model.feed.FeedPosition;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.StoredRow;
import java.lang.reflect.Proxy;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The work of a search, and erasures. {@code HistoryModelTest} checks other results. */
class ChangeSearchTest {
  private static final int TABLE = 1;
  private static final int ROWS = 3_000;
  private static final Origin ORIGIN = new Origin(1);

  private final Map<StoredKey, StoredRow> newest = new HashMap<>();
  private int reads;

  @Test
  void findChanges_backlogOfRowsThatChangedAgain_readsEachBlockOnceAPage() throws Exception {
    HistoryLog log = open();
    for (int write = 0; write < 3 * ROWS; write++) {
      put(log, write % ROWS, write + 1);
    }

    assertThat(find(log, 0, new ChangePage.Limit(ROWS, 1 << 20))).hasSize(ROWS);

    assertThat(reads).isBetween(1, (int) (log.bytes() / HistoryConfig.BLOCK_BYTES) + 2);
  }

  @Test
  void findChanges_transactionOfManyBlocks_fillsItsPages() throws Exception {
    HistoryLog log = open();
    for (int id = 0; id < ROWS; id++) {
      put(log, id, 1);
      put(log, id, 2);
    }

    assertThat(find(log, 1, new ChangePage.Limit(50, 1 << 15))).hasSize(50);
  }

  @Test
  void erasure_inTheBufferOrAfterARestart_hidesOnlyEarlierVersionsOfItsRow() throws Exception {
    HistoryFiles files = new MemoryHistoryFiles();
    HistoryLog log = open(files);
    put(log, 1, 1);
    put(log, 2, 2);
    log.sync();
    StoredRow erasure = row(key(1), 3, RowVersion.CauseOf.ERASURE);
    log.append(
        OldVersion.replaced(key(1), Optional.ofNullable(newest.put(key(1), erasure)), erasure));
    put(log, 1, 4);
    put(log, 2, 5);

    assertErased(log);
    log.sync();
    assertErased(open(files));
  }

  private void assertErased(HistoryLog log) throws RefusedException {
    RowHistory history = new RowHistory(log, key -> Optional.ofNullable(newest.get(key)));
    assertThat(history.asOf(key(1), history.newest(key(1)), HlcTimestamp.of(2, 0)).orThrow())
        .isEmpty();
    assertThat(history.asOf(key(2), history.newest(key(2)), HlcTimestamp.of(2, 0)).orThrow())
        .isPresent();
    assertThat(history.versions(key(1), Optional.empty(), 9).orThrow())
        .map(row -> row.time().millis())
        .containsExactly(4L, 3L);
    assertThat(find(log, 0, new ChangePage.Limit(9, 1 << 20)))
        .map(change ->
            change.before().map(row -> row.time().millis()).orElse(0L)
                + "->"
                + change.after().time().millis())
        .containsExactly("0->2", "0->3", "3->4", "2->5");
  }

  private static StoredKey key(int id) {
    return StoredKey.row(TABLE, Slot.FIRST, KeyTuple.encode(Key.of(id)));
  }

  private HistoryLog open() {
    return open(countingFiles());
  }

  private static HistoryLog open(HistoryFiles files) {
    var config =
        new HistoryConfig(
            files,
            Keyring.of(),
            table -> Duration.ofDays(1),
            new IndexCache(1 << 20),
            new SecureRandom()::nextLong,
            () -> {},
            HistoryConfig.BLOCK_BYTES);
    return new HistoryLog(config, PartitionMetadata.EMPTY);
  }

  private void put(HistoryLog log, int id, long millis) {
    StoredKey key = key(id);
    StoredRow row = row(key, millis, RowVersion.CauseOf.WRITE);
    log.append(OldVersion.replaced(key, Optional.ofNullable(newest.put(key, row)), row));
  }

  private List<StoredChange> find(HistoryLog log, long afterMillis, ChangePage.Limit limit)
      throws RefusedException {
    var query =
        new ChangeSearch.Query(
            TABLE,
            ORIGIN,
            FeedOrder.REGION,
            FeedPosition.endOf(HlcTimestamp.endOf(afterMillis)),
            HlcTimestamp.MAX,
            HlcTimestamp.MIN,
            HlcTimestamp.MAX,
            key -> true,
            limit);
    return new RowHistory(log, key -> Optional.ofNullable(newest.get(key)))
        .findChanges(query)
        .orThrow()
        .run()
        .changes();
  }

  private HistoryFiles countingFiles() {
    HistoryFiles files = new MemoryHistoryFiles();
    return (HistoryFiles)
        Proxy.newProxyInstance(
            HistoryFiles.class.getClassLoader(),
            new Class<?>[] {HistoryFiles.class},
            (proxy, method, arguments) -> {
              reads += method.getName().equals("read") ? 1 : 0;
              return method.invoke(files, arguments);
            });
  }

  private static StoredRow row(StoredKey key, long millis, RowVersion.CauseOf cause) {
    boolean isErasure = cause.equals(RowVersion.CauseOf.ERASURE);
    Version version = new Version(1, new Stamp(HlcTimestamp.of(millis, 0), ORIGIN));
    var row =
        new RowVersion(
            version,
            isErasure,
            new RowVersion.WrittenBy(1, 1),
            cause,
            CausalContext.EMPTY,
            Bytes.wrap(new byte[isErasure ? 0 : 100]));
    return new StoredRow(version, RecordCodec.encode(key, row));
  }
}
