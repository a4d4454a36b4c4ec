package dev.isochrone.chaos.e2e;

import static dev.isochrone.cli.demo.DemoTable.EU_WEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.isochrone.cli.Main;
import dev.isochrone.cli.demo.DemoTable;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.Table;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.zone.boot.ZoneNode;
import dev.isochrone.zone.health.metrics.NodeMetrics;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the metrics of requests, and the command that shows them. */
@Tag("ci")
class NodeMetricsPageTest {
  private static final Document CITY = Document.of(Map.of("name", new Value.Text("Lyon")));

  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

  @Test
  void metrics_clientRequests_areCountedByKindAndOutcome(@TempDir Path dir) throws Exception {
    try (InProcessCluster cluster =
        ClusterBuilder.in(dir)
            .region(EU_WEST, 1)
            .tables(cities())
            .start((id, fault) -> failures.add(fault))) {
      ZoneNode node = cluster.node(cluster.nodes().get(0)).orElseThrow();
      NodeMetrics metrics = node.metrics();
      String endpoint = cluster.clientConfig().endpoints().get(0).toString();
      try (IsochroneClient client = IsochroneClient.connect(ClientConfig.forEndpoints(endpoint))) {
        sendRequests(client.table("cities"));
      }

      RunningCluster.await() // A scan counts when its stream ends, after the client has all rows.
          .until(() ->
              metrics
                  .metrics()
                  .text()
                  .contains("isochrone_requests_total{kind=\"scan\",outcome=\"done\"} 1.0\n"));
      assertThat(metrics.metrics().text())
          .contains("isochrone_requests_total{kind=\"put\",outcome=\"done\"} 2.0\n")
          .contains("isochrone_requests_total{kind=\"delete\",outcome=\"done\"} 1.0\n")
          .contains("isochrone_requests_total{kind=\"get_strong\",outcome=\"done\"} 1.0\n")
          .contains("isochrone_requests_total{kind=\"get_leased\",outcome=\"done\"} 1.0\n")
          .contains("isochrone_requests_total{kind=\"get_eventual\",outcome=\"done\"} 3.0\n")
          .contains(
              "isochrone_requests_total{kind=\"get_other\",outcome=\"INVALID_REQUEST\"} 1.0\n")
          .contains("isochrone_request_seconds_count{kind=\"put\"} 2\n")
          .contains("isochrone_queue_commands{partition=\"0\"} 0.0\n")
          .doesNotContain("Lyon")
          .doesNotContain("FR");
      assertThat(run("status", "--endpoints", endpoint)).contains("CACHE HITS");
      assertThat(run("status", "-o", "json", "--endpoints", endpoint))
          .contains("\"row_cache_hits\":", "\"row_cache_misses\":", "\"queued_commands\":0");
    }
    assertThat(failures).isEmpty();
  }

  private static void sendRequests(Table table) throws RefusedException {
    table.put("FR/1", CITY);
    table.put("FR/2", CITY);
    table.delete("FR/2");
    table.get("FR/1", Consistency.STRONG);
    table.get("FR/1", Consistency.LEASED);
    for (int i = 0; i < 3; i++) {
      table.get("FR/1", Consistency.EVENTUAL);
    }
    RefusedException exception =
        catchThrowableOfType(
            RefusedException.class,
            () -> table.get(new KeyForm.Text("FR/1"), ReadLevel.regions(9)));
    assertThat(exception.refusal().code()).isEqualTo(RefusalCode.INVALID_REQUEST);
    try (RowScan scan = table.scan(ScanRange.ALL)) {
      while (scan.next().isPresent()) {
        assertThat(scan.header()).isPresent();
      }
    }
  }

  private static TableSpec cities() {
    TableSpec demo = DemoTable.cities();
    return new TableSpec(
        demo.id(),
        demo.name(),
        demo.key(),
        demo.partitionKeyColumns(),
        demo.columns(),
        new TableSpec.Placement(
            TableLocality.REGIONAL_BY_TABLE,
            new HomeRule.Pinned(DemoTable.EU_WEST),
            Partitioning.HASH),
        demo.versions());
  }

  private static String run(String... args) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int exitCode = Main.run(new PrintWriter(out, true), new PrintWriter(err, true), args);
    assertThat(exitCode).as("%s%s", out, err).isZero();
    return out.toString();
  }
}
