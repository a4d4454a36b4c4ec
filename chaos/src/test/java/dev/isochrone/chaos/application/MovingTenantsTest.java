package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.chaos.check.Finding;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.recording.Recorder;
import dev.isochrone.chaos.recording.RecorderLimits;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.workload.DrillWorkload;
import dev.isochrone.chaos.workload.DrillWorkloads;
import dev.isochrone.chaos.workload.WorkloadParams;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.Region;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The checks of the drills' moving tenants pass after an undrop, and find damaged rows. */
@Tag("full")
class MovingTenantsTest {
  private static final List<Region> REGIONS = List.of(EU, US, new Region("ap-south"));
  private static final int REQUESTS = 30;

  private final Recorder recorder = new Recorder(Ticker.system(), RecorderLimits.DEFAULT);
  @AutoClose private final Cluster cluster;

  MovingTenantsTest(@TempDir Path dir) throws Exception {
    cluster = new Cluster(dir, Set.copyOf(REGIONS), /* partitions= */ 2);
  }

  @Test
  void check_passesAfterAnUndrop_andFindsDamage() throws Exception {
    var params =
        new WorkloadParams(
            cluster.clientConfig(), REGIONS, recorder, /* seed= */ 1, /* keepsTables= */ true);
    try (DrillWorkload workload = DrillWorkloads.create("sql-tenants", params).orElseThrow()) {
      workload.prepare();
      workload.start();
      Cluster.patiently()
          .atMost(Duration.ofMinutes(3))
          .until(() -> recorder.counts().answered() >= REQUESTS);
      workload.stop();
      assertPasses(workload.check());

      truncateAndUndrop();
      assertPasses(workload.check());

      damageRows();
      assertThat(workload.check())
          .<Finding>flatMap(result ->
              result.verdict() instanceof Verdict.Failed failed ? failed.findings() : List.of())
          .map(Finding::violation)
          .contains(
              Violation.STALE_READ,
              Violation.ELEMENT_TWICE,
              Violation.ORPHAN,
              Violation.TOTAL_WRONG,
              Violation.ELEMENT_LOST);
    }
  }

  private void truncateAndUndrop() throws Exception {
    HlcTimestamp before = Cluster.now();
    try (Sql sql = cluster.connectSql(US)) {
      sql.run("TRUNCATE drill_tenants.products CASCADE");
    }
    cluster
        .run(US, "table undrop drill_tenants.products --cascade --as-of " + before, any -> {})
        .requireDone();
  }

  private void damageRows() throws Exception {
    try (Sql sql = cluster.connectSql(EU)) {
      sql.run(
          "SET search_path = drill_tenants",
          "UPDATE products SET price = -1",
          "ALTER TABLE users DROP CONSTRAINT users_email_key",
          "INSERT INTO users (tenant_id, email) VALUES (1, 'twice'), (2, 'twice')",
          "ALTER TABLE lines DROP CONSTRAINT lines_order_id_fkey",
          "DELETE FROM orders WHERE id > " + REGIONS.size());
    }
  }

  private static void assertPasses(List<CheckResult> results) {
    System.out.println(results);
    assertThat(results).allMatch(result -> result.verdict() instanceof Verdict.Passed);
  }
}
