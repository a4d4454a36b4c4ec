package dev.isochrone.zone.store.history;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.MoreFiles;
import com.google.common.reflect.Reflection;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.server.encryption.DataKey;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.store.GoldenKeys;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.checkpoint.DiskHistoryFiles;
import dev.isochrone.zone.store.checkpoint.FileOperations;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.StoredRow;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** History on a real disk: its bytes, its encryption, and when its files go. */
class HistoryFilesTest {
  private static final StoredKey KEY = Samples.key(0);
  private static final int TABLE = KEY.tableId();
  private static final String SECRET = "a secret document";

  @TempDir Path directory;

  private final AtomicInteger failures = new AtomicInteger();
  private final List<Integer> keysUsed = new ArrayList<>();
  private Keyring keys = new Keyring(keysUsed::add);
  private Duration window = Duration.ofSeconds(80);
  private Optional<StoredRow> newest = Optional.empty();
  private PartitionMetadata applied = PartitionMetadata.EMPTY;

  @Test
  void files_goldenOnes_areReadAndWrittenByteForByte() throws Exception {
    HistoryLog log = open();
    StoredRow first = put(log, 1_000);
    StoredRow second = put(log, 3_000);
    StoredRow overtaken = row(2_000);
    log.append(OldVersion.overtaken(KEY, overtaken, second));
    log.sync();

    assertThat(directory.resolve("1")).hasBinaryContent(GoldenKeys.read("history-segment-1"));
    assertThat(directory.resolve("manifest"))
        .hasBinaryContent(GoldenKeys.read("history-manifest-1"));
    assertThat(reader(open()).versions(KEY, Optional.empty(), 9))
        .isEqualTo(Outcome.done(List.of(second, overtaken, first)));
  }

  @Test
  void syncBacklog_onlyAfterManyBlocks_syncsThem() {
    MemoryHistoryFiles files = new MemoryHistoryFiles();
    HistoryLog log = new HistoryLog(HistoryConfig.inMemory(files, table -> window), applied);
    long millis = 1_000;
    while (log.bytes() < 10_000) {
      put(log, millis++);
    }
    log.syncBacklog();
    assertThat(files.reopened().list().values()).containsOnly(0);

    while (log.bytes() < 1 << 20) {
      put(log, millis++);
    }
    log.syncBacklog();
    assertThat(files.reopened().list()).isEqualTo(files.list());
  }

  @Test
  void page_encoded_isDecodedEqual() throws Exception {
    HistoryLog log = open();
    put(log, 1_000);
    put(log, 2_000);

    HistoryPage page = HistoryPage.read(log, HistoryPage.Start.FIRST);

    assertThat(page.blocks()).isNotEmpty();
    assertThat(HistoryPage.decode(page.encode())).isEqualTo(page);
  }

  @Test
  void files_encrypted_haveNeitherDocumentsNorKeys() throws Exception {
    keys = Keyring.of(DataKey.generate(1));
    HistoryLog log = open();
    StoredRow first = put(log, 1_000);
    put(log, 2_000);
    log.sync();

    assertThat(content()).isNotEmpty().doesNotContain(SECRET, text(KEY.bytes().shared()));
    assertThat(asOf(open(), 1_000)).isEqualTo(Outcome.done(Optional.of(first)));
  }

  @Test
  void rewrite_plaintextAndAnOldKey_leavesOnlyThePrimaryKey() throws Exception {
    HistoryLog log = open();
    StoredRow first = put(log, 1_000);
    StoredRow second = put(log, 2_000);
    log.sync();
    assertThat(content()).contains(SECRET);
    assertThat(keysUsed).contains(Keyring.PLAIN);
    DataKey old = DataKey.generate(1);
    DataKey primary = DataKey.generate(2);
    keys.add(old);
    keys.setPrimary(old);
    put(log, 3_000);
    log.sync();

    keys = Keyring.of(primary);
    assertThat(refusal(asOf(open(), 2_000)).code()).isEqualTo(RefusalCode.NOT_READY);
    assertThatThrownBy(() -> HistoryCopy.rewrite(open())).hasMessage("key 1 is missing");
    keys = Keyring.of(old, primary);
    HistoryCopy.rewrite(open());
    keys = Keyring.of(primary);

    assertThat(content()).doesNotContain(SECRET);
    assertThat(asOf(open(), 1_000)).isEqualTo(Outcome.done(Optional.of(first)));
    assertThat(asOf(open(), 2_000)).isEqualTo(Outcome.done(Optional.of(second)));
  }

