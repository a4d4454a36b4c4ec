package dev.isochrone.chaos.e2e;

import static dev.isochrone.cli.demo.DemoTable.EU_WEST;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.isochrone.cli.Main;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.request.SessionToken;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests the session and consistency options of commands. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SessionCommandsCases {
  private static final String LYON = "FR/1";
  private static final ObjectMapper JSON = new ObjectMapper();

  private final RunningCluster cluster;
  private final String endpoint;

  SessionCommandsCases(RunningCluster cluster) {
    this.cluster = cluster;
    this.endpoint = cluster.endpoint(EU_WEST);
  }

  @BeforeAll
  void createTables() throws Exception {
    cluster.replaceTables(StrictTables.openCities());
  }

  @Test
  void get_inSession_seesOwnWriteInAnotherRegion() throws IOException {
    String token =
        runJson("put", "cities", LYON, "{\"name\": \"Lyon\"}", "--session", "new")
            .get("session")
            .asText();

    JsonNode read = runJson("get", "cities", LYON, "--region", "us-east", "--session", token);
    JsonNode deleted = runJson("del", "cities", LYON, "--session", read.get("session").asText());

    assertThat(read.get("row").get("name").asText()).isEqualTo("Lyon");
    assertThat(read.get("consistency").asText()).isEqualTo("session");
    String tokenAfterDelete = deleted.get("session").asText();
    assertThat(run(1, "get", "cities", LYON, "--region", "us-east", "--session", tokenAfterDelete))
        .contains("level      session", "session  ");
  }

  @Test
  void get_printsConsistency() throws IOException {
    runJson("put", "cities", "FR/2", "{\"name\": \"Paris\"}");

    assertThat(runJson("get", "cities", "FR/2").get("consistency").asText()).isEqualTo("strong");
    JsonNode bounded =
        runJson("get", "cities", "FR/2", "--region", "us-east", "--max-staleness", "1ms");
    assertThat(bounded.get("consistency").asText()).isEqualTo("bounded-staleness");
    assertThat(bounded.get("row").get("name").asText()).isEqualTo("Paris");
    assertThat(bounded.get("staleness_millis").asLong()).isLessThanOrEqualTo(1);
    assertThat(run(0, "scan", "cities", "FR")).contains("consistency strong");
    assertThat(run(0, "scan", "cities")).contains("consistency eventual");
  }

  @Test
  void scan_inSession_seesOwnWrites() throws IOException {
    String token =
        runJson("put", "cities", "FR/3", "{\"name\": \"Nice\"}", "--session", "new")
            .get("session")
            .asText();

    assertThat(run(0, "scan", "cities", "FR", "--region", "us-east", "--session", token))
        .contains("Nice", "consistency session", "session  ");
    assertThat(run(0, "scan", "cities", "--region", "us-east", "--session", token))
        .contains("Nice", "consistency session", "session  ");
  }

  @Test
  void scan_boundedStaleness_requiresBound() throws IOException {
    runJson("put", "cities", "FR/4", "{\"name\": \"Lille\"}");

    assertThat(run(0, "scan", "cities", "FR", "--region", "us-east", "--max-staleness", "1ms"))
        .contains("Lille", "consistency bounded-staleness");
    assertThat(run(0, "scan", "cities", "--region", "us-east", "--max-staleness", "5s"))
        .contains("consistency bounded-staleness");
    assertThat(run(2, "scan", "cities", "-c", "bounded-staleness")).contains("--max-staleness");
    assertThat(run(2, "scan", "cities", "-c", "session")).contains("--session");
  }

  @Test
  void session_invalidToken_isRefusedWithAdvice() {
    String foreign = SessionToken.empty(new ClusterId("ffffffffffffffffffffffffffffffff")).text();

    assertThat(run(2, "get", "cities", LYON, "--session", "new york"))
        .contains("INVALID_REQUEST", "begin another session");
    assertThat(run(2, "put", "cities", LYON, "{}", "--session", foreign))
        .contains("another cluster", "begin another session");
  }

  @Test
  void get_contradictoryOptions_areRefused() {
    assertThat(run(2, "get", "cities", LYON, "-c", "session")).contains("--session");
    assertThat(run(2, "get", "cities", LYON, "-c", "bounded-staleness"))
        .contains("--max-staleness");
    assertThat(run(2, "get", "cities", LYON, "-c", "strong", "--max-staleness", "1s"))
        .contains("--max-staleness");
    assertThat(run(2, "get", "cities", LYON, "--max-staleness", "soon")).contains("'soon'");
    assertThat(run(2, "get", "cities", LYON, "-c", "strict"))
        .contains("bounded-staleness, session, snapshot or eventual");
  }

  @Test
  void remember_writesDirectoryToFile(@TempDir Path dir) {
    Path memory = dir.resolve("memory/cluster");

    String remembered = run(0, "where", "cities", LYON, "--remember", memory.toString());

    assertThat(remembered).contains("eu-west");
    assertThat(memory).isNotEmptyFile();
  }

  private JsonNode runJson(String... args) throws IOException {
    return JSON.readTree(
        run(0, Stream.concat(Stream.of(args), Stream.of("-o", "json")).toArray(String[]::new)));
  }

  /** Returns standard output and standard error of a command. */
  private String run(int exitCode, String... args) {
    StringWriter out = new StringWriter();
    String[] allArgs =
        Stream.concat(Stream.of(args), Stream.of("--endpoints", endpoint)).toArray(String[]::new);
    PrintWriter output = new PrintWriter(out, true);
    int code = Main.run(output, output, allArgs);
    assertThat(code).as(out.toString()).isEqualTo(exitCode);
    return out.toString();
  }
}
