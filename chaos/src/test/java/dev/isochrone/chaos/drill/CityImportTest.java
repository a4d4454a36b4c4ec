package dev.isochrone.chaos.drill;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.isochrone.cli.Main;
import dev.isochrone.cli.demo.DemoTable;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.local.deployment.FreeLoopbackRange;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.local.deployment.LocalDeploymentFile;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.ReplicaStatus;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.random.RandomGenerator;
import java.util.zip.GZIPInputStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Imports the demo's cities into a cluster of three regions and counts them by home in each region.
 * Then imports them into another table while one node of each region and a leader are killed, and
 * checks that no acknowledged row is missing anywhere.
 */
@Tag("full")
@Tag("processes")
class CityImportTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int LINES = Integer.getInteger("cities.lines", 20_000);

  @TempDir private Path dir;

  @Test
  @Timeout(900)
  void import_withTlsAndKilledNodes_losesNoRow() throws Exception {
    Path file = dir.resolve("cities.tsv");
    SortedMap<String, Long> homes = writeCities(file);
    LocalDeployment deployment = createDeployment(dir.resolve("world"));
    ExecutorService executor = Executors.newSingleThreadExecutor();
    try {
      deployment.up(TIMEOUT, waitedFor -> {});
      createTable(deployment, "cities");
      createTable(deployment, "again");
      assertThat(importInto(deployment, "cities", file).get("rows_written").asLong())
          .isEqualTo(LINES);
      awaitCounts(deployment, "cities", homes);

      CompletableFuture<JsonNode> second =
          CompletableFuture.supplyAsync(() -> importInto(deployment, "again", file), executor);
      awaitRows(deployment, LINES / 10);
      List<String> killed = new ArrayList<>(List.of("ap-south-a", "eu-west-b", "us-east-c"));
      deployment.kill(killed);
      String leader = leaderIn(deployment, DemoTable.EU_WEST);
      deployment.start(killed); // Otherwise eu-west would lose a second node and its majority.
      deployment.awaitHealthy(TIMEOUT);
      deployment.kill(List.of(leader));
      assertThat(second.get().get("rows_written").asLong()).isEqualTo(LINES);
      deployment.start(List.of(leader));
      deployment.awaitHealthy(TIMEOUT);
      awaitCounts(deployment, "again", homes);
    } finally {
      executor.shutdownNow();
      deployment.kill(deployment.servers().stream().map(LocalDeployment.Server::name).toList());
    }
  }

  /** Writes the first lines of the demo's file, and returns the number of cities by home region. */
  private static SortedMap<String, Long> writeCities(Path file) throws Exception {
    SortedMap<String, Long> homes = new TreeMap<>();
    TableSpec table = DemoTable.cities();
    try (InputStream compressed =
            Main.class.getResourceAsStream("/dev/isochrone/cli/demo/cities.tsv.gz");
        BufferedReader lines =
            new BufferedReader(
                new InputStreamReader(new GZIPInputStream(compressed), StandardCharsets.UTF_8));
        BufferedWriter out = Files.newBufferedWriter(file)) {
      List<String> columns = List.of(lines.readLine().split("\t", -1));
      out.write(String.join("\t", columns) + "\n");
      int country = columns.indexOf("country");
      HomeRule.ByValue rule = (HomeRule.ByValue) table.placement().rule();
      for (int i = 0; i < LINES; i++) {
        String line = lines.readLine();
        out.write(line + "\n");
        Region home = Objects.requireNonNull(rule.regions().get(line.split("\t", -1)[country]));
        homes.merge(home.name(), 1L, Long::sum);
      }
    }
    return homes;
  }

  private static LocalDeployment createDeployment(Path dir) throws Exception {
    LocalDeploymentFile planned =
        LocalDeploymentFile.plan(
            "cities",
            DemoTable.regions(),
            /* partitions= */ 1,
            FreeLoopbackRange.find(RandomGenerator.getDefault()));
    return LocalDeployment.create(dir, planned.withTls(), InstalledServers.program());
  }

  private static void createTable(LocalDeployment deployment, String name) throws Exception {
    TableSpec cities = DemoTable.cities();
    TableName table = TableName.parse(name);
    try (IsochroneClient client = IsochroneClient.connect(deployment.clientConfig())) {
      client
          .schema()
          .createTable(
              new TableSpec(
                  1,
                  table,
                  cities.key(),
                  cities.partitionKeyColumns(),
                  cities.columns(),
                  cities.placement(),
                  cities.versions()));
      assertThat(client.schema().awaitPropagation(directory -> directory.table(table).isPresent()))
          .isEmpty();
    }
  }

  private static JsonNode importInto(LocalDeployment deployment, String table, Path file) {
    return run(deployment, "import", table, file.toString(), "--timeout", "60", "-o", "json");
  }

  /** Returns the last line of the command's output. The command must succeed. */
  private static JsonNode run(LocalDeployment deployment, String... command) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    String endpoints =
        String.join(
            ",", deployment.file().clientAddresses().stream().map(Object::toString).toList());
    List<String> arguments = new ArrayList<>(List.of(command));
    arguments.addAll(List.of("--endpoints", endpoints));
    deployment
        .clientTls()
        .ifPresent(files ->
            arguments.addAll(
                List.of(
                    "--tls-ca",
                    files.ca().toString(),
                    "--tls-cert",
                    files.cert().toString(),
                    "--tls-key",
                    files.key().toString())));
    int code =
        Main.run(
            new PrintWriter(out, true),
            new PrintWriter(err, true),
            arguments.toArray(String[]::new));
    assertThat(code).as("%s %s", out, err).isZero();
    List<String> lines = out.toString().lines().toList();
    try {
      return JSON.readTree(lines.get(lines.size() - 1));
    } catch (JsonProcessingException e) {
      throw new AssertionError(out.toString(), e);
    }
  }

  private static void awaitCounts(
      LocalDeployment deployment, String table, SortedMap<String, Long> homes) {
    for (Region region : DemoTable.regions().keySet()) {
      Awaitility.await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> {
            JsonNode result =
                run(deployment, "scan", table, "--count", "--region", region.name(), "-o", "json");
            assertThat(result.get("region").asText()).isEqualTo(region.name());
            assertThat(JSON.convertValue(result.get("homes"), TreeMap.class).toString())
                .isEqualTo(homes.toString());
          });
    }
  }

  private static void awaitRows(LocalDeployment deployment, long rowsMin) {
    Awaitility.await()
        .atMost(TIMEOUT)
        .until(() ->
            run(deployment, "scan", "again", "--count", "-o", "json").get("rows").asLong()
                >= rowsMin);
  }

  private static String leaderIn(LocalDeployment deployment, Region region) throws Exception {
    try (IsochroneClient client =
        IsochroneClient.connect(deployment.clientConfig().withTimeout(Duration.ofSeconds(5)))) {
      for (int i = 0; i < 200; i++) {
        for (Outcome<NodeStatus> node : client.status().values()) {
          if (node instanceof Outcome.Done<NodeStatus> done
              && done.value().region().equals(region)
              && done.value().replicas().stream()
                  .map(ReplicaStatus::leadership)
                  .anyMatch(ReplicaStatus.Leadership::leads)) {
            NodeId leader = done.value().node();
            return leader.name();
          }
        }
      }
    }
    throw new AssertionError("region " + region + " has no leader");
  }
}
