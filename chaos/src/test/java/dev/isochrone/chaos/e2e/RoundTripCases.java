package dev.isochrone.chaos.e2e;

import static dev.isochrone.cli.demo.DemoTable.EU_WEST;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Main;
import dev.isochrone.server.ListenConfig;
import dev.isochrone.server.http.HttpEndpoint;
import dev.isochrone.testing.TestPorts;
import dev.isochrone.zone.boot.ZoneNode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the metrics of links and clocks, and the commands that show them. */
abstract class RoundTripCases {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String TRIP_SECONDS = "isochrone_region_round_trip_seconds";
  private static final String TRIP = " +[0-9]+\\.[0-9] ms";

  private final RunningCluster cluster;

  RoundTripCases(RunningCluster cluster) {
    this.cluster = cluster;
  }

  @Test
  void metrics_roundTrips_areMeasuredAndListed() throws Exception {
    cluster.replaceTables();
    String endpoint = cluster.endpoint(EU_WEST);

    RunningCluster.await()
        .untilAsserted(() ->
            assertThat(run("region", "list", "--endpoints", endpoint))
                .containsPattern("ROUND TRIP +ap-south +eu-west +us-east\n")
                .containsPattern("\neu-west" + TRIP + TRIP + TRIP + "\n")
                .containsPattern(
                    "\nus-east" + TRIP + TRIP + " +-\n")); // The region has only one node.

    RunningCluster.await()
        .untilAsserted(() ->
            assertThat(run("region", "list", "-o", "json", "--endpoints", endpoint))
                .containsPattern(
                    "\"round_trip_millis\":\\{\"ap-south\":[0-9.]+,\"eu-west\":[0-9.]+,\"us-east\":[0-9.]+}"));
    RunningCluster.await()
        .untilAsserted(
            () -> assertThat(run("status", "--endpoints", endpoint)).contains("no problems found"));
    RunningCluster.await() // Each node measures for itself, and the list above has what one of them
        // measured.
        .untilAsserted(() ->
            assertThat(page(cluster.servers.node(cluster.leader(EU_WEST)).orElseThrow()))
                .containsPattern(TRIP_SECONDS + "\\{dst=\"eu-west\",src=\"eu-west\"} [0-9.E-]+\n")
                .containsPattern(TRIP_SECONDS + "\\{dst=\"us-east\",src=\"eu-west\"} [0-9.E-]+\n")
                .contains("isochrone_clock_offset_seconds{peer=\"us-east-a\"}")
                .contains("isochrone_clock_offset_error_seconds{peer=\"us-east-a\"}")
                .contains(
                    "isochrone_rpo_seconds{dst=\"us-east\",partition=\"0\",src=\"eu-west\"} 0.0\n")
                .contains("isochrone_conflicts_total{partition=\"0\",verdict=\"recorded\"} 0.0\n")
                .contains(
                    "isochrone_link_bytes_total{dst=\"us-east\",form=\"raw\",src=\"eu-west\"}")
                .contains(
                    "isochrone_link_bytes_total{dst=\"us-east\",form=\"wire\",src=\"eu-west\"}"));
  }

  /** Returns the metrics page as a monitoring system receives it. */
  private static String page(ZoneNode node) throws Exception {
    int port = TestPorts.free();
    try (HttpEndpoint pages =
        HttpEndpoint.listen(
            ListenConfig.loopback(port),
            Map.of("/metrics", node.metrics()::metrics),
            Set.of(),
            Optional.empty())) {
      assertThat(pages).isNotNull();
      URI address = URI.create("http://127.0.0.1:" + port + "/metrics");
      HttpRequest request = HttpRequest.newBuilder(address).timeout(TIMEOUT).GET().build();
      return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
  }

  private static String run(String... args) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int exitCode = Main.run(new PrintWriter(out, true), new PrintWriter(err, true), args);
    assertThat(exitCode).as("%s%s", out, err).isZero();
    return out.toString();
  }
}