  @Test
  void open_tornEndAndUnlistedFile_areIgnored() throws Exception {
    HistoryLog log = open();
    StoredRow first = put(log, 1_000);
    put(log, 2_000);
    log.sync();
    Files.writeString(directory.resolve("1"), "torn", StandardOpenOption.APPEND);
    Files.writeString(directory.resolve("2"), "unlisted");

    log = open();
    assertThat(directory.resolve("2")).doesNotExist();
    put(log, 3_000);
    log.sync();

    assertThat(asOf(log, 1_000)).isEqualTo(Outcome.done(Optional.of(first)));
    assertThat(failures).hasValue(0);
  }

  @Test
  void asOf_damagedSegment_namesTheEarliestTimeThatWorks() throws Exception {
    HistoryLog log = open();
    put(log, 1_000);
    put(log, 2_000);
    log.sync();
    Files.writeString(directory.resolve("1"), "damaged");

    assertThat(refusal(asOf(log, 1_000)).message()).contains("1970-01-01T00:00:02Z");
    assertThat(failures).hasValue(1);
  }

  @Test
  void replay_logHasLostEntries_dropsTheirHistory() {
    HistoryLog log = open();
    StoredRow first = put(log, 1_000);
    PartitionMetadata stored = applied;
    put(log, 2_000);
    put(log, 3_000);
    log.sync();

    applied = stored;
    log = open();
    log.endEntry(metadata(new LogPosition(2, stored.applied().index() + 1)));
    newest = Optional.of(first);
    log.append(OldVersion.replaced(KEY, newest, row(4_000)));
    newest = Optional.of(row(4_000));

    assertThat(refusal(asOf(log, 2_500)).code()).isEqualTo(RefusalCode.HISTORY_GONE);
    assertThat(asOf(log, 3_500)).isEqualTo(Outcome.done(Optional.of(first)));
  }

  @Test
  void isExpiryDue_rareWrites_onlyOnceForEachSegment() {
    HistoryLog log = open();
    List<Long> due = new ArrayList<>();
    for (long second = 1; second <= 400; second++) {
      if (second == 10 || second == 50 || second == 200) {
        put(log, second * 1_000);
        log.sync();
      }
      HlcTimestamp now = HlcTimestamp.of(second * 1_000, 0);
      if (log.isExpiryDue(now)) {
        due.add(second);
        log.expire(table -> now);
      }
      assertThat(log.bytes()).isEqualTo(log.allSegments().stream().mapToLong(Segment::bytes).sum());
    }

    assertThat(due).containsExactly(1L, 90L, 130L, 280L);
    assertThat(log.bytes()).isZero();
  }

