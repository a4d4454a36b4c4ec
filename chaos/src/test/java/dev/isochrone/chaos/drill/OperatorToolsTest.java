package dev.isochrone.chaos.drill;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.isochrone.cli.Main;
import dev.isochrone.local.deployment.FreeLoopbackRange;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.local.deployment.LocalDeploymentFile;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.wire.grpc.Address;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the tools of an operator with a real controller and node: log levels, collected diagnostic
 * files, which must not contain any row, and {@code status} after the controller was killed.
 */
@Tag("processes")
@Tag("full")
class OperatorToolsTest {
  private static final String NODE = "eu-west-a";
  private static final String CONTROLLER = "eu-west-controller";
  private static final String CANARY = "canary7Yq";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final ObjectMapper JSON = new ObjectMapper();

  @Test
  @Timeout(300)
  void diagnostics_ofRunningServers_containNoRows(@TempDir Path dir) throws Exception {
    LocalDeployment deployment = createDeployment(dir.resolve("world"));
    try {
      deployment.up(TIMEOUT, waitedFor -> {});
      String endpoint = deployment.file().clientAddresses().get(0).toString();

      changeLevels(deployment, endpoint);
      writeCanary(endpoint);
      collect(endpoint, dir.resolve("all.zip"), "jvm.txt");
      assertThat(httpPages(deployment))
          .contains("isochrone_controller_leads{directory=\"global\"} 1.0");

      deployment.kill(List.of(CONTROLLER));
      Awaitility.await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> assertThat(findings(endpoint)).contains("controller-silent"));
      collect(endpoint, dir.resolve("rest.zip"), "not-reached.txt");

      Path settings = deployment.log(CONTROLLER).resolveSibling("server.yaml");
      String edited = Files.readString(settings) + "# edited\n";
      Files.writeString(settings, edited);
      deployment.start(List.of(CONTROLLER));
      assertThat(settings).hasContent(edited);
    } finally {
      deployment.kill(deployment.servers().stream().map(LocalDeployment.Server::name).toList());
    }
  }

  private static void changeLevels(LocalDeployment deployment, String endpoint) throws IOException {
    JsonNode node = runJson(0, endpoint, "log", "level", NODE, "debug", "-o", "json");
    assertThat(node.path("before").asText()).isEqualTo("info");
    assertThat(node.path("level").asText()).isEqualTo("debug");
    JsonNode controller =
        runJson(
            0, endpoint, "log", "level", CONTROLLER, "dev.isochrone.region", "info", "-o", "json");
    assertThat(controller.path("server").asText()).isEqualTo(CONTROLLER);
    StringWriter unused = new StringWriter();
    assertThat(run(unused, endpoint, "log", "level", "mars", "info")).isEqualTo(2);
    assertThat(run(unused, endpoint, "log", "level", NODE, "loud")).isEqualTo(2);

    for (String server : List.of(NODE, CONTROLLER)) {
      assertThat(Files.readAllLines(deployment.log(server)))
          .anyMatch(line -> line.matches("[0-9:.]{12} WARN .*an operator set the log level.*"));
    }
  }

  private static void writeCanary(String endpoint) {
    StringWriter out = new StringWriter();
    assertThat(run(out, endpoint, "table", "create", "notes", "--key", "id", "--pinned", "eu-west"))
        .isZero();
    assertThat(
            run(
                out,
                endpoint,
                "put",
                "notes",
                CANARY + "key",
                "{\"text\": \"" + CANARY + "value\"}"))
        .isZero();
    assertThat(run(out, endpoint, "get", "notes", CANARY + "key")).isZero();
    assertThat(out.toString()).contains(CANARY + "value");
    // A refusal contains the request id that also appears in the servers' logs.
    StringWriter err = new StringWriter();
    assertThat(
            Main.run(
                new PrintWriter(out, true),
                new PrintWriter(err, true),
                "get",
                "notes",
                CANARY + "key",
                "--consistency",
                "regions=9",
                "--endpoints",
                endpoint))
        .isEqualTo(2);
    assertThat(err.toString())
        .contains("INVALID_REQUEST")
        .containsPattern("request [0-9a-f-]{13}-1");
  }

  /** The archive must contain all files of the node and this file of the controller, but no row. */
  private static void collect(String endpoint, Path file, String controllerFile)
      throws IOException {
    boolean isComplete = !controllerFile.startsWith("not");
    JsonNode result =
        runJson(
            isComplete ? 0 : 3,
            endpoint,
            "debug",
            "collect",
            "--out",
            file.toString(),
            "-o",
            "json");
    assertThat(result.path("servers").asInt()).isEqualTo(isComplete ? 2 : 1);
    SortedMap<String, String> entries = entries(file);
    for (String name :
        List.of(
            "config.yaml",
            "directory.txt",
            "jvm.txt",
            "log.txt",
            "metrics.txt",
            "status.txt",
            "threads.txt")) {
      assertThat(entries.get(NODE + "/" + name)).as(name).isNotBlank();
    }
    assertThat(entries).containsKeys("servers.txt", "findings.txt");
    assertThat(entries.keySet())
        .anyMatch(name -> !name.startsWith(NODE) && name.endsWith("/" + controllerFile));
    assertThat(entries.get(NODE + "/directory.txt")).contains("default.notes");
    assertThat(entries.get(NODE + "/metrics.txt")).contains("isochrone_requests_total");
    assertThat(entries.values()).noneMatch(text -> text.contains(CANARY));
    // An existing archive is not overwritten.
    assertThat(run(new StringWriter(), endpoint, "debug", "collect", "--out", file.toString()))
        .isEqualTo(2);
  }

  private static SortedMap<String, String> entries(Path file) throws IOException {
    SortedMap<String, String> entries = new TreeMap<>();
    try (InputStream bytes = Files.newInputStream(file);
        ZipInputStream zip = new ZipInputStream(bytes)) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        entries.put(entry.getName(), new String(zip.readAllBytes(), StandardCharsets.UTF_8));
      }
    }
    return entries;
  }

  private static List<String> findings(String endpoint) throws IOException {
    StringWriter out = new StringWriter();
    var _ = run(out, endpoint, "status", "-o", "json");
    List<String> problems = new ArrayList<>();
    for (JsonNode finding : JSON.readTree(out.toString()).path("findings")) {
      assertThat(finding.path("since").asText()).isNotEmpty();
      problems.add(finding.path("what").asText());
    }
    return problems;
  }

  private static String httpPages(LocalDeployment deployment) throws Exception {
    Address http =
        Objects.requireNonNull(deployment.file().regions().get("eu-west"))
            .controllers()
            .values()
            .iterator()
            .next()
            .http();
    StringBuilder all = new StringBuilder();
    for (String page : List.of("/healthz", "/readyz", "/metrics")) {
      HttpResponse<String> answer =
          HttpClient.newHttpClient()
              .send(
                  HttpRequest.newBuilder(URI.create("http://" + http + page)).GET().build(),
                  HttpResponse.BodyHandlers.ofString());
      assertThat(answer.statusCode()).as(page).isEqualTo(200);
      all.append(answer.body());
    }
    return all.toString();
  }

  private static JsonNode runJson(int code, String endpoint, String... args) throws IOException {
    StringWriter out = new StringWriter();
    assertThat(run(out, endpoint, args)).as("%s", List.of(args)).isEqualTo(code);
    return JSON.readTree(out.toString());
  }

  private static int run(StringWriter out, String endpoint, String... args) {
    String[] all = Arrays.copyOf(args, args.length + 2);
    all[args.length] = "--endpoints";
    all[args.length + 1] = endpoint;
    return Main.run(new PrintWriter(out, true), new PrintWriter(new StringWriter()), all);
  }

  private static LocalDeployment createDeployment(Path dir) throws Exception {
    return LocalDeployment.create(
        dir,
        LocalDeploymentFile.plan(
            "seen",
            new TreeMap<>(Map.of(new Region("eu-west"), List.of(new Zone("a")))),
            /* partitions= */ 1,
            FreeLoopbackRange.find(RandomGenerator.getDefault())),
        InstalledServers.program());
  }
}
