package dev.isochrone.chaos.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.chaos.check.Figures;
import dev.isochrone.chaos.check.Finding;
import dev.isochrone.chaos.check.PartitionLog;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.disk.DiskChecker;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.cli.Main;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.local.deployment.FreeLoopbackRange;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.local.deployment.LocalDeploymentFile;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.Copies;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.zone.store.checkpoint.FileOperations;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.FileEngine;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEntry;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.runs.MaintenanceBudget;
import dev.isochrone.zone.store.runs.OpenFiles;
import dev.isochrone.zone.store.runs.RunEngines;
import dev.isochrone.zone.store.xodus.XodusEngines;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two regions with one and two partitions write, and one leader is killed permanently. Afterwards
 * their disks must pass all checks. Then one stored value is changed, and the checks must detect
 * it.
 */
@Tag("full")
@Tag("processes")
class DiskCheckerTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Region EUROPE = new Region("eu-west");
  private static final Region ASIA = new Region("ap-south");

  /** Rows with a home in either region. */
  private static final TableSpec HOMED =
      table(
          "homed",
          new TableSpec.Placement(
              TableLocality.REGIONAL_BY_ROW,
              new HomeRule.ByHash(new TreeMap<>(Map.of(EUROPE, 1, ASIA, 1))),
              Partitioning.HASH));

  private static final TableSpec SHARED =
      table("shared", TableSpec.Placement.multiMaster(ConflictPolicy.VECTOR));

  /** Rows that never leave Europe. */
  private static final TableSpec BOUND =
      table(
          "bound",
          new TableSpec.Placement(
              TableLocality.REGIONAL_BY_TABLE,
              new HomeRule.Pinned(EUROPE),
              Partitioning.HASH,
              Optional.empty(),
              Optional.of(new DomainName("europe")),
              Copies.ALL));

  private final List<PartitionLog.Leadership> leaderships = new ArrayList<>();

  @TempDir private Path dir;
  @TempDir private Path scratch;

  @Test
  @Timeout(300)
  void check_stoppedCluster_passesUntilAValueIsChanged() throws Exception {
    LocalDeployment deployment =
        LocalDeployment.create(dir.resolve("world"), deploymentFile(), InstalledServers.program());
    List<String> servers = deployment.servers().stream().map(LocalDeployment.Server::name).toList();
    String killed;
    try {
      deployment.up(TIMEOUT, waitedFor -> {});
      killed = writeRows(deployment);
      assertThatThrownBy(() -> DiskChecker.of(deployment, scratch))
          .hasMessageContaining("is still running");
      deployment.stop(servers);
    } finally {
      deployment.kill(servers);
    }

    DiskChecker diskChecker = DiskChecker.of(deployment, scratch);
    assertThat(diskChecker.logs()).hasSize(3 + 2);
    assertThat(diskChecker.dumps()).hasSize(3 + 1);
    List<CheckResult> results = diskChecker.check(leaderships);
    assertThat(results)
        .hasSize(3)
        .allMatch(checkResult -> checkResult.verdict() instanceof Verdict.Passed);
    Figures regions = results.get(2).verdict().figures();
    assertThat(regions.get("rows")).isEqualTo(100 + 80);
    assertThat(regions.get("tombstones")).isPositive();
    assertThat(regions.get("siblings")).isPositive();
    assertThat(logOf(deployment, "eu-west-a")).contains("init", "write", "remote");

    // The killed node has its rows only in the log, not in the store.
    String other = killed.equals("eu-west-b") ? "eu-west-c" : "eu-west-b";
    changeOneValue(deployment.data(other).resolve("partition-0").resolve("store"));
    assertThat(DiskChecker.of(deployment, scratch).check(leaderships))
        .filteredOn(checkResult -> checkResult.verdict() instanceof Verdict.Failed)
        .hasSize(2)
        .allSatisfy(checkResult ->
            assertThat(((Verdict.Failed) checkResult.verdict()).findings())
                .extracting(Finding::violation)
                .contains(Violation.VALUES_DIFFER));
    assertThat(scratch).isEmptyDirectory();
  }

  private static LocalDeploymentFile deploymentFile() throws Exception {
    SortedMap<Region, List<Zone>> zones = new TreeMap<>();
    zones.put(EUROPE, List.of(new Zone("a"), new Zone("b"), new Zone("c")));
    zones.put(ASIA, List.of(new Zone("a")));
    LocalDeploymentFile equalRegions =
        LocalDeploymentFile.plan(
            "evidence",
            zones,
            /* partitions= */ 1,
            FreeLoopbackRange.find(RandomGenerator.getDefault()));
    SortedMap<String, LocalDeploymentFile.RegionPart> regions =
        new TreeMap<>(equalRegions.regions());
    regions.computeIfPresent(
        ASIA.name(),
        (name, part) ->
            new LocalDeploymentFile.RegionPart(
                part.witness(),
                /* partitions= */ 2,
                part.controllers(),
                part.nodes(),
                part.lost(),
                part.joined()));
    return new LocalDeploymentFile(
        equalRegions.cluster(),
        regions,
        equalRegions.domain(),
        equalRegions.proxies(),
        equalRegions.tls());
  }

  private static TableSpec table(String name, TableSpec.Placement placement) {
    return new TableSpec(
        1,
        TableName.parse(name),
        List.of(new KeyColumn("id", KeyType.STRING)),
        /* partitionKeyColumns= */ 1,
        List.of(),
        placement,
        TableSpec.Versions.FIRST);
  }

  /** Returns the name of the killed node. */
  private String writeRows(LocalDeployment deployment) throws Exception {
    try (IsochroneClient europe =
            IsochroneClient.connect(deployment.clientConfig().withRegion(EUROPE));
        IsochroneClient asia =
            IsochroneClient.connect(deployment.clientConfig().withRegion(ASIA))) {
      europe
          .schema()
          .createDomain(
              new ResidencyDomain(new DomainName("europe"), new TreeSet<>(List.of(EUROPE))));
      for (TableSpec table : List.of(HOMED, SHARED, BOUND)) {
        europe.schema().createTable(table);
      }
      assertThat(
              europe
                  .schema()
                  .awaitPropagation(directory -> directory.table(BOUND.name()).isPresent()))
          .isEmpty();

      write(europe, asia, /* round= */ 1);
      String killed = leader(europe, EUROPE);
      deployment.kill(List.of(killed));
      write(europe, asia, /* round= */ 2);
      Awaitility.await()
          .atMost(TIMEOUT)
          .during(Duration.ofMillis(500))
          .until(() -> isReplicated(europe));
      assertThat(leader(europe, EUROPE)).isNotEqualTo(killed);
      return killed;
    }
  }

  private static void write(IsochroneClient europe, IsochroneClient asia, int round)
      throws Exception {
    Table homed = europe.table(HOMED.name().toString());
    Table bound = europe.table(BOUND.name().toString());
    for (int i = 0; i < 100; i++) {
      homed.put("row " + i, document(round));
      if (i % 5 == round) {
        homed.delete("row " + i);
        bound.put(round + " row " + i, document(round));
      }
    }
    for (int i = 0; i < 40; i++) {
      KeyForm key = new KeyForm.Text(round + " both " + i);
      CompletableFuture.allOf(
              europe.table(SHARED.name().toString()).putAsync(key, document(1), unconditionally()),
              asia.table(SHARED.name().toString()).putAsync(key, document(2), unconditionally()))
          .join();
    }
  }

  private static Condition unconditionally() {
    return Condition.None.NONE;
  }

  private static Document document(int round) {
    return Document.of(Map.of("round", new Value.Int64(round)));
  }

  /** Records all leaders, and returns a leader of the region. */
  private String leader(IsochroneClient client, Region region) {
    Map<Region, String> leaders = new TreeMap<>();
    Awaitility.await()
        .atMost(TIMEOUT)
        .until(() -> {
          for (NodeStatus node : runningNodes(client)) {
            for (ReplicaStatus replica : node.replicas()) {
              if (replica.leadership().leads()) {
                leaders.put(node.region(), node.node().name());
                leaderships.add(
                    new PartitionLog.Leadership(
                        DiskChecker.partition(node.region(), replica.partition()),
                        replica.leadership().term(),
                        node.node().name()));
              }
            }
          }
          return leaders.containsKey(region);
        });
    return Objects.requireNonNull(leaders.get(region));
  }

  private static List<NodeStatus> runningNodes(IsochroneClient client) {
    List<NodeStatus> nodes = new ArrayList<>();
    for (Outcome<NodeStatus> outcome : client.status().values()) {
      if (outcome instanceof Outcome.Done<NodeStatus> done) {
        nodes.add(done.value());
      }
    }
    return nodes;
  }

  /**
   * Returns whether every partition has a leader and its peers have acknowledged its complete
   * outbox.
   */
  private static boolean isReplicated(IsochroneClient client) {
    List<ReplicaStatus> leaders =
        runningNodes(client).stream()
            .flatMap(node -> node.replicas().stream())
            .filter(replica -> replica.leadership().leads())
            .toList();
    return leaders.size() == 1 + 2
        && leaders.stream()
            .map(ReplicaStatus::outbox)
            .allMatch(outbox ->
                !outbox.links().isEmpty()
                    && outbox.links().stream()
                        .allMatch(link -> link.acknowledged() == outbox.last()));
  }

  private static String logOf(LocalDeployment deployment, String node) {
    StringWriter out = new StringWriter();
    int code =
        Main.run(
            new PrintWriter(out, true),
            new PrintWriter(out, true),
            "debug",
            "log",
            "--limit=100000",
            deployment.data(node).toString());
    assertThat(code).as("%s", out).isZero();
    return out.toString();
  }

  /** Keeps the checksum valid, as a bug in the server would. */
  private static void changeOneValue(Path store) throws Exception {
    FileEngine engine =
        new RunEngines(
                new XodusEngines(32L << 20, /* allowRamDisk= */ true),
                FileOperations.ofThisMachine(),
                OpenFiles.OF_PROCESS,
                Keyring.of(),
                () -> false,
                table -> false,
                () -> false,
                MaintenanceBudget.offline())
            .open(store);
    try {
      KvBatch change;
      try (KvSnapshot snapshot = engine.snapshot()) {
        Iterator<KvEntry> rows = snapshot.from(ColumnFamily.ROWS, Bytes.EMPTY);
        KvEntry row = rows.next();
        while (RecordCodec.isTombstone(row.value())) {
          row = rows.next();
        }
        RowKey key = RowKey.decode(row.key());
        RowVersion original = RecordCodec.decode(key.key(), row.value());
        RowVersion changed =
            new RowVersion(
                original.version(),
                /* tombstone= */ false,
                original.writtenBy(),
                original.cause(),
                original.context(),
                DocumentCodec.encode(document(3)));
        change =
            KvBatch.of(
                List.of(
                    new KvChange.Put(
                        ColumnFamily.ROWS, row.key(), RecordCodec.encode(key.key(), changed))));
      }
      engine.write(change);
    } finally {
      engine.close();
    }
  }
}
