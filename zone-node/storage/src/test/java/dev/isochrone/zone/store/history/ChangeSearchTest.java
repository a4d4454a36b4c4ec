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
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The work of a search. {@code HistoryModelTest} checks its results. */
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

    assertThat(find(log, 0, new ChangeRun.Limit(ROWS, 1 << 20))).hasSize(ROWS);

    assertThat(reads).isBetween(1, (int) (log.bytes() / HistoryConfig.BLOCK_BYTES) + 2);
  }

  @Test
  void findChanges_transactionOfManyBlocks_fillsItsPages() throws Exception {
    HistoryLog log = open();
    for (int id = 0; id < ROWS; id++) {
      put(log, id, 1);
      put(log, id, 2);
    }

    assertThat(find(log, 1, new ChangeRun.Limit(50, 1 << 15))).hasSize(50);
  }

  private HistoryLog open() {
    var config =
        new HistoryConfig(
            countingFiles(),
            Keyring.of(),
            table -> Duration.ofDays(1),
            new IndexCache(1 << 20),
            () -> {},
            HistoryConfig.BLOCK_BYTES);
    return new HistoryLog(config, PartitionMetadata.EMPTY);
  }

  private void put(HistoryLog log, int id, long millis) {
    StoredKey key = StoredKey.row(TABLE, Slot.FIRST, KeyTuple.encode(Key.of(id)));
    StoredRow row = row(key, millis);
    log.append(OldVersion.replaced(key, Optional.ofNullable(newest.put(key, row)), row));
  }

  private List<StoredChange> find(HistoryLog log, long afterMillis, ChangeRun.Limit limit)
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

  private static StoredRow row(StoredKey key, long millis) {
    Version version = new Version(1, new Stamp(HlcTimestamp.of(millis, 0), ORIGIN));
    var row =
        new RowVersion(
            version,
            /* tombstone= */ false,
            new RowVersion.WrittenBy(1, 1),
            RowVersion.CauseOf.WRITE,
            CausalContext.EMPTY,
            Bytes.wrap(new byte[100]));
    return new StoredRow(version, RecordCodec.encode(key, row));
  }
}
