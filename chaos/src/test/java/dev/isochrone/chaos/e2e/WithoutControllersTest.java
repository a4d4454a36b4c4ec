package dev.isochrone.chaos.e2e;

import static dev.isochrone.cli.demo.DemoTable.EU_WEST;
import static dev.isochrone.cli.demo.DemoTable.US_EAST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import dev.isochrone.chaos.access.Sql;
import dev.isochrone.cli.Main;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.local.FreePorts;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.InProcessCluster.NodeOverrides;
import dev.isochrone.local.InProcessClusterConfig;
import dev.isochrone.local.InProcessClusterConfig.RegionSettings;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ContextToken;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.zone.boot.ZoneNode;
import dev.isochrone.zone.config.ZoneNodeConfig;
import dev.isochrone.zone.sql.grpc.NodeSql;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The cluster whose directory is a file. It stays at the first format level, so all other tests
 * have controllers.
 */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WithoutControllersTest {
  private static final List<Zone> ONE_ZONE = List.of(new Zone("a"));
  private static final NodeId EUROPEAN = new NodeId("eu-west-a");
  private static final NodeId AMERICAN = new NodeId("us-east-a");

  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private Path dir;
  private InProcessCluster cluster;

  @BeforeAll
  void start(@TempDir Path nodes) throws Exception {
    dir = nodes;
    cluster = start(dir, Map.of(EU_WEST, ONE_ZONE, US_EAST, ONE_ZONE), NodeOverrides.NONE);
  }

  @AfterAll
  void stop() {
    cluster.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void put_isReplicatedAndSurvivesAKill() throws Exception {
    Document lyon = Document.of(Map.of("name", new Value.Text("Lyon")));
    try (IsochroneClient client =
        IsochroneClient.connect(
            cluster.clientConfig().withRegion(US_EAST).withTimeout(Duration.ofMinutes(1)))) {
      Table letters = client.table("letters");
      letters.put("FR/1", lyon);
      RunningCluster.await().until(() -> letters.get("FR/1", Consistency.EVENTUAL).isFound());

      cluster.kill(EUROPEAN);
      String advice = run("status --timeout 2");
      cluster.start(EUROPEAN);

      assertThat(advice)
          .contains("none of its 1 nodes answers")
          .doesNotContain("region failover", "region forget");
      assertThat(letters.get("FR/1", Consistency.STRONG).document()).contains(lyon);
      RunningCluster.await().until(cluster::hasLeaders);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "table create t --key id --pinned eu-west",
        "erase letters FR/9 --yes",
        "upgrade finalize"
      })
  void command_needsControllersOrANewerLevel_saysSo(String command) {
    assertThat(run(command)).containsPattern("(no|without) controllers").doesNotContain("finalize");
  }

  @Test
  void scan_inOrder_saysThatItNeedsControllers() {
    assertThat(run("scan letters --order desc"))
        .contains("a cluster without controllers never has");
  }

  @Test
  void dropConflicts_atTheFirstLevel_namesTheSettingThatAllowsIt() throws Exception {
    try (IsochroneClient client =
        IsochroneClient.connect(cluster.clientConfig().withRegion(US_EAST))) {
      Table visits = client.table("visits");
      ContextToken absent = visits.get("eve").context().orElseThrow();
      visits.put("eve", Document.EMPTY, absent);
      visits.put("eve", Document.of(Map.of("tea", new Value.Int64(1))), absent);
    }

    assertThat(run("conflicts drop visits --all"))
        .contains("without controllers, configure limits of the outbox");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CREATE TABLE t (id int PRIMARY KEY)",
        "CREATE TEMP TABLE t (id int)",
        "CREATE FUNCTION f() RETURNS int LANGUAGE sql AS 'SELECT 1'",
        "CREATE DATABASE shop",
        "CREATE ROLE clerk",
        "LISTEN news",
        "SELECT pg_advisory_lock(1)"
      })
  void statement_needsControllersOrANewerLevel_saysSo(String statement) throws Exception {
    try (Sql sql = Sql.connect(cluster.sqlAddress(EUROPEAN), "user=postgres")) {
      assertThatThrownBy(() -> sql.run(statement))
          .message()
          .containsPattern("(no|without) controllers")
          .doesNotContain("upgrade");
    }
  }

  @Test
  void start_portInUse_failsWithPort(@TempDir Path other) {
    NodeEntry node =
        cluster.directory().region(EU_WEST).orElseThrow().nodes().values().iterator().next();

    assertThatThrownBy(() -> startNode(EUROPEAN, cluster.directory(), other).close())
        .isInstanceOf(IOException.class)
        .hasMessageContaining(":" + node.raft().orElseThrow().port())
        .hasMessageContaining("stop the process that uses the port, or choose another port");
  }

  @Test
  void start_dataDirectoryOfAnotherNodeOrCluster_fails() {
    Directory directory = cluster.directory();
    Directory otherCluster =
        new Directory(
            1,
            new Directory.Cluster(new ClusterId("ab".repeat(16)), "another"),
            directory.regions(),
            directory.tables(),
            directory.domains());

    assertThatThrownBy(() -> startNode(EUROPEAN, directory, dir.resolve(AMERICAN.name())).close())
        .isInstanceOf(IOException.class)
        .hasMessageContaining(EUROPEAN.name())
        .hasMessageContaining(AMERICAN.name())
        .hasMessageContaining("its own data directory");
    assertThatThrownBy(
            () -> startNode(EUROPEAN, otherCluster, dir.resolve(EUROPEAN.name())).close())
        .isInstanceOf(IOException.class)
        .hasMessageContaining(directory.cluster().id().hex())
        .hasMessageContaining("ab".repeat(16));
  }

  /** In the first release, each partition had its own log. */
  @Test
  void start_partitionsHadOwnLogs_continuesOnlyWithThem(@TempDir Path other) throws Exception {
    Map<Region, List<Zone>> regions = Map.of(EU_WEST, ONE_ZONE);
    NodeOverrides ownLogs = (node, directory) -> withOwnLogs(directory);
    start(other, regions, ownLogs).close();

    assertThatThrownBy(() -> start(other, regions, NodeOverrides.NONE))
        .hasStackTraceContaining("partition 1 has a log of its own on this disk");
    start(other, regions, ownLogs).close();
  }

  private InProcessCluster start(
      Path files, Map<Region, List<Zone>> regions, NodeOverrides overrides) throws Exception {
    var config =
        new InProcessClusterConfig(
            "fixed",
            files,
            FreePorts.baseFor(regions.size()),
            new TreeMap<>(regions),
            List.of(StrictTables.letters(), StrictTables.visits()),
            RegionSettings.partitioned(EU_WEST, 3),
            /* tls= */ false);
    InProcessCluster started =
        InProcessCluster.startWithoutControllers(
            config, overrides, (node, fault) -> failures.add(fault));
    RunningCluster.await().until(started::hasLeaders);
    return started;
  }

  private static ZoneNode startNode(NodeId node, Directory directory, Path data)
      throws IOException {
    var engine =
        new ZoneNodeConfig.EngineConfig(16L << 20, /* allowRamDisk= */ true, /* converts= */ false);
    return ZoneNode.start(
        ZoneNodeConfig.of(node, EU_WEST, data).with(draft -> draft.engine = engine),
        directory,
        new ZoneNode.Clocks(PhysicalClock.system(), Ticker.system()),
        NodeSql::new,
        fault -> {});
  }

  /** Returns what a command prints. It must not succeed. */
  private String run(String command) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, /* autoFlush= */ true);
    String line = command + " --endpoints " + Iterables.getLast(cluster.clientConfig().endpoints());
    assertThat(Main.run(writer, writer, line.split(" ", -1))).as("%s", output).isNotZero();
    return output.toString();
  }

  private static Directory withOwnLogs(Directory directory) {
    SortedMap<Region, RegionEntry> regions = new TreeMap<>();
    directory.regions().forEach((name, region) -> regions.put(name, withOwnLogs(region)));
    return new Directory(
        directory.version(), directory.cluster(), regions, directory.tables(), directory.domains());
  }

  private static RegionEntry withOwnLogs(RegionEntry region) {
    Layout layout = region.layout();
    return new RegionEntry(
        region.region(),
        region.origin(),
        new Layout(
            layout.version(),
            layout.partitions().stream()
                .map(partition -> partition.withLog(partition.id()))
                .toList()),
        region.nodes(),
        region.coordinates());
  }
}
