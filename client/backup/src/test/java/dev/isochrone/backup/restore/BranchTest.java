package dev.isochrone.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.backup.archive.Archive;
import dev.isochrone.backup.archive.Backup;
import dev.isochrone.backup.archive.BackupException;
import dev.isochrone.backup.archive.Branch;
import dev.isochrone.backup.archive.Chain;
import dev.isochrone.backup.archive.Manifest;
import dev.isochrone.backup.archive.SavedRows;
import dev.isochrone.backup.archive.SubjectCipher;
import dev.isochrone.backup.run.BackupSource;
import dev.isochrone.backup.run.BackupWriter;
import dev.isochrone.backup.run.Schedule;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.backup.Coverage;
import dev.isochrone.model.backup.TableHistory;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.model.table.Copies;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.encryption.KeyServiceConfig;
import dev.isochrone.server.encryption.WrappingKey;
import dev.isochrone.server.encryption.WrappingKeys;
import dev.isochrone.wire.backup.Catalog;
import dev.isochrone.wire.traffic.NodeWriters.Rows;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The real writer, archive and reader, while one of a table's two homes is away. */
@Tag("ci")
class BranchTest {
  private static final Region EU = new Region("eu-west");
  private static final Region US = new Region("us-east");
  private static final Duration BASE_EVERY = Duration.ofMinutes(1);
  private static final TableName ORDERS = TableName.parse("orders");

  private final TwoHomes cluster = new TwoHomes();
  private final AtomicLong ticks = new AtomicLong();
  private WrappingKey key;
  private BackupWriter writer;
  private HlcTimestamp during;

  /** The last order of us-east is in the backup only for moments with whole transactions. */
  @BeforeEach
  void backUpIntoAnOutage(@TempDir Path dir) throws Exception {
    key = WrappingKeys.open(WrappingKeys.createFile(dir.resolve("key")), KeyServiceConfig.DEFAULT);
    cluster.create(
        ORDERS, new HomeRule.ByValue("home", new TreeMap<>(Map.of("eu-west", EU, "us-east", US))));
    cluster.create(TableName.parse("american"), new HomeRule.Pinned(US));
    var schedule = new Schedule(BASE_EVERY, Duration.ofHours(1), HlcTimestamp.MIN);
    writer =
        BackupWriter.open(
            new BackupWriter.Context(
                cluster,
                "test",
                Optional.empty(),
                schedule,
                uri -> key,
                ticks::incrementAndGet,
                ticks::incrementAndGet),
            Archive.openOrCreate(new CrashingStore(new TreeMap<>(), /* crashAt= */ 0), key));
    cluster.order(US, 1);
    runRounds();
    cluster.millis += BASE_EVERY.toMillis(); // The next base is due in the outage.
    cluster.awaySince = Optional.of(cluster.order(EU, 2));
    cluster.order(US, 3);
    during = cluster.order(EU, 4);
    runRounds();
  }

  @Test
  void restore_duringTheOutage_needsTheOption_andHasTheOtherHome() throws Exception {
    writer = writer.reopen();
    cluster.create(TableName.parse("european"), new HomeRule.Pinned(EU));
    HlcTimestamp later = cluster.order(EU, 5);
    runRounds();
    prune(Duration.ZERO);

    assertThatThrownBy(() -> restore(during, Set.of()))
        .hasMessageContaining("add --without-latest us-east");
    assertThat(restore(during, Set.of(US))).containsExactlyInAnyOrder(1L, 2L, 4L);
    assertThat(restore(later, Set.of(US))).containsExactlyInAnyOrder(1L, 2L, 4L, 5L);
    assertThat(read().manifest().branches()).hasSize(2);
  }

  @Test
  void restore_tableOfTheAwayHomeIsNewerThanItsRows_isRefused() throws Exception {
    cluster.create(TableName.parse("late"), new HomeRule.Pinned(US));
    HlcTimestamp later = cluster.order(EU, 5);
    runRounds();

    assertThatThrownBy(() -> restore(later, Set.of(US))).isInstanceOf(BackupException.class);
    assertThat(restore(later, Set.of(US), Map.of(ORDERS, ORDERS))).contains(5L);
  }

