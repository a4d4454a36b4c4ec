package dev.isochrone.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades three regions of the latest release server by server, and finalizes the upgrade, while a
 * {@link Teller} in each region commits transactions of SQL across the regions.
 */
@Tag("full")
@Tag("processes")
@Timeout(1_800)
class SqlRollingUpgradeTest {
  private static final List<String> REGIONS = List.of("ap-south", "eu-west", "us-east");

  /** Only eu-west has a majority while one of its nodes is replaced. */
  private static final Map<String, List<String>> ZONES =
      Map.of("ap-south", List.of("a"), "eu-west", List.of("a", "b", "c"), "us-east", List.of("a"));

  private static final String WRONG_BALANCES =
      """
      SELECT id FROM accounts a
      WHERE balance <> (SELECT count(*) FROM transfers WHERE payee = a.id)
        - (SELECT count(*) FROM transfers WHERE payer = a.id)
      """;

  @Test
  void upgrade_ofThreeRegionsUnderLoad_keepsExactlyTheCommittedTransfers(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path dir) throws Exception {
    try (ReleasedCluster cluster = ReleasedCluster.create(Release.latest(), dir, ZONES)) {
      createBank(cluster);
      List<Teller> tellers;
      try (Teller first = new Teller(cluster, REGIONS, 0);
          Teller second = new Teller(cluster, REGIONS, 1);
          Teller third = new Teller(cluster, REGIONS, 2)) {
        tellers = List.of(first, second, third);
        tellers.forEach(Teller::awaitProgress);

        for (String server : cluster.servers()) {
          cluster.upgrade(server);
          tellers.forEach(Teller::awaitProgress);
        }
        cluster.finalizeUpgrade();
        tellers.forEach(Teller::awaitProgress);
      }

      cluster.awaitConvergence();
      for (String region : REGIONS) {
        verifyBank(cluster, region, tellers);
      }
      var _ = cluster.command("verify", "--indexes", "--foreign-keys", "--timeout", "120");
    }
  }

  private static void createBank(ReleasedCluster cluster) throws SQLException {
    try (Sql sql = cluster.connectSql()) {
      sql.run(Teller.SCHEMA.toArray(String[]::new));
    }
    for (int place = 0; place < REGIONS.size(); place++) {
      try (Sql sql = cluster.connectSql(REGIONS.get(place))) {
        Teller.openAccounts(sql, place);
      }
    }
  }

  private static void verifyBank(ReleasedCluster cluster, String region, List<Teller> tellers)
      throws SQLException {
    Set<String> acknowledged = new HashSet<>();
    Set<String> possible = new HashSet<>();
    for (Teller teller : tellers) {
      acknowledged.addAll(teller.acknowledged());
      possible.addAll(teller.unknown());
    }
    possible.addAll(acknowledged);
    try (Sql sql = cluster.connectSql(region)) {
      assertThat(sql.rows("SELECT code FROM transfers"))
          .containsAll(acknowledged)
          .isSubsetOf(possible)
          .doesNotHaveDuplicates();
      assertThat(sql.rows("SELECT id FROM transfers")).doesNotHaveDuplicates();
      assertThat(sql.rows(WRONG_BALANCES)).isEmpty();
    }
  }
}
