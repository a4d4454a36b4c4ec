package dev.isochrone.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import dev.isochrone.backup.archive.Archive;
import dev.isochrone.backup.archive.Backup;
import dev.isochrone.backup.archive.Manifest;
import dev.isochrone.backup.archive.SavedTable;
import dev.isochrone.backup.archive.SubjectCipher;
import dev.isochrone.backup.run.BackupWriter;
import dev.isochrone.backup.run.Schedule;
import dev.isochrone.backup.store.ObjectStore;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.encryption.KeyServiceConfig;
import dev.isochrone.server.encryption.WrappingKey;
import dev.isochrone.server.encryption.WrappingKeys;
import dev.isochrone.testing.ForSeeds;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The real writer, archive, pruning, selection and reader against a {@link ModelCluster}. */
@Tag("ci")
class BackupModelTest {
  private static final Directory EMPTY_CLUSTER = ModelCluster.directory(new TreeMap<>(), 0);
  private static final Schedule SCHEDULE =
      new Schedule(Duration.ofMinutes(3), Duration.ofHours(1), HlcTimestamp.MIN);

  private WrappingKey key;

  @BeforeEach
  void createKey(@TempDir Path dir) throws IOException {
    key = WrappingKeys.open(WrappingKeys.createFile(dir.resolve("key")), KeyServiceConfig.DEFAULT);
  }

  @ForSeeds(30)
  void backUp_whileTablesChange_restoresEachListedMoment(long seed) throws Exception {
    new Life(seed, /* crashAt= */ 0).run(/* rounds= */ 12);
  }

  @ForSeeds(3)
  @Tag("full")
  void backUp_killedAtEachCallOfTheStore_restoresEachListedMoment(long seed) throws Exception {
    Life whole = new Life(seed, /* crashAt= */ 0);
    whole.run(/* rounds= */ 4);
    for (int call = 1; call <= whole.store.calls(); call++) {
      Life life = new Life(seed, call);
      life.run(/* rounds= */ 4);
      assertThat(life.hasCrashed).isTrue();
    }
  }

  /** One backup from its start, with at most one crash. */
  private final class Life {
    private final SortedMap<String, byte[]> files = new TreeMap<>();
    private final CrashingStore store;
    private final ModelCluster.Mode mode;
    private final ModelCluster cluster;
    private final Random random;
    private final AtomicLong ticks = new AtomicLong();

    /** All that the backup has ever listed. */
    private final RangeSet<HlcTimestamp> listed = TreeRangeSet.create();

    private @Nullable BackupWriter writer;
    private boolean hasCrashed;

    Life(long seed, int crashAt) {
      store = new CrashingStore(files, crashAt);
      List<ModelCluster.Mode> modes = List.of(ModelCluster.Mode.values());
      mode = modes.get((int) ((seed - 1) % modes.size()));
      random = new Random(seed);
      cluster = new ModelCluster(random.nextLong(), mode);
    }

    void run(int rounds) throws Exception {
      for (int round = 1; round <= rounds; round++) {
        cluster.act(random.nextInt(8));
        runRound(/* ticksMax= */ 5 + random.nextInt(60), /* isPruned= */ round % 4 == 3);
      }
      check();
      cluster.quiet();
      for (int round = 0; round < 4; round++) {
        runRound(/* ticksMax= */ 1_000, /* isPruned= */ false);
      }
      check();
      Backup backup = read().orElseThrow();
      HlcTimestamp last = Iterables.getLast(cluster.moments(), HlcTimestamp.MIN);
      assertThat(Manifest.newestOf(backup.moments()).orElseThrow()).isGreaterThanOrEqualTo(last);
      if (mode == ModelCluster.Mode.COMPLETE) {
        assertThat(backup.moments().asRanges()).hasSize(1);
        assertThat(backup.moments().span().lowerEndpoint())
            .isLessThanOrEqualTo(
                backup.manifest().floor().max(backup.manifest().catalogs().get(0).since()));
      }
    }