  @Test
  void branches_regionReturns_areDropped() throws Exception {
    cluster.awaySince = Optional.empty();
    runRounds();

    assertThat(read().manifest().branches()).isEmpty();
    assertThat(restore(during, Set.of(US))).containsExactlyInAnyOrder(1L, 2L, 3L, 4L);
  }

  @Test
  void branches_chainsBreak_stayUntilTheirMomentsArePruned() throws Exception {
    cluster.awaySince = Optional.empty();
    cluster.floor = cluster.order(EU, 5);
    runRounds();
    prune(Duration.ofDays(1));

    assertThat(read().momentsOnlyWithout(Set.of(US)).contains(during)).isTrue();
    assertThat(restore(during, Set.of(US))).containsExactlyInAnyOrder(1L, 2L, 4L);
    prune(Duration.ZERO);
    assertThat(read().manifest().branches()).isEmpty();
  }

  @Test
  void reopen_duringTheOutage_continuesTheBranches() throws Exception {
    List<Integer> ids = openBranches();
    writer = writer.reopen();
    runRounds();

    assertThat(openBranches()).isEqualTo(ids);
  }

  @Test
  void branches_releaseWithoutBranchesPrunes_beginAgain() throws Exception {
    Manifest last = read().manifest();
    Manifest pruned = last.withBranches(List.of(), last.lastId()).after(last, last.writer());
    assertThat(writer.archive().commit(pruned)).isTrue();
    prune(Duration.ofDays(1));
    runRounds();

    assertThat(restore(during, Set.of(US))).containsExactlyInAnyOrder(1L, 2L, 4L);
  }

  @Test
  void runRound_onlyTheCutOffRegionStoresATable_readsItThere() throws Exception {
    TableName local = TableName.parse("local");
    cluster.create(local, new HomeRule.Pinned(US), Copies.NONE);
    runRounds();
    assertThat(runRound().copying()).contains(local);

    cluster.answering = Set.of(US);
    runRounds();
    assertThat(runRound().copying()).doesNotContain(local);
  }

  private BackupWriter.Progress runRound() throws Exception {
    return writer.runRound(Duration.ofNanos(200), new CountDownLatch(1));
  }

  private List<Integer> openBranches() throws IOException {
    return read().manifest().branches().stream()
        .filter(Branch::isOpen)
        .map(branch -> branch.chain().id())
        .toList();
  }

  private void runRounds() throws Exception {
    for (int round = 0; round < 4; round++) {
      var _ = runRound();
    }
  }

  private Backup read() throws IOException {
    return Backup.read(writer.archive());
  }

  private void prune(Duration kept) throws IOException {
    int unusedFiles = read().prune(kept);
    assertThat(writer.archive().verify(read().manifest(), (done, all) -> {})).isEmpty();
  }

  private List<Long> restore(HlcTimestamp moment, Set<Region> away) throws Exception {
    return restore(moment, away, Map.of());
  }

  /** Returns the ids of the restored orders. */
  private List<Long> restore(HlcTimestamp moment, Set<Region> away, Map<TableName, TableName> names)
      throws Exception {
    var order =
        new RestoreOrder(
            Optional.of(moment), names, new RegionMap(Map.of()), Set.of(), Set.of(), away);
    Selection selection =
        Selection.of(
            List.of(read().without(away)),
            order,
            ModelCluster.directory(new TreeMap<>(), 0),
            List.of());
    var reader =
        new PartReader(
            moment,
            OlderRows.of(List.of(read()), selection, away),
            new SavedSubjects(Subjects.NONE, Subjects.NONE, Set.of()),
            new SubjectCipher(uri -> key));
    Set<Long> ids = new HashSet<>();
    for (Selection.Part part : selection.parts()) {
      for (String file : part.chain().fileNames()) {
        reader
            .read(part, file, new ErasedRows(moment, List.of()))
            .rows()
            .values()
            .forEach(row -> ids.add(row.get(0).getLong("id")));
      }
    }
    return List.copyOf(ids);
  }

