package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static dev.isochrone.cli.region.Outcomes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Range;
import dev.isochrone.backup.archive.Archive;
import dev.isochrone.backup.archive.Backup;
import dev.isochrone.backup.archive.SubjectCipher;
import dev.isochrone.backup.restore.RegionMap;
import dev.isochrone.backup.restore.Restore;
import dev.isochrone.backup.restore.RestoreOrder;
import dev.isochrone.backup.run.BackupWriter;
import dev.isochrone.backup.run.ClusterSource;
import dev.isochrone.backup.run.Schedule;
import dev.isochrone.backup.store.ObjectStore;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.table.TableName;
import dev.isochrone.server.encryption.KeyServiceConfig;
import dev.isochrone.server.encryption.WrappingKey;
import dev.isochrone.server.encryption.WrappingKeyUri;
import dev.isochrone.server.encryption.WrappingKeys;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A bank over three regions is backed up by writers that die at random calls of the store, beside a
 * prune, a split and a failover. Restores die at random files.
 */
@Tag("full")
class BackupDrillTest {
  private static final List<String> REGIONS = List.of("eu-west", "us-east", "ap-south");
  private static final List<String> TABLES = List.of("checking", "savings");
  private static final int ACCOUNTS = 5;
  private static final int MOMENTS = 50;

  private final Random random = new Random(43);
  private final AtomicInteger transfers = new AtomicInteger();
  private final AtomicInteger kills = new AtomicInteger();
  private final CountDownLatch stop = new CountDownLatch(1);

  @TempDir private Path dir;

