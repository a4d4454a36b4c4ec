package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.server.encryption.WrappingKeys;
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