  /** Only the table {@link #ORDERS} has rows. */
  private static final class TwoHomes implements BackupSource {
    private final SortedMap<TableName, TableSpec> tables = new TreeMap<>();
    private final Map<SavedRows.Row, Region> orders = new LinkedHashMap<>();
    private TableHistory history = TableHistory.NONE;
    long millis = 1_000_000_000;
    Optional<HlcTimestamp> awaySince = Optional.empty();
    Set<Region> answering = Set.of();
    HlcTimestamp floor = HlcTimestamp.MIN;

    private HlcTimestamp tick() {
      millis += 10;
      return HlcTimestamp.of(millis, 0);
    }

    void create(TableName name, HomeRule rule) {
      create(name, rule, Copies.ALL);
    }

    void create(TableName name, HomeRule rule, Copies copies) {
      SqlTables before = new SqlTables(List.copyOf(tables.values()));
      TableLocality locality =
          rule instanceof HomeRule.Pinned
              ? TableLocality.REGIONAL_BY_TABLE
              : TableLocality.REGIONAL_BY_ROW;
      tables.put(
          name,
          new TableSpec(
              tables.size() + 1,
              name,
              List.of(new KeyColumn("home", KeyType.STRING), new KeyColumn("id", KeyType.INT64)),
              2,
              List.of(),
              new TableSpec.Placement(locality, rule, Partitioning.HASH).with(copies),
              TableSpec.Versions.FIRST,
              TableAttributes.DEFAULT));
      history = history.plus(tables.size(), tick(), before, new SqlTables(tables.values()));
    }

    @CanIgnoreReturnValue
    HlcTimestamp order(Region home, long id) throws FormatException {
      HlcTimestamp at = tick();
      orders.put(
          new SavedRows.Row(
              KeyTuple.encode(Key.of(home.name(), id)),
              at,
              List.of(DocumentCodec.encode(Document.of(Map.of("id", id))))),
          home);
      return at;
    }

    @Override
    public Catalog catalog(long versionMin) {
      SortedMap<Region, RegionEntry> regions = new TreeMap<>();
      for (Region region : List.of(EU, US)) {
        regions.put(region, ModelCluster.region(region, regions.size() + 1));
      }
      Directory directory = ModelCluster.directory(regions, tables, tables.size());
      return new Catalog(
          directory,
          AccessPolicy.NONE,
          Subjects.NONE,
          tick(),
          tables.size(),
          history.after(versionMin));
    }

    @Override
    public Away findAway() {
      return awaySince.isPresent() ? new Away(Set.of(US), answering) : new Away(Set.of(), Set.of());
    }

    @Override
    public void report(Coverage coverage) {}

    @Override
    public Rows rowsOf(Catalog catalog, TableSpec table, Set<Region> without) {
      boolean isReadInUs = answering.contains(US) && !catalog.directory().holdsDomain(table, EU);
      boolean waits =
          without.isEmpty() && !isReadInUs && catalog.directory().homes(table).contains(US);
      return new Rows() {
        @Override
        public Page copy(Chain chain) throws RefusedException {
          assertThat(waits && awaySince.isPresent()).as("a scan waits for its timeout").isFalse();
          return read(chain, HlcTimestamp.MIN, chain.from());
        }

        @Override
        public Page follow(Chain chain) throws RefusedException {
          return read(
              chain, chain.upTo(), awaySince.filter(any -> waits).orElseGet(TwoHomes.this::tick));
        }

        private Page read(Chain chain, HlcTimestamp after, HlcTimestamp upTo)
            throws RefusedException {
          if (floor.isAfter(chain.from())) {
            throw Refusal.of(RefusalCode.HISTORY_GONE, "a failover has lost writes").asException();
          }
          List<SavedRows.Row> rows =
              orders.keySet().stream()
                  .filter(row -> table.name().equals(ORDERS) && !without.contains(orders.get(row)))
                  .filter(row -> row.time().isAfter(after) && !row.time().isAfter(upTo))
                  .toList();
          return new Page(rows, chain.following(Bytes.EMPTY, upTo, HlcTimestamp.MIN));
        }
      };
    }
  }
}