  @Test
  void restore_toFiftyRandomMoments_hasTheRowsOfEach() throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    try (BackedUpCluster cluster = new BackedUpCluster(dir, REGIONS.toArray(String[]::new))) {
      for (String table : TABLES) {
        done(cluster.run("table create " + table + " --key region,id:int64 --transactional"));
        for (int i = 0; i < REGIONS.size() * ACCOUNTS; i++) {
          cluster.client.table(table).put(account(i), Document.of(Map.of("balance", 100L)));
        }
      }
      List<Future<?>> running =
          List.of(
              threads.submit(() -> backUp(cluster.client)),
              threads.submit(() -> transfer(cluster.client, 1)),
              threads.submit(() -> transfer(cluster.client, 2)));
      disturb(cluster);
      stop.countDown();
      for (Future<?> each : running) {
        each.get();
      }

      assertThat(kills).hasValueGreaterThan(5);
      done(cluster.runAlone("backup verify --from DIR/bank KEY"));
      cluster.regions.startNodes("ap-south");
      eventually(() -> done(cluster.run("region failback ap-south")));
      List<Range<Instant>> spans = Backup.spans(backup().moments());
      assertThat(spans).hasSizeGreaterThan(1);
      for (int i = 0; i < MOMENTS; i++) {
        Range<Instant> span = spans.get(i % spans.size());
        HlcTimestamp moment =
            HlcTimestamp.endOf(
                random.nextLong(
                    span.lowerEndpoint().toEpochMilli(), span.upperEndpoint().toEpochMilli() + 1));
        assertRestored(cluster, moment, "_" + i);
      }
    } finally {
      stop.countDown();
      threads.shutdown();
    }
  }

  private void disturb(BackedUpCluster cluster) throws IOException {
    awaitTransfers(cluster);
    done(cluster.run("partition split eu-west 0"));
    eventually(() -> assertThat(backup().prune(Duration.ofSeconds(5))).isPositive());
    awaitTransfers(cluster);
    cluster.regions.stopNode("ap-south");
    done(cluster.run("region failover ap-south --isolated"));
    awaitTransfers(cluster);
    assertThat(backup().manifest().tablesOfUsers()).allMatch(table -> table.chains().size() > 1);
  }

  private void assertRestored(BackedUpCluster cluster, HlcTimestamp moment, String suffix)
      throws Exception {
    Map<TableName, TableName> names =
        TABLES.stream()
            .collect(Collectors.toMap(TableName::parse, table -> TableName.parse(table + suffix)));
    var order =
        new RestoreOrder(
            Optional.of(moment), names, new RegionMap(Map.of()), Set.of(), Set.of(), Set.of());
    Restore.Listener killer =
        (phase, file, files, rows) -> {
          if (phase.equals("writing") && random.nextInt(files) == 0) {
            throw new CancellationException();
          }
        };
    try {
      var _ =
          new Restore(
                  cluster.client, List.of(backup()), order, new SubjectCipher(this::open), killer)
              .run();
    } catch (CancellationException e) {
      assertThat(cluster.run("status").out()).contains(suffix + " lacks rows");
      done(
          cluster.run(
              "restore --from DIR/bank KEY --table checking --as checking%s --table savings --as savings%1$s"
                  .formatted(suffix)));
    }
    long total = 0;
    for (String table : TABLES) {
      SortedMap<String, List<Document>> rows = cluster.rows(table + suffix);
      total += rows.values().stream().mapToLong(row -> row.get(0).getLong("balance")).sum();
      assertThat(rows)
          .as("%s at %s", table, moment)
          .isEqualTo(cluster.rows(table, ReadLevel.asOf(moment)));
    }
    assertThat(total).isEqualTo(100L * TABLES.size() * REGIONS.size() * ACCOUNTS);
  }

  private Void backUp(IsochroneClient client) throws Exception {
    var context =
        new BackupWriter.Context(
            new ClusterSource(client, Optional.empty()),
            "bank",
            Optional.empty(),
            new Schedule(Duration.ofSeconds(4), Duration.ofHours(1), HlcTimestamp.MIN),
            this::open,
            Ticker.system(),
            random::nextLong);
    while (stop.getCount() > 0) {
      try {
        BackupWriter writer = BackupWriter.open(context, Archive.openOrCreate(dying(), key()));
        while (stop.getCount() > 0) {
          var _ = writer.runRound(Duration.ofMillis(300), stop);
        }
      } catch (CancellationException e) {
        kills.incrementAndGet();
      }
    }
    return null;
  }

  /** A store whose user dies before or after some calls. */
  private ObjectStore dying() {
    ObjectStore store = store();
    return (ObjectStore)
        Proxy.newProxyInstance(
            ObjectStore.class.getClassLoader(),
            new Class<?>[] {ObjectStore.class},
            (proxy, method, arguments) -> {
              dieSometimes();
              Object result = method.invoke(store, arguments);
              dieSometimes();
              return result;
            });
  }

  private void dieSometimes() {
    if (random.nextInt(50) == 0) {
      throw new CancellationException();
    }
  }

  private Void transfer(IsochroneClient client, int seed) throws RefusedException {
    Random own = new Random(seed);
    List<Table> tables = List.of(client.table(TABLES.get(0)), client.table(TABLES.get(1)));
    while (stop.getCount() > 0) {
      List<KeyForm> keys =
          own.ints(2, 0, REGIONS.size() * ACCOUNTS)
              .<KeyForm>mapToObj(i -> new KeyForm.Text(account(i)))
              .toList();
      long amount = own.nextLong(-9, 10);
      try {
        client.transact(transaction -> {
          for (int side = 0; side < 2; side++) {
            long balance =
                transaction.get(tables.get(side), keys.get(side)).orElseThrow().getLong("balance");
            transaction.put(
                tables.get(side),
                keys.get(side),
                Document.of(Map.of("balance", balance + (side == 0 ? amount : -amount))));
          }
        });
        transfers.incrementAndGet();
      } catch (RefusedException e) {
        assertThat(e.refusal().kind()).isNotEqualTo(RefusalKind.NEVER);
      }
    }
    return null;
  }

  /** Waits until the backup has further transfers. */
  private void awaitTransfers(BackedUpCluster cluster) {
    int wanted = transfers.get() + 60;
    eventually(() -> assertThat(transfers).hasValueGreaterThan(wanted));
    HlcTimestamp now = cluster.now();
    eventually(() -> assertThat(backup().moments().contains(now)).isTrue());
  }

  private static String account(int i) {
    return REGIONS.get(i % REGIONS.size()) + "/" + i;
  }

  private Backup backup() throws IOException {
    return Backup.read(Archive.open(store(), key()));
  }

  private ObjectStore store() {
    return ObjectStore.at(dir.resolve("bank").toString());
  }

  private WrappingKey key() {
    return open(new WrappingKeyUri.File(dir.resolve("backup.key")));
  }

  private WrappingKey open(WrappingKeyUri uri) {
    return WrappingKeys.open(uri, KeyServiceConfig.DEFAULT);
  }
}