    /** Time passes only by looks at the ticker, so a seed repeats exactly. */
    private void runRound(int ticksMax, boolean isPruned) throws Exception {
      try {
        if (writer == null) {
          var context =
              new BackupWriter.Context(
                  cluster,
                  "model",
                  Optional.empty(),
                  SCHEDULE,
                  uri -> key,
                  ticks::incrementAndGet,
                  ticks::incrementAndGet);
          writer = BackupWriter.open(context, Archive.openOrCreate(store, key));
        }
        var _ = writer.runRound(Duration.ofNanos(ticksMax), new CountDownLatch(1));
        listed.addAll(read().orElseThrow().moments());
        if (isPruned) {
          int unusedFiles =
              Backup.read(writer.archive()).prune(Duration.ofMillis(1L << random.nextInt(5, 22)));
        }
      } catch (CrashingStore.CrashException e) {
        hasCrashed = true;
        writer = null;
        check();
      }
    }

    private Optional<Backup> read() throws IOException {
      ObjectStore intact = new CrashingStore(files, /* crashAt= */ 0);
      return intact.list("manifests").isEmpty()
          ? Optional.empty()
          : Optional.of(Backup.read(Archive.open(intact, key)));
    }

    private void check() throws Exception {
      Backup backup = read().orElse(null);
      if (backup == null) {
        assertThat(listed.asRanges()).isEmpty();
        return;
      }
      assertThat(backup.archive().verify(backup.manifest(), (done, all) -> {})).isEmpty();
      RangeSet<HlcTimestamp> moments = backup.moments();
      assertThat(listed.subRangeSet(Range.atLeast(backup.manifest().floor())).asRanges())
          .as("only pruning takes moments away")
          .allMatch(moments::encloses);
      for (HlcTimestamp moment : cluster.moments()) {
        if (moments.contains(moment)) {
          checkRestore(backup, moment, Map.of(), cluster.tablesAt(moment));
        }
        for (TableSpec table : cluster.tablesAt(moment)) {
          SavedTable saved = backup.manifest().tables().get(table.id());
          if (saved != null && backup.moments(saved).contains(moment)) {
            checkRestore(backup, moment, Map.of(table.name(), table.name()), List.of(table));
          }
        }
      }
    }

    private void checkRestore(
        Backup backup,
        HlcTimestamp moment,
        Map<TableName, TableName> names,
        List<TableSpec> expected)
        throws Exception {
      var order =
          new RestoreOrder(
              Optional.of(moment), names, new RegionMap(Map.of()), Set.of(), Set.of(), Set.of());
      List<List<Object>> restored = new ArrayList<>();
      for (Selection.Part part :
          Selection.of(List.of(backup), order, EMPTY_CLUSTER, List.of()).parts()) {
        int id = part.table().spec().id();
        Map<Key, List<Document>> rows = replay(part, moment);
        // Without a record of its creation, a table appears early.
        boolean isEarly =
            mode == ModelCluster.Mode.LOSING_CHANGES
                && rows.isEmpty()
                && expected.stream().noneMatch(table -> table.name().equals(part.name()));
        if (!isEarly) {
          restored.add(List.of(id, part.name(), part.attributes(), rows));
        }
      }
      assertThat(restored)
          .as("%s at %s", names.keySet(), moment)
          .containsExactlyElementsOf(
              expected.stream()
                  .map(table ->
                      List.<Object>of(
                          table.id(),
                          table.name(),
                          table.attributes(),
                          cluster.rowsAt(table.id(), moment)))
                  .toList());
    }

    private Map<Key, List<Document>> replay(Selection.Part part, HlcTimestamp moment)
        throws Exception {
      var reader =
          new PartReader(
              moment,
              new OlderRows(moment, Set.of(), EMPTY_CLUSTER, Set.of()),
              new SavedSubjects(Subjects.NONE, Subjects.NONE, Set.of()),
              new SubjectCipher(uri -> key));
      Map<Key, List<Document>> rows = new HashMap<>();
      for (String file : part.chain().fileNames()) {
        PartReader.Batch batch = reader.read(part, file, new ErasedRows(moment, List.of()));
        rows.putAll(batch.rows());
        if (batch.isLast()) {
          break;
        }
      }
      rows.values().removeIf(List::isEmpty);
      return rows;
    }
  }
}
