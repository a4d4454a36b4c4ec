package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static dev.isochrone.chaos.application.Cluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import dev.isochrone.wire.conflict.LostTransaction;
import dev.isochrone.zone.boot.ZoneNode;
import dev.isochrone.zone.disk.DiskWatermarks;
import dev.isochrone.zone.disk.OutboxLimits;
import dev.isochrone.zone.store.record.PeerProgress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** America fails behind paused links. The list of lost transactions must tell the truth. */
@Tag("full")
class ExactLossesTest {
  private static final Region AP = new Region("ap-south");
  private static final OutboxLimits OUTBOX = new OutboxLimits(200_000, Duration.ofDays(1));

  private static final String SCHEMA =
      """
      CREATE TABLE accounts (id serial PRIMARY KEY, mail text UNIQUE, n int) WITH (locality = 'by-row')
      CREATE TABLE plans (id int PRIMARY KEY, n int) WITH (locality = 'global')
      CREATE TABLE notes (id int PRIMARY KEY, body text) WITH (home = 'us-east')
      INSERT INTO accounts (id, n, sql_home) SELECT -i, 100, 'us-east' FROM generate_series(1, 3) i
      INSERT INTO accounts (id, n, sql_home) VALUES (-4, 100, 'eu-west'), (-5, 100, 'eu-west')
      INSERT INTO plans VALUES (1, 0)
      INSERT INTO notes VALUES (1, 'base')
      """;

  /** A transfer, a deletion, a move, a sign-up with a claim, and a write of a global row. */
  private static final String OVER_REGIONS =
      """
      UPDATE accounts SET n = n - 30 WHERE id = -1; UPDATE accounts SET n = n + 30 WHERE id = -4
      DELETE FROM accounts WHERE id = -2; UPDATE accounts SET n = n + 100 WHERE id = -5
      UPDATE accounts SET sql_home = 'eu-west' WHERE id = -3
      INSERT INTO accounts (id, mail, n) VALUES (-6, 'ann', 0)
      UPDATE plans SET n = 1 WHERE id = 1
      """;

  private static final String SINCE =
      """
      INSERT INTO accounts (id, n, sql_home) VALUES (-2, 0, 'us-east')
      UPDATE accounts SET n = n + 500, mail = mail || '2', sql_home = 'us-east'
      UPDATE plans SET n = 2
      UPDATE notes SET body = 'present'
      """;

  private Cluster cluster;

  @BeforeEach
  void start(@TempDir Path dir) throws Exception {
    var disk = new DiskWatermarks(0.85, 0.92, 0.9, Optional.of(OUTBOX));
    cluster = new Cluster(dir, Set.of(EU, US, AP), 2, node -> node.with(it -> it.disk = disk));
    run(EU, SCHEMA);
    run("table create marks --key id --pinned us-east --transactional");
    run("put marks a {} --write-concern all"); // Confirmed once no cut can be earlier.
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void list_heirCompletedCommitsAndChangedTheirRows_hasOnlyTheLocalOne() throws Exception {
    links("pause");
    run(US, OVER_REGIONS);
    run(US, "UPDATE notes SET body = 'lost' WHERE id = 1");
    failOver();
    cluster.split(AP);
    run(AP, SINCE);
    run("partition merge ap-south 2");
    // The base of the lost row is in that history, which a restart would take.
    patiently().until(() -> cluster.sum("isochrone_history_pending_copies") == 0);
    cluster.kill(AP);
    cluster.servers().start(cluster.node(AP).id());

    List<LostTransaction> lost = failBack();

    assertThat(lost).hasSize(1);
    assertThat(lost.get(0).rows()).isEqualTo(Map.of("notes", 1));
    assertThat(lost.get(0).incomplete()).isEmpty();
    assertThat(run("lost show " + lost.get(0).id()))
        .containsPattern("\"base\".*\"lost\".*\"present\"");
    assertThat(run("conflicts list accounts")).doesNotContain("us-east");
    assertThat(cluster.run(EU, "lost replay --all", any -> {}).output())
        .contains("lost show", "--overwrite, which destroys");
    try (Sql sql = cluster.connectSql(EU)) {
      assertThat(sql.rows("SELECT n FROM accounts ORDER BY id DESC"))
          .containsExactly("570", "500", "600", "630", "700", "500");
    }
  }

  @Test
  void list_heirAppliedADecidedMigrationAgain_isEmpty() throws Exception {
    try (Sql sql = cluster.connectSql(EU)) {
      CommitTrap trap = cluster.trap(sql, CommitTrap.Point.APPLYING);
      var commit =
          trap.start(
              "ALTER TABLE notes ADD n int; UPDATE notes SET n = 1; CREATE INDEX ON notes (n)");
      links("pause");
      trap.release();
      patiently()
          .until(
              () -> cluster.run(US, "get notes 1 -c eventual", any -> {}).output().contains(":1"));
      failOver();

      assertThat(commit.get()).isEqualTo("00000");
    }

    assertThat(failBack()).isEmpty();
    assertThat(run("get notes 1")).contains("\"n\":1");
  }

  @Test
  void list_failedRegionGaveUpItsOutbox_saysThatRowsMayBeMissing() throws Exception {
    links("pause");
    run(US, "UPDATE notes SET body = 'first' WHERE id = 1; INSERT INTO notes VALUES (2, 'first')");
    run(
        US,
        "UPDATE notes SET body = 'next' WHERE id = 1; INSERT INTO notes SELECT generate_series(3, 9000)");
    patiently().until(this::hasGivenUpChanges);
    failOver();

    assertThat(failBack())
        .hasSize(2)
        .allSatisfy(lost -> assertThat(lost.incomplete().orElse("")).contains("gave up an outbox"));
  }

  private boolean hasGivenUpChanges() {
    ZoneNode node = cluster.servers().node(cluster.node(US).id()).orElseThrow();
    return node.status().replicas().stream()
        .flatMap(status -> node.replica(status.partition()).stream())
        .map(replica -> replica.metadata().parts().peers().values())
        .anyMatch(peers -> peers.stream().noneMatch(PeerProgress::hasAllRows));
  }

  private void failOver() {
    cluster.kill(US);
    run("region failover us-east --isolated --timeout 60");
  }

  private List<LostTransaction> failBack() throws Exception {
    cluster.restart(US);
    links("resume");
    try (IsochroneClient client = cluster.connect(EU)) {
      patiently()
          .until(() -> client.refreshDirectory().overrides().versions().failovers().isEmpty());
      run("region failback us-east --timeout 60");
      return client.lostTransactions().list("", /* withSettled= */ true);
    }
  }

  private void links(String verb) {
    List.of(EU, AP).forEach(to -> run("replication %s --from us-east --to %s".formatted(verb, to)));
  }

  private void run(Region region, String transactions) throws Exception {
    try (Sql sql = cluster.connectSql(region)) {
      sql.run(transactions.lines().toArray(String[]::new));
    }
  }

  private String run(String command) {
    Cluster.Result result = cluster.run(EU, command, any -> {});
    result.requireDone();
    return result.output();
  }
}
