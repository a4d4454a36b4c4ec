package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Command;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableName;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.wire.cluster.PartitionSplit;
import dev.isochrone.wire.conflict.ConflictPage;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Partitions split and merge in a cluster of real controllers and nodes. Each test has its own
 * table.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("ci")
class PartitionSplitTest {
  private static final String AP = "ap-south";
  private static final String EU = "eu-west";
  private static final String US = "us-east";
  private static final int ROWS = 32;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private SmallRegions cluster;
  private IsochroneClient europe;
  private IsochroneClient america;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = new SmallRegions(dir, AP, EU, US);
    String file = cluster.describe(List.of(AP, EU, US), List.of());
    cluster.startControllers(AP, EU, US);
    done(Command.run("init", "-f", file));
    cluster.startNodes(AP, EU, US);
    eventually(() -> done(run("table create counters --key region,id:int64")));
    done(run("table create notes --key id:int64 --locality multi-master --policy lww"));
    done(run("table create users --key region,id:int64"));
    europe = connect(EU);
    america = connect(US);
  }

  @AfterAll
  void stop() {
    threads.shutdownNow();
    europe.close();
    america.close();
    List<Throwable> failures = List.copyOf(cluster.failures);
    cluster.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void splitAndMerge_bothRegionsUnderLoad_losesAndRepeatsNoWrite() throws Exception {
    AtomicBoolean isSplit = new AtomicBoolean();
    AtomicBoolean isDone = new AtomicBoolean();
    List<Future<?>> load = new ArrayList<>();
    for (String home : List.of(EU, US)) {
      load.add(threads.submit(() -> count(home, isDone)));
      load.add(threads.submit(() -> watchFrontier(home, isSplit)));
    }
    int child = layout(EU).entries().size();
    List<PartitionEntry> before = layout(EU).partitions();

    assertThat(done(run("partition split eu-west 0 --dry-run"))).contains("nothing was split");
    done(run("partition split eu-west 0"));
    done(run("partition split us-east 1"));
    done(run("partition split eu-west " + child));
    eventually(() -> assertThat(layout(EU).partitions()).hasSize(before.size() + 2));
    isSplit.set(true);
    assertThat(done(run("partition merge eu-west " + child + " --dry-run")))
        .contains("nothing was merged");
    done(run("partition merge eu-west " + child));
    done(run("partition split eu-west 0"));
    done(run("partition merge eu-west " + (child + 1)));
    done(run("partition merge eu-west " + (child + 2)));
    done(run("partition split eu-west 0"));

    isDone.set(true);
    for (Future<?> each : load) {
      each.get();
    }
    eventually(() -> assertThat(layout(EU).partitions()).hasSize(before.size() + 1));
    assertThat(done(run("partition list eu-west"))).contains("SPLIT FROM");
    eventually(() ->
        assertThat(scan(america, "counters"))
            .hasSize(2 * ROWS)
            .isEqualTo(scan(europe, "counters")));
    eventually(() -> done(run("verify --regions")));
  }

  /** Increments counters, each from the value that its last write has left. */
  private Void count(String home, AtomicBoolean isDone) throws RefusedException {
    Table table = (home.equals(EU) ? europe : america).table("counters");
    for (long round = 0; round < 2 || !isDone.get(); round++) {
      for (int id = 0; id < ROWS; id++) {
        KeyForm key = new KeyForm.Text(home + "/" + id);
        ReadAnswer read = table.get(key, Consistency.STRONG);
        assertThat(read.document().orElse(row(0))).isEqualTo(row(round));
        Condition unchanged =
            read.header()
                .version()
                .<Condition>map(Condition.IsVersion::new)
                .orElse(Condition.Absent.ABSENT);
        table.put(key, row(round + 1), unchanged);
      }
    }
    return null;
  }

  private Void watchFrontier(String region, AtomicBoolean isDone) {
    PartitionReplica replica = cluster.node(region).replica(0).orElseThrow();
    Region other = new Region(region.equals(EU) ? US : EU);
    Origin origin = europe.directory().region(other).orElseThrow().origin();
    HlcTimestamp[] last = {HlcTimestamp.MIN};
    Awaitility.await()
        .pollInterval(Duration.ofMillis(5))
        .forever()
        .until(() -> {
          HlcTimestamp frontier = replica.frontier(origin).frontier();
          assertThat(frontier).isGreaterThanOrEqualTo(last[0]);
          last[0] = frontier;
          return isDone.get();
        });
    return null;
  }

  @Test
  void split_linksPausedAndNodeKilled_keepsChangesAndConflicts() throws Exception {
    done(run("replication pause --from eu-west --to us-east"));
    done(run("replication pause --from us-east --to eu-west"));
    for (int id = 0; id < ROWS; id++) {
      europe.table("notes").put(String.valueOf(id), row(1));
      america.table("notes").put(String.valueOf(id), row(2));
      europe.table("users").put(EU + "/" + id, row(id));
    }
    done(run("replication resume --from us-east --to eu-west"));
    eventually(() -> assertThat(conflicts(europe, "notes")).isEqualTo(ROWS));

    PartitionSplit split = europe.partitions().split(new Region(EU), 1);
    eventually(() -> assertThat(splitsOf(1)).isEqualTo(split.child() + 1));
    cluster.stopNode(EU);
    cluster.startNodes(EU);
    eventually(() -> assertThat(europe.partitions().hasEnded(new Region(EU), split)).isTrue());

    assertThat(conflicts(europe, "notes")).isEqualTo(ROWS);
    assertThat(scan(europe, "users")).hasSize(ROWS);
    assertThat(storedRows("users")).isEqualTo(ROWS);
    assertThat(cluster.node(EU).replica(split.child()).orElseThrow().metadata().outbox().last())
        .isPositive();
    assertThat(scan(america, "users")).isEmpty();
    eventually(() -> done(run("replication resume --from eu-west --to us-east")));
    eventually(() -> assertThat(scan(america, "users")).isEqualTo(scan(europe, "users")));
    eventually(() -> assertThat(conflicts(america, "notes")).isEqualTo(ROWS));
  }

  @Test
  @Tag("full")
  void merge_linksPausedAndNodeKilled_keepsChangesAndConflicts() throws Exception {
    done(run("table create drafts --key id:int64 --locality multi-master --policy lww"));
    done(run("table create orders --key region,id:int64"));
    int child = layout(US).entries().size();
    done(run("partition split us-east 0"));
    eventually(() -> done(run("replication pause --from us-east --to eu-west")));
    eventually(() -> done(run("replication pause --from eu-west --to us-east")));
    for (int id = 0; id < ROWS; id++) {
      america.table("drafts").put(String.valueOf(id), row(1));
      europe.table("drafts").put(String.valueOf(id), row(2));
      america.table("orders").put(US + "/" + id, row(id));
    }
    done(run("replication resume --from eu-west --to us-east"));
    eventually(() -> assertThat(conflicts(america, "drafts")).isEqualTo(ROWS));
    Origin origin = europe.directory().region(new Region(US)).orElseThrow().origin();

    assertThat(cluster.partitionFiles(US, child)).exists();
    var _ = america.partitions().merge(new Region(US), child, false);
    eventually(() -> assertThat(hasGiven(US, child)).isTrue());
    cluster.stopNode(US);
    cluster.startNodes(US);
    eventually(() -> done(run("partition merge us-east " + child)));
    eventually(() -> assertThat(cluster.node(US).replica(child)).isEmpty());
    eventually(() -> assertThat(cluster.partitionFiles(US, child)).doesNotExist());

    assertThat(conflicts(america, "drafts")).isEqualTo(ROWS);
    assertThat(scan(america, "orders")).hasSize(ROWS);
    assertThat(scan(europe, "orders")).isEmpty();
    HlcTimestamp merged = cluster.node(US).replica(0).orElseThrow().metadata().time().closed();
    eventually(() -> done(run("replication resume --from us-east --to eu-west")));
    eventually(() ->
        assertThat(cluster.node(EU).replica(0).orElseThrow().frontier(origin).frontier())
            .isGreaterThan(merged));
    eventually(() -> assertThat(scan(europe, "orders")).isEqualTo(scan(america, "orders")));
    eventually(() -> assertThat(conflicts(europe, "drafts")).isEqualTo(ROWS));
    cluster.stopNode(US);
    cluster.startNodes(US);
    eventually(() -> done(run("status")));
  }

  @Test
  void merge_firstPartition_isRefused() {
    Command command = run("partition merge eu-west 0");

    assertThat(command.code()).isNotZero();
    assertThat(command.err()).contains("only a partition that was split");
  }

  @Test
  void split_noSuchPartition_isRefused() {
    Command command = run("partition split eu-west 99");

    assertThat(command.code()).isNotZero();
    assertThat(command.err()).contains("there is no partition 99");
  }

  private Layout layout(String region) throws RefusedException {
    return europe.partitions().layout(new Region(region));
  }

  private int splitsOf(int partition) {
    return cluster
        .node(EU)
        .replica(partition)
        .orElseThrow()
        .metadata()
        .parts()
        .split()
        .partitions();
  }

  /** After a restart, a partition gives its slots only when its links are open. */
  private boolean hasGiven(String region, int partition) {
    return cluster
        .node(region)
        .replica(partition)
        .map(replica -> replica.metadata().parts().split().transfer().isPresent())
        .orElse(true);
  }

  private long storedRows(String table) throws RefusedException {
    int id = europe.directory().table(TableName.parse(table)).orElseThrow().id();
    long rows = 0;
    for (PartitionEntry partition : layout(EU).partitions()) {
      PartitionReplica replica = cluster.node(EU).replica(partition.id()).orElseThrow();
      for (var count : replica.metadata().parts().rowCounts().entrySet()) {
        rows += count.getKey().tableId() == id ? count.getValue() : 0;
      }
    }
    return rows;
  }

  private static int conflicts(IsochroneClient client, String table) throws RefusedException {
    int count = 0;
    Bytes next = Bytes.EMPTY;
    do {
      ConflictPage page = client.table(table).conflicts(next, 0);
      count += page.conflicts().size();
      next = page.next();
    } while (!next.isEmpty());
    return count;
  }

  private static List<String> scan(IsochroneClient client, String table) throws RefusedException {
    List<String> rows = new ArrayList<>();
    try (RowScan scan = client.table(table).scan(ScanRange.ALL)) {
      for (var row = scan.next(); row.isPresent(); row = scan.next()) {
        rows.add(row.get().key() + " " + row.get().version());
      }
    }
    return rows;
  }

  private IsochroneClient connect(String region) throws RefusedException {
    return IsochroneClient.connect(
        ClientConfig.forEndpoints(cluster.endpoint(region)).withTimeout(Duration.ofSeconds(60)));
  }

  private static Document row(long value) {
    return Document.of(Map.of("value", new Value.Int64(value)));
  }

  private Command run(String line) {
    return Command.at(cluster.endpoint(EU), line.split(" ", -1));
  }

  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20))
        .atMost(Duration.ofSeconds(60))
        .ignoreException(RefusedException.class)
        .untilAsserted(assertion);
  }
}
