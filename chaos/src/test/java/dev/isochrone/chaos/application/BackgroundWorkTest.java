package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Zone;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.wire.cluster.WorkStatus;
import dev.isochrone.zone.boot.ZoneNode;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What three nodes of a region do beside requests. */
@Tag("full")
class BackgroundWorkTest {
  private static final String POLL = "SELECT id FROM job ORDER BY id LIMIT 1";

  private Cluster cluster;
  private Sql sql;

  @BeforeEach
  void start(@TempDir Path dir) throws Exception {
    List<Zone> zones = List.of(new Zone("a"), new Zone("b"), new Zone("c"));
    cluster = new Cluster(dir, new TreeMap<>(Map.of(EU, zones)), 1, UnaryOperator.identity());
    sql = cluster.connectSql(EU);
    sql.run(
        "CREATE TABLE job (id int PRIMARY KEY)",
        "INSERT INTO job SELECT generate_series(1, 20100)");
  }

  @AfterEach
  void stop() throws SQLException {
    sql.close();
    cluster.close();
  }

  @Test
  void firstPoll_afterAnElectionAndAfterASplit_readsFewTombstones() throws Exception {
    sql.run("DELETE FROM job WHERE id <= 20000");
    assertThat(sql.rows(POLL)).containsExactly("20001");
    patiently()
        .untilAsserted(() ->
            assertThat(replicas())
                .map(replica -> replica.store().deadRanges().tombstonesRead())
                .allMatch(count -> count >= 20_000));
    long learned = tombstonesRead();

    NodeId next =
        nodes().stream()
            .filter(node -> !node.replica(0).orElseThrow().isLeader())
            .findFirst()
            .orElseThrow()
            .status()
            .node();
    patiently().until(() -> lead(next));
    assertThat(sql.rows(POLL)).containsExactly("20001");
    assertThat(tombstonesRead() - learned).isLessThan(100);

    split();
    assertThat(sql.rows(POLL)).containsExactly("20001");
    assertThat(tombstonesRead() - learned).isLessThan(100);
    sql.run("INSERT INTO job SELECT generate_series(1, 50)");
    assertThat(sql.rows("SELECT count(*) FROM job")).containsExactly("150");
  }

  @Test
  void indexBuildAndErasure_giveWayOnlyToOtherRequests() throws Exception {
    sql.run(
        "ALTER TABLE job ADD owner int",
        "CREATE TABLE owner (id int PRIMARY KEY)",
        "INSERT INTO owner VALUES (1)",
        "UPDATE job SET owner = 1",
        "ALTER TABLE job ADD FOREIGN KEY (owner) REFERENCES owner ON DELETE CASCADE");

    try (Sql other = cluster.connectSql(EU)) {
      assertThat(watch("CREATE INDEX CONCURRENTLY ON job (owner)", "index build", null).rested())
          .isZero();
      WorkStatus build = watch("CREATE INDEX CONCURRENTLY ON job (id)", "index build", other);
      assertThat(build.rested()).isPositive();
      assertThat(build.total()).isBetween(15_000L, 25_000L);

      assertThat(watch("SELECT erase('owner', 1)", "erasure", other).rested()).isPositive();
    }
  }

  @Test
  void merge_listsItsCopy() throws Exception {
    split();

    var merge =
        CompletableFuture.supplyAsync(
            () -> cluster.run(EU, "partition merge eu-west 1", any -> {}));

    patiently()
        .untilAsserted(() ->
            assertThat(work())
                .map(WorkStatus::what)
                .contains("copy of the rows of partition 1 to 0"));
    merge.get().requireDone();
  }

  /** Runs a statement, and returns the last status of its work. */
  private WorkStatus watch(String statement, String what, @Nullable Sql busy) throws Exception {
    Deque<WorkStatus> seen = new ConcurrentLinkedDeque<>();
    CompletableFuture<String> state = sql.start(statement);
    patiently()
        .pollInterval(Duration.ofMillis(5))
        .until(() -> {
          if (busy != null) {
            busy.run("SELECT 1");
          }
          work().stream().filter(each -> each.what().startsWith(what)).forEach(seen::add);
          return state.isDone();
        });
    assertThat(state.get()).isEqualTo("00000");
    assertThat(work()).noneMatch(each -> each.what().startsWith(what));
    return seen.getLast();
  }

  private void split() throws RefusedException {
    try (IsochroneClient client = cluster.connect(EU)) {
      var split = client.partitions().split(EU, 0);
      patiently().until(() -> client.partitions().hasEnded(EU, split));
    }
  }

  private boolean lead(NodeId next) {
    return nodes().stream()
        .filter(node -> node.replica(0).orElseThrow().isLeader())
        .anyMatch(node ->
            node.status().node().equals(next)
                || node.replica(0).orElseThrow().transferLeadership(next).join());
  }

  private List<WorkStatus> work() {
    return nodes().stream().flatMap(node -> node.status().around().work().stream()).toList();
  }

  private long tombstonesRead() {
    return replicas().stream()
        .mapToLong(replica -> replica.store().deadRanges().tombstonesRead())
        .sum();
  }

  private List<PartitionReplica> replicas() {
    return nodes().stream()
        .flatMap(node ->
            node.status().replicas().stream()
                .flatMap(each -> node.replica(each.partition()).stream()))
        .toList();
  }

  private List<ZoneNode> nodes() {
    return cluster.servers().directory().region(EU).orElseThrow().nodes().keySet().stream()
        .map(id -> cluster.servers().node(id).orElseThrow())
        .toList();
  }
}
