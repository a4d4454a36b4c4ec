package dev.isochrone.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.server.encryption.WrappingKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applies {@code terraform/local}, which runs servers as processes of this machine, and checks that
 * nothing remains after destroying it.
 */
@Tag("processes")
@Tag("full")
class LocalTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(4);
  private static final String EU_WEST =
      "eu-west = { cidr = \"127.31.1.0/24\", zones = [\"a\"], replicas = 1 }";
  private static final String US_EAST =
      "us-east = { cidr = \"127.31.2.0/24\", zones = [\"a\"], replicas = 1, partitions = 4 }";
  private static final String BRAZIL =
      "brazil = { cidr = \"127.31.3.0/24\", zones = [\"a\"], witness = true }";
  private static final String AP_SOUTH =
      "ap-south = { cidr = \"127.31.3.0/24\", zones = [\"a\"], replicas = 1 }";

  private static final String JAPAN =
      "japan = { cidr = \"127.31.4.0/24\", zones = [\"a\"], replicas = 1%s }";

  private final Tool terraform = Terraform.find();
  private final Tool isochrone =
      new Tool(Sources.root().resolve("isochrone"), Map.of("ISOCHRONE_REGION", "eu-west"));

  @TempDir private Path scratch;

  @Test
  void apply_thenDestroy_servesAndLeavesNothing() throws Exception {
    Path local = Sources.copy("terraform", scratch.resolve("its own folder")).resolve("local");
    Path foreign = local.resolve("cluster/notes.txt");
    Files.createDirectories(foreign.getParent());
    Files.writeString(foreign, "not part of the cluster");
    terraform.run(local, TIMEOUT, "init");
    try {
      writeRegions(local, EU_WEST, US_EAST, BRAZIL);
      terraform.run(local, TIMEOUT, "apply", "-auto-approve");

      Tool tool = isochroneFor(local);
      assertThat(tool.run(local, TIMEOUT, "residency", "list")).contains("europe");
      tool.run(
          local, TIMEOUT, "table", "create", "notes", "--key", "id:int64", "--pinned", "eu-west");
      tool.run(local, TIMEOUT, "put", "notes", "1", "{\"text\":\"here\"}");
      assertThat(tool.run(local, TIMEOUT, "get", "notes", "1")).contains("{\"text\":\"here\"}");
      backUp(local, tool);
      assertThat(plan(local)).contains("No changes.");
      assertThat(terraform.tryRun(local, TIMEOUT, "plan", "-var", "directory=elsewhere").text())
          .contains("'directory' can't change");

      String twoNodes = US_EAST.replace("replicas", "nodes_per_zone = 2, replicas");
      writeRegions(local, EU_WEST, twoNodes, BRAZIL);
      assertThat(plan(local))
          .contains("servers[\"us-east\"] must be replaced", "1 to add, 0 to change, 1 to destroy");
      terraform.run(local, TIMEOUT, "apply", "-auto-approve");
      awaitSpread(isochroneFor(local), local);

      writeRegions(
          local,
          EU_WEST,
          twoNodes,
          BRAZIL,
          JAPAN.formatted(""),
          "china = { cidr = \"127.31.5.0/24\" }");
      Tool.Result result = terraform.tryRun(local, TIMEOUT, "apply", "-auto-approve");
      assertThat(result.status()).isEqualTo(1);
      assertThat(result.text()).contains("japan is new, and the cluster exists");

      writeRegions(local, EU_WEST, twoNodes, BRAZIL, JAPAN.formatted(", joined_later = true"));
      terraform.run(local, TIMEOUT, "apply", "-auto-approve");
      assertThat(plan(local)).contains("No changes.");
      awaitCopy(isochroneFor(local), local);
      removeUsEast(local);
    } finally {
      terraform.run(local, TIMEOUT, "destroy", "-auto-approve");
    }
    assertThat(foreign.getParent()).isDirectoryContaining(foreign::equals);
    Files.delete(foreign);
    applyAgain(local);
    assertThat(local.resolve("cluster")).doesNotExist();
    assertThat(
            ProcessHandle.allProcesses().flatMap(process -> process.info().commandLine().stream()))
        .noneMatch(command -> command.contains(local.toString()));
  }

  /** Starts a backup and stops it again. */
  private void backUp(Path local, Tool tool) throws Exception {
    String key = WrappingKeys.createFile(scratch.resolve("backup.key")).toString();
    Path settings = local.resolve("backups.auto.tfvars");
    Files.writeString(
        settings,
        "backups = { all = [\"--to\", \"%s\", \"--key\", \"%s\"] }"
            .formatted(scratch.resolve("backup"), key));
    terraform.run(local, TIMEOUT, "apply", "-auto-approve");
    ProcessHandle backup =
        ProcessHandle.of(
                Long.parseLong(Files.readString(local.resolve("cluster/backups/all/pid")).strip()))
            .orElseThrow();
    assertThat(
            tool.run(
                local,
                TIMEOUT,
                "backup",
                "list",
                "--from",
                scratch.resolve("backup").toString(),
                "--key",
                key))
        .contains("default.notes");
    Files.delete(settings);
    terraform.run(local, TIMEOUT, "apply", "-auto-approve");
    assertThat(backup.onExit()).succeedsWithin(TIMEOUT);
  }

  /** Removes a region with a vote and rows of its own. */
  private void removeUsEast(Path local) throws Exception {
    Tool tool = isochroneFor(local);
    tool.run(
        local, TIMEOUT, "table", "create", "orders", "--key", "id:int64", "--pinned", "us-east");
    tool.run(local, TIMEOUT, "put", "orders", "1", "{\"text\":\"kept\"}");
    writeRegions(local, EU_WEST, BRAZIL, JAPAN.formatted(", joined_later = true"));
    Files.writeString(local.resolve("votes.auto.tfvars"), "allow_even_votes = true\n");

    assertThat(plan(local)).contains("0 to add, 0 to change, 2 to destroy");
    terraform.run(local, TIMEOUT, "apply", "-auto-approve");

    assertThat(local.resolve("cluster/regions/us-east")).doesNotExist();
    assertThat(tool.run(local, TIMEOUT, "get", "orders", "1")).contains("{\"text\":\"kept\"}");
    tool.run(local, TIMEOUT, "put", "orders", "1", "{}");
  }

  /** Waits until the new region serves the row from its own copy. */
  private static void awaitCopy(Tool tool, Path local) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() ->
            assertThat(
                    tool.run(
                        local,
                        TIMEOUT,
                        "get",
                        "notes",
                        "1",
                        "--region",
                        "japan",
                        "--consistency",
                        "eventual"))
                .contains("{\"text\":\"here\"}")
                .containsPattern("served by +japan"));
  }

  /** Waits until the new node has its share of the partitions, and nothing moves any more. */
  private static void awaitSpread(Tool tool, Path local) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() ->
            assertThat(tool.run(local, TIMEOUT, "node", "list"))
                .containsPattern("us-east-a-0 +us-east +a +2 +-")
                .containsPattern("us-east-a-1 +us-east +a +2 +-"));
  }

  /** Creates another cluster in the directory of the destroyed one. */
  private void applyAgain(Path local) throws Exception {
    writeRegions(local, EU_WEST, US_EAST, AP_SOUTH);
    try {
      terraform.run(local, TIMEOUT, "apply", "-auto-approve");
      assertThat(isochroneFor(local).run(local, TIMEOUT, "region", "list"))
          .contains("ap-south", "eu-west", "us-east");
      assertThat(isochroneFor(local).run(local, TIMEOUT, "table", "list")).doesNotContain("notes");
    } finally {
      terraform.run(local, TIMEOUT, "destroy", "-auto-approve");
    }
  }

  private void writeRegions(Path local, String... regions) throws IOException {
    Files.writeString(
        local.resolve("terraform.tfvars"),
        "regions = {\n"
            + String.join("\n", regions)
            + "\n}\nresidency_domains = { europe = [\"eu-west\"] }\nmemory = \"256m\"\nisochrone = \""
            + isochrone.program()
            + "\"\n");
  }

  private String plan(Path local) throws Exception {
    return terraform.run(local, TIMEOUT, "plan");
  }

  private Tool isochroneFor(Path local) throws Exception {
    String endpoints = terraform.run(local, TIMEOUT, "output", "-raw", "client");
    return isochrone.with(Map.of("ISOCHRONE_ENDPOINTS", endpoints, "ISOCHRONE_REGION", "eu-west"));
  }
}