  @Test
  void expire_steadyWrites_keepsTheWindowAndAnEighthAtMost() {
    HistoryLog log = open();
    for (long millis = 1_000; millis <= 200_000; millis += 1_000) {
      put(log, millis);
    }
    log.sync();

    log.expire(table -> HlcTimestamp.of(200_000, 0));

    assertThat(reader(log).floor(TABLE).millis()).isBetween(109_000L, 120_000L);
    assertThat(directory.resolve("1")).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void content_purgedOrTableDropped_leavesTheDisk(boolean isPurged) throws Exception {
    HistoryLog log = open();
    put(log, 1_000);
    put(log, 2_000);
    log.sync();
    put(log, 3_000);

    if (isPurged) {
      reader(log).purge(TABLE);
    } else {
      window = Duration.ZERO;
      log.expire(table -> HlcTimestamp.of(3_000, 0));
      log.sync();
    }

    assertThat(content()).doesNotContain(SECRET);
    assertThat(reader(log).floor(TABLE).millis()).isEqualTo(3_000);
  }

  @Test
  void sync_noTableHasAWindow_writesNothing() {
    window = Duration.ZERO;
    HistoryLog log = open();
    put(log, 1_000);

    log.sync();

    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void read_cacheRefusesTheIndex_buildsItOnce() throws Exception {
    MemoryHistoryFiles files = new MemoryHistoryFiles();
    AtomicInteger bytesRead = new AtomicInteger();
    HistoryFiles counting =
        Reflection.newProxy(
            HistoryFiles.class,
            (proxy, method, arguments) -> {
              bytesRead.addAndGet(method.getName().equals("read") ? (int) arguments[2] : 0);
              return method.invoke(files, arguments);
            });
    HistoryLog log =
        new HistoryLog(
            new HistoryConfig(
                counting,
                keys,
                table -> window,
                new IndexCache(1),
                new SecureRandom()::nextLong,
                () -> {},
                300),
            applied);
    StoredRow first = put(log, 1_000);
    IntStream.range(1_001, 1_500).forEach(millis -> put(log, millis));
    log.sync();
    Set<StoredKey> many = IntStream.range(0, 20).mapToObj(Samples::key).collect(toSet());
    List<StoredRow> former = new ArrayList<>();

    reader(log).forEachFormer(TABLE, many, (key, row) -> former.add(row));
    for (int i = 0; i < 20; i++) {
      assertThat(asOf(log, 1_000)).isEqualTo(Outcome.done(Optional.of(first)));
    }

    assertThat(former).hasSize(499);
    // Once for the index, and once for the rows.
    assertThat(bytesRead.get()).isLessThan(3 * (int) log.bytes());
  }

  private HistoryLog open() {
    return new HistoryLog(
        new HistoryConfig(
            new DiskHistoryFiles(directory, FileOperations.ofThisMachine()),
            keys,
            table -> window,
            new IndexCache(1 << 20),
            new SecureRandom()::nextLong,
            failures::incrementAndGet,
            300),
        applied);
  }

  private StoredRow put(HistoryLog log, long millis) {
    StoredRow row = row(millis);
    log.append(OldVersion.replaced(KEY, newest, row));
    newest = Optional.of(row);
    applied = metadata(new LogPosition(1, applied.applied().index() + 1));
    log.endEntry(applied);
    return row;
  }

  private static PartitionMetadata metadata(LogPosition position) {
    PartitionMetadata none = PartitionMetadata.EMPTY;
    return new PartitionMetadata(
        position,
        none.identity(),
        none.time(),
        none.outbox(),
        none.lineage(),
        none.digest(),
        0,
        none.parts());
  }

  private static StoredRow row(long millis) {
    RowVersion version =
        new RowVersion(
            Samples.version(HlcTimestamp.of(millis, 0).packed()),
            /* tombstone= */ false,
            new RowVersion.WrittenBy(1, 0),
            RowVersion.CauseOf.WRITE,
            CausalContext.EMPTY,
            Bytes.wrap(SECRET.getBytes(StandardCharsets.US_ASCII)));
    return new StoredRow(version.version(), RecordCodec.encode(KEY, version));
  }

  private RowHistory reader(HistoryLog log) {
    return new RowHistory(log, key -> newest);
  }

  private Outcome<Optional<StoredRow>> asOf(HistoryLog log, long millis) {
    return reader(log).asOf(KEY, newest, HlcTimestamp.of(millis, 0));
  }

  private static Refusal refusal(Outcome<?> outcome) {
    return ((Outcome.Refused<?>) outcome).refusal();
  }

  private String content() throws IOException {
    StringBuilder all = new StringBuilder();
    for (Path file : MoreFiles.listFiles(directory)) {
      all.append(text(Files.readAllBytes(file)));
    }
    return all.toString();
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
