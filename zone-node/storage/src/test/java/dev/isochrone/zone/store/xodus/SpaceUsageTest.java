package dev.isochrone.zone.store.xodus;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.common.primitives.Longs;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import jetbrains.exodus.env.EnvironmentConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpaceUsageTest {
  private static final int VALUE_BYTES = 100_000;

  /** More than one file, so that Xodus would count. */
  private static final int VALUES = 200;

  @TempDir Path directory;

  /** Without the record, Xodus read the complete store after each start, also after a clean one. */
  @Test
  void open_existingStore_usesRecordOfPreviousRun() throws IOException {
    XodusEngine first = open();
    write(first, VALUES);
    // The first file gets unused space, but not so much that the cleaner deletes it.
    write(first, VALUES / 4);
    List<String> before = Files.readAllLines(record());
    first.close();

    assertThat(isRecordUsed()).isTrue();
    XodusEngine second = open();
    write(second, 1);
    List<String> after = Files.readAllLines(record());
    second.close();

    assertThat(before).hasSizeGreaterThan(3).isNotEqualTo(after);
    assertThat(usedInOldestFile(after))
        .isBetween(usedInOldestFile(before) - VALUE_BYTES / 10, usedInOldestFile(before));
  }

  private static long usedInOldestFile(List<String> record) {
    return Long.parseLong(record.get(record.size() - 2).replaceFirst(".* ", ""));
  }

  @Test
  void configure_invalidRecord_countsAgain() throws IOException {
    assertThat(isRecordUsed()).as("new store").isFalse();
    XodusEngine engine = open();
    write(engine, VALUES);
    engine.close();
    String valid = Files.readString(record());
    assertThat(isRecordUsed()).isTrue();

    for (String invalid : List.of("", "x\n", valid.substring(0, valid.length() / 2))) {
      Files.writeString(record(), invalid);
      assertThat(isRecordUsed()).as(invalid).isFalse();
    }
  }

  /** Without a new count, an eighth stays, and the advice never removes a node. */
  @Test
  @Tag("ci")
  void bytes_allRowsDeletedInBatches_fallsToAlmostNothing() {
    try (XodusEngine engine = open()) {
      fillAndDelete(engine, /* kept= */ 0);

      assertThat(engine.storedBytes()).isLessThan(SpaceUsage.RECOUNTED_BYTES_MIN);
    }
  }

  /** A node with several small halves of splits looked a fifth emptier than it was. */
  @Test
  @Tag("ci")
  void bytes_afterANewCount_coversTheRowsThatStay() {
    try (XodusEngine engine = open()) {
      fillAndDelete(engine, /* kept= */ 300);

      assertThat(engine.storedBytes()).isBetween(300L * VALUE_BYTES, 360L * VALUE_BYTES);
    }
  }

  private static void fillAndDelete(XodusEngine engine, int kept) {
    Random random = new Random(1);
    List<Bytes> keys =
        Stream.generate(() -> Bytes.wrap(Longs.toByteArray(random.nextLong())))
            .limit(1_000)
            .toList();
    Bytes value = Bytes.wrap(new byte[VALUE_BYTES]);
    for (List<Bytes> some : Lists.partition(keys, 100)) {
      engine.write(
          KvBatch.of(
              some.stream()
                  .<KvChange>map(key -> new KvChange.Put(ColumnFamily.ROWS, key, value))
                  .toList()));
    }
    for (List<Bytes> some : Lists.partition(keys.stream().sorted().skip(kept).toList(), 100)) {
      engine.write(
          KvBatch.of(
              some.stream()
                  .<KvChange>map(key -> new KvChange.Delete(ColumnFamily.ROWS, key))
                  .toList()));
      XodusCleaner.awaitJobs(engine);
    }
  }

  private boolean isRecordUsed() throws IOException {
    EnvironmentConfig settings = new EnvironmentConfig();
    SpaceUsage.configure(settings, directory);
    return !settings.getGcUtilizationFromFile().isEmpty();
  }

  private Path record() {
    return directory.resolve(SpaceUsage.FILE);
  }

  /** Opens the engine, and waits until Xodus knows the usage. Each write then renews the record. */
  private XodusEngine open() {
    XodusEngine engine =
        XodusEngine.open(new XodusConfig(directory, XodusConfig.CACHE_BYTES_MIN, true));
    XodusCleaner.awaitJobs(engine);
    return engine;
  }

  /** Writes this many values, always under the same keys. */
  private static void write(XodusEngine engine, int values) {
    engine.write(
        KvBatch.of(
            IntStream.range(0, values)
                .mapToObj(n ->
                    (KvChange)
                        new KvChange.Put(
                            ColumnFamily.ROWS,
                            Bytes.wrap(new byte[] {(byte) n}),
                            Bytes.wrap(new byte[VALUE_BYTES])))
                .toList()));
  }
}
