package dev.isochrone.chaos.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.isochrone.cli.Main;
import dev.isochrone.cli.bench.BenchTable;
import dev.isochrone.cli.bench.Workload;
import dev.isochrone.client.Table;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.Region;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.wire.cluster.LinkOrder;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that each workload of the command {@code bench} runs; does not measure performance. */
@Tag("full")
class BenchTest {
  @Test
  void bench_everyWorkload_hasResults(@TempDir Path dir) throws Exception {
    JsonNode report;
    try (RunningCluster cluster = RunningCluster.start(BenchTable.cluster(dir))) {
      BenchTable.createAll(cluster.servers.clientConfig(), TableAttributes.DEFAULT);
      report = bench(cluster.endpoint(BenchTable.HOME));
      assertThat(cluster.errors()).isEmpty();
    }
    assertThat(report.get("figures")).hasSize(Workload.values().length);
    assertThat(report.get("total").longValue()).isEqualTo(20_000);
    for (JsonNode figure : report.get("figures")) {
      String operation = figure.get("operation").textValue();
      double rate = figure.get("rate").doubleValue();
      assertThat(rate).as(operation).isPositive();
      // Two conditional puts of the same row may run concurrently.
      assertThat(figure.get("refused").fieldNames())
          .toIterable()
          .as(operation)
          .isSubsetOf(operation.equals("conditional-put") ? Set.of("CONDITION_FAILED") : Set.of());
      assertThat(figure.has("rows_rate")).isEqualTo(operation.equals("scan"));
      if (operation.equals("scan")) {
        // About 40 of the 200 start keys have fewer than 40 rows after them.
        assertThat(figure.get("rows_rate").doubleValue()).isBetween(30 * rate, 40 * rate);
      }
    }
  }

  @Test
  void lag_twoRegions_seesPutsUnlessLinkIsPaused(@TempDir Path dir) throws Exception {
    Region far = new Region("us-east");
    try (RunningCluster cluster = start(dir, BenchTable.HOME, far)) {
      JsonNode linked = lag(cluster, "--lag-to us-east --timeout 60s").at("/runs/0");
      assertThat(linked.get("samples").longValue()).isPositive();
      assertThat(linked.get("unseen").longValue()).isZero();

      var _ =
          cluster.client(BenchTable.HOME).setLinkPaused(new LinkOrder(BenchTable.HOME, far, true));
      // The copy has an older version of the row, which must not count.
      JsonNode paused = lag(cluster, "--lag-to us-east --timeout 2s");
      assertThat(paused.at("/runs/0/unseen").longValue()).isPositive();
      assertThat(paused.at("/runs/0/max_millis").longValue()).isGreaterThanOrEqualTo(2_000);
      assertThat(paused.get("idle_staleness_p50_millis").longValue()).isGreaterThanOrEqualTo(2_000);
    }
  }

  @Test
  void staleness_singleRegionWithoutWrites_fallsAgain(@TempDir Path dir) throws Exception {
    try (RunningCluster cluster = start(dir, BenchTable.HOME)) {
      Table table = cluster.client(BenchTable.HOME).table(BenchTable.NAME);
      Callable<Long> staleness =
          () -> table.get("a", Consistency.EVENTUAL).header().staleness().orElseThrow().toMillis();
      long high = RunningCluster.await().until(staleness, millis -> millis > 50);
      RunningCluster.await().until(staleness, millis -> millis < high);
    }
  }

  private static RunningCluster start(Path dir, Region... regions) throws Exception {
    ClusterBuilder builder = ClusterBuilder.in(dir).tables(BenchTable.table());
    for (Region region : regions) {
      builder.region(region, 1);
    }
    return RunningCluster.start(builder);
  }

  private static JsonNode lag(RunningCluster cluster, String options) throws Exception {
    String endpoint = cluster.nodes(BenchTable.HOME).get(0).client().address();
    return run(
        "bench --rate 10 --keys 1 --warm 0s --seconds 1 --repeat 1 -o json --endpoints "
            + endpoint
            + " "
            + options);
  }

  private static JsonNode bench(String endpoint) throws Exception {
    String workloads =
        Arrays.stream(Workload.values()).map(Workload::toString).collect(Collectors.joining(","));
    String settings =
        "--keys 200 --accounts 20 --scan-rows 40 -w 4 --warm 0s --seconds 1 --repeat 1 -o json";
    return run("bench --endpoints " + endpoint + " --workload " + workloads + " " + settings);
  }

  private static JsonNode run(String line) throws Exception {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int exitCode =
        Main.run(new PrintWriter(out, true), new PrintWriter(err, true), line.split(" ", -1));
    assertThat(exitCode).as(err.toString()).isZero();
    return new ObjectMapper().readTree(out.toString());
  }
}
