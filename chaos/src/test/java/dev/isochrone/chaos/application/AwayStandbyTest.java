package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static dev.isochrone.chaos.application.Cluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.model.Region;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Europe commits with a second region while its standby is down. */
@Tag("full")
class AwayStandbyTest {
  private static final Region ASIA = new Region("ap-south");

  @Test
  void commit_standbyIsDown_worksAndSurvivesAFailoverAfterItsReturn(@TempDir Path dir)
      throws Exception {
    try (Cluster cluster = new Cluster(dir, Set.of(EU, US, ASIA));
        Sql eu = cluster.connectSql(EU)) {
      eu.run(
          "CREATE TABLE accounts (region text, id int, PRIMARY KEY (region, id)) WITH (home_column = region, partition_key = 'region, id')");
      Region standby = cluster.standbysOf(EU).get(0);
      Region other = standby.equals(US) ? ASIA : US;
      String insert =
          "INSERT INTO accounts SELECT r, i FROM unnest(ARRAY['eu-west', '%s']) r, generate_series(1, 10) i"
              .formatted(other);

      cluster.kill(standby);
      patiently().until(() -> eu.state(insert), "00000"::equals);
      assertThat(cluster.standbysOf(EU)).containsExactly(other);
      eu.run(
          "DELETE FROM accounts WHERE region IN ('eu-west', '%s') AND id IN (1, 2)"
              .formatted(other));

      cluster.restart(standby);
      patiently().until(() -> cluster.standbysOf(EU), List.of(standby)::equals);
      cluster.kill(EU);
      cluster.run(other, "region failover eu-west --isolated", any -> {}).requireDone();

      try (Sql heir = cluster.connectSql(standby)) {
        assertThat(heir.rows("SELECT count(*) FROM accounts GROUP BY region"))
            .containsExactly("8", "8");
      }
    }
  }
}
