package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.server.encryption.WrappingKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sequences on real nodes, whose counters are lost in a failover. */
@Tag("full")
class RegionalSequencesTest {
  /** The standby of us-east. */
  private static final Region ASIA = new Region("ap-south");

  private static final String TAKE = "SELECT 's' || nextval('s') FROM generate_series(1, %s)";
  private static final String INSERT =
      "INSERT INTO %s (n) SELECT generate_series(1, 1100) RETURNING '%1$s' || id";

  private final List<String> values = new ArrayList<>();

  @Test
  void nextval_throughOutageFailoverAndRestore_isLocalAndNeverRepeats(@TempDir Path dir)
      throws Exception {
    String backup = dir.resolve("backup") + " --key " + WrappingKeys.createFile(dir.resolve("key"));
    try (Cluster cluster = new Cluster(dir.resolve("first"), Set.of(EU, US), 1);
        Sql eu = cluster.connectSql(EU)) {
      eu.run(
          "CREATE TABLE spread (id serial PRIMARY KEY, n int); CREATE TABLE moved (id bigserial PRIMARY KEY, n int); CREATE SEQUENCE s");
      use(eu);
      eu.run(
          "ALTER SEQUENCE s MAXVALUE 4000001",
          "ALTER SEQUENCE s SET (locality = 'regional'); ALTER TABLE spread SET (locality = 'by-row'); ALTER TABLE moved SET (home = 'us-east')");
      try (Sql us = cluster.connectSql(US)) {
        values.addAll(us.rows(TAKE.formatted(6500))); // Passes three checkpoints.
        cluster.run(EU, "replication pause --from us-east --to eu-west", any -> {}).requireDone();
        us.run("SET isochrone.regions = 'local'");
        use(us);
        assertThat(us.state(TAKE.formatted(5000))).isEqualTo("58000");
      }
      cluster.kill(US);
      values.addAll(eu.rows(INSERT.formatted("spread")));
      cluster.run(EU, "region failover us-east --isolated", any -> {}).requireDone();
      use(eu);
      failBack(cluster);
      try (Sql us = cluster.connectSql(US)) {
        us.run("SET isochrone.regions = 'local'");
        use(us);
      }
      cluster.run(EU, "backup run --once --to " + backup, any -> {}).requireDone();
      use(eu);
    }
    try (Cluster cluster = new Cluster(dir.resolve("second"), Set.of(EU, US), 1);
        Sql eu = cluster.connectSql(EU)) {
      cluster.run(EU, "restore --from " + backup, any -> {}).requireDone();
      Cluster.patiently().until(() -> eu.state("TABLE spread; TABLE moved").equals("00000"));
      use(eu);
    }
  }

  @Test
  void nextval_onOlderDisks_neverRepeats(@TempDir Path dir) throws Exception {
    try (Cluster cluster = new Cluster(dir, Set.of(ASIA, EU, US), 2)) {
      take(cluster, US, "CREATE SEQUENCE s MAXVALUE 4000001");
      Path disk = dir.resolve(cluster.node(US).id().name());
      cluster.stop(US);
      assertThat(new ProcessBuilder("cp", "-a", disk.toString(), disk + ".old").start().waitFor())
          .isZero();
      cluster.restart(US);
      for (int i = 0; i < 8; i++) {
        take(cluster, US); // Passes checkpoints, so the other regions get newer rows.
      }
      pauseLinks(cluster, ASIA, EU);
      take(cluster, US);
      cluster.kill(US);
      Files.move(disk, dir.resolve("lost"));
      Files.move(Path.of(disk + ".old"), disk);
      cluster.restart(US);
      take(cluster, US);
    }
  }

  @Test
  void nextval_heirThatIsNoStandbyLags_stopsAfterTwoLeads(@TempDir Path dir) throws Exception {
    try (Cluster cluster = new Cluster(dir, Set.of(ASIA, EU, US), 1);
        Sql us = cluster.connectSql(US)) {
      us.run("CREATE SEQUENCE s MAXVALUE 2000001", TAKE.formatted(6000));
      pauseLinks(cluster, EU);
      assertThat(us.state(TAKE.formatted(4001))).isEqualTo("58000");
      cluster.kill(EU);
      take(cluster, US); // A region that is away stops nothing.
    }
  }

  @Test
  void insert_throughThreeNodesThatDieInTurn_getsAscendingIds(@TempDir Path dir) throws Exception {
    try (var servers = ClusterBuilder.in(dir).region(EU, 3).start((id, failure) -> {})) {
      try (Sql sql = Sql.connect(servers.sqlAddress(servers.nodes().get(0)), "user=postgres")) {
        sql.run("CREATE TABLE t (id serial PRIMARY KEY) WITH (locality = 'by-row')");
      }
      List<Long> ids = new ArrayList<>();
      for (NodeId victim : servers.nodes()) {
        insertInTurn(servers, ids);
        servers.kill(victim);
        insertInTurn(servers, ids);
        servers.start(victim);
        Cluster.patiently().until(servers::hasLeaders);
      }
      assertThat(ids).hasSize(30).isSorted().doesNotHaveDuplicates();
    }
  }

  private static void insertInTurn(InProcessCluster servers, List<Long> ids) throws SQLException {
    for (int round = 0; round < 2; round++) {
      for (NodeId node : servers.nodes()) {
        if (servers.node(node).isPresent()) {
          try (Sql sql = Sql.connect(servers.sqlAddress(node), "user=postgres")) {
            ids.add(Long.valueOf(sql.rows("INSERT INTO t DEFAULT VALUES RETURNING id").get(0)));
          }
        }
      }
    }
  }

  private static void pauseLinks(Cluster cluster, Region... peers) {
    for (Region peer : peers) {
      cluster.run(US, "replication pause --from us-east --to " + peer, any -> {}).requireDone();
    }
  }

  private void take(Cluster cluster, Region region, String... first) throws SQLException {
    try (Sql sql = cluster.connectSql(region)) {
      sql.run(first);
      Cluster.patiently()
          .ignoreExceptionsInstanceOf(SQLException.class)
          .until(() -> values.addAll(sql.rows(TAKE.formatted(1100))));
    }
    assertThat(values.stream().distinct().count()).isEqualTo(values.size());
  }

  private void use(Sql sql) throws SQLException {
    values.addAll(sql.rows(TAKE.formatted(1100)));
    values.addAll(sql.rows(INSERT.formatted("spread")));
    values.addAll(sql.rows(INSERT.formatted("moved")));
    assertThat(values.stream().distinct().count()).isEqualTo(values.size());
  }

  private static void failBack(Cluster cluster) throws Exception {
    cluster.restart(US);
    cluster.run(EU, "replication resume --from us-east --to eu-west", any -> {}).requireDone();
    try (IsochroneClient client = cluster.connect(EU)) {
      Cluster.patiently()
          .until(() -> client.refreshDirectory().overrides().versions().failovers().isEmpty());
    }
    cluster.run(EU, "region failback us-east", any -> {}).requireDone();
  }
}
