package dev.isochrone.chaos.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Main;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.local.FreePorts;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.server.config.ClusterFile;
import dev.isochrone.zone.disk.DataDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code isochrone node} with the documentation's example files, on other ports. */
@Tag("full")
class NodeProcessTest {
  private static final Path EXAMPLES = Path.of("../docs/examples");
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir Path dir;

  @Test
  void node_exampleConfiguration_servesAndStopsCleanly() throws Exception {
    int base = copyExamples();
    Process node = start("eu-west-a.yaml");
    try {
      Awaitility.await()
          .atMost(TIMEOUT)
          .until(() -> output().contains("serves clients at 127.0.0.1:" + base));

      assertThat(get(base + 3, "/healthz").statusCode()).isEqualTo(200);
      assertThat(get(base + 3, "/readyz").statusCode())
          .isEqualTo(503); // One node of three has no majority.
      assertThat(get(base + 3, "/metrics").body())
          .contains("isochrone_leads{partition=\"0\"} 0.0")
          .contains("isochrone_standing_still_seconds{partition=\"0\"} 0.0")
          .contains("isochrone_memory_bytes");
      node.getOutputStream().close();
      assertThat(node.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
      assertThat(node.exitValue()).as(output()).isZero();
    } finally {
      node.destroyForcibly().waitFor();
    }
  }

  /** By their own limits, the partitions would take 4 GiB. */
  @Test
  void node_busyPartitionsInSmallHeap_takesMoreRowsThanItsHeapHolds() throws Exception {
    int base = copyExamples();
    removeOtherNodes();
    Path cluster = dir.resolve("cluster.yaml");
    Files.writeString(
        cluster,
        Files.readString(cluster)
            .replace("    nodes:", "    partitions: 16\n    shared-logs: true\n    nodes:"));
    Document row = Document.of(Map.of("v", new Value.Text("x".repeat(50_000))));
    Process node = start("eu-west-a.yaml");
    try {
      Awaitility.await()
          .atMost(TIMEOUT.multipliedBy(3))
          .untilAsserted(() -> assertThat(output()).contains("serves clients"));
      ClientConfig config = ClientConfig.forEndpoints("127.0.0.1:" + base).withTimeout(TIMEOUT);
      try (IsochroneClient client = IsochroneClient.connect(config)) {
        Table table = client.table("bench");
        for (int round = 0; round < 60; round++) {
          IntStream.range(100 * round, 100 * (round + 1))
              .mapToObj(
                  key -> table.putAsync(new KeyForm.Text("k" + key), row, Condition.None.NONE))
              .toList()
              .forEach(CompletableFuture::join);
        }
        IntStream.range(0, 1_000)
            .mapToObj(key -> table.getAsync(new KeyForm.Text("k" + key)))
            .toList()
            .forEach(read -> assertThat(read.join().document()).contains(row));
      }

      assertThat(output()).doesNotContain("OutOfMemoryError");
    } finally {
      node.destroyForcibly().waitFor();
    }
  }

  /** Removes the clock's directory, so that the clock bound can't be saved. */
  @Test
  void node_unrecoverableError_exitsWithCode70AndAdvice() throws Exception {
    int base = copyExamples();
    removeOtherNodes(); // With others in its region, a node saves no bound until one answers.
    Process node = start("eu-west-a.yaml");
    try {
      Awaitility.await()
          .atMost(TIMEOUT)
          .until(() -> output().contains("serves clients at 127.0.0.1:" + base));

      Files.move(dataDir().resolve("clock"), dataDir().resolve("clock.away"));

      assertThat(node.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
      assertThat(node.exitValue()).as(output()).isEqualTo(ExitCode.DEFECT.number());
      assertThat(ExitCode.DEFECT.number()).isEqualTo(70);
      assertThat(output())
          .contains("isochrone: the node stopped: ")
          .contains("Start it again; report this error if it happens again");
    } finally {
      node.destroyForcibly().waitFor();
    }
  }

  @Test
  void node_tooManyWatchdogExits_refusesToStart() throws Exception {
    copyExamples();
    Path exits = Files.createDirectories(dataDir()).resolve("watchdog-exits");
    // Ahead of the clock, so that a slow start still falls into the pause.
    Instant last = Instant.ofEpochMilli(PhysicalClock.system().millis()).plusSeconds(50);
    Files.writeString(exits, (last + " partition 0 is stuck: for 10 s\n").repeat(3));

    Process node = start("eu-west-a.yaml");

    assertThat(node.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(node.exitValue()).as(output()).isEqualTo(ExitCode.INPUT.number());
    assertThat(output())
        .contains("so it does not start", "partition 0 is stuck: for 10 s", "delete " + exits)
        .doesNotContain("\tat ");
  }

  @Test
  void node_portInUse_exitsWithMessage() throws Exception {
    int base = copyExamples();
    try (ServerSocket taken = new ServerSocket(base, 1, InetAddress.getLoopbackAddress())) {
      Process node = start("eu-west-a.yaml");

      assertThat(taken.isBound()).isTrue();
      assertThat(node.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
      assertThat(node.exitValue()).isEqualTo(ExitCode.INPUT.number());
      assertThat(output()).contains(":" + base).doesNotContain("\tat ");
    }
  }

  @Test
  void node_invalidFile_reportsLine() throws Exception {
    copyExamples();
    Path file = dir.resolve("eu-west-a.yaml");
    Files.writeString(file, Files.readString(file).replace("region:", "regoin:"));
    StringWriter err = new StringWriter();

    int code =
        Main.run(
            new PrintWriter(new StringWriter()),
            new PrintWriter(err, true),
            "node",
            "--config",
            file.toString());

    assertThat(code).isEqualTo(ExitCode.INPUT.number());
    assertThat(err.toString()).contains("eu-west-a.yaml:2: unknown key 'regoin'");
  }

  /**
   * Replaces the ports by free ones, and allows data on a RAM disk. The disk counts as accepted, so
   * that the node starts without the others.
   */
  private int copyExamples() throws IOException {
    int base = FreePorts.baseFor(3);
    for (String name : List.of("cluster.yaml", "eu-west-a.yaml")) {
      String text = Files.readString(EXAMPLES.resolve(name));
      for (int node = 0; node < 3; node++) {
        for (int port = 0; port < 4; port++) {
          int examplePort = 7_400 + 10 * node + port;
          text = text.replace(":" + examplePort, ":" + (base + 10 * node + port));
        }
      }
      Files.writeString(
          dir.resolve(name), text.replace("allow-ram-disk: false", "allow-ram-disk: true"));
    }
    DataDirectory.open(dataDir(), new NodeId("eu-west-a"), new Region("eu-west"))
        .accept(ClusterFile.read(dir.resolve("cluster.yaml")).cluster().id());
    return base;
  }

  private void removeOtherNodes() throws IOException {
    Path file = dir.resolve("cluster.yaml");
    Files.write(
        file,
        Files.readAllLines(file).stream()
            .filter(line -> !line.matches(" *eu-west-[bc]: .*"))
            .toList());
  }

  /** Returns the data directory of the example, relative to its file. */
  private Path dataDir() {
    return dir.resolve("data").resolve("eu-west-a");
  }

  private Process start(String file) throws IOException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
            "-XX:TieredStopAtLevel=1",
            "-Xmx256m",
            "-cp",
            System.getProperty("java.class.path"),
            Main.class.getName(),
            "node",
            "--config",
            dir.resolve(file).toString(),
            "--end-with-stdin")
        .redirectErrorStream(true)
        .redirectOutput(dir.resolve("output").toFile())
        .start();
  }

  private String output() throws IOException {
    return Files.readString(dir.resolve("output"));
  }

  private static HttpResponse<String> get(int port, String path) throws Exception {
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build(),
            HttpResponse.BodyHandlers.ofString());
  }
}
