package dev.isochrone.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Load;
import dev.isochrone.model.Region;
import dev.isochrone.wire.cluster.PartitionSplit;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Kills all servers of 0.4.0 in the middle of an operation, which this build must then complete or
 * roll back. The breakpoints name methods of that release.
 */
@Tag("full")
@Tag("processes")
@Timeout(900)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // createWithRelease sets the fields.
class KilledReleaseTest {
  private static final String NODE = "eu-west-a";
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final int ROWS = 500;
  private static final String UPDATE = "UPDATE items SET state = 'new'";

  private Path dir;
  private ReleasedCluster cluster;

  /** All tests begin with the disks that this method leaves. Their rows are in files. */
  @BeforeAll
  void createWithRelease(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path temporary)
      throws Exception {
    dir = temporary;
    cluster =
        ReleasedCluster.create(
            Release.build("0.4.0"), dir.resolve("cluster"), Map.of("eu-west", List.of("a")));
    try (Sql sql = cluster.connectSql()) {
      sql.run(
          "CREATE TABLE items (id int PRIMARY KEY, state text, UNIQUE (state, id))",
          "INSERT INTO items SELECT i, 'old' FROM generate_series(1, " + ROWS + ") i");
    }
    cluster.stopAndCopyDisks();
  }

  @BeforeEach
  void revert() throws Exception {
    cluster.revert();
  }

  @AfterAll
  void stop() throws Exception {
    if (cluster != null) {
      cluster.close();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "coordinator.Commit#commit, old", // Both partitions have prepared.
    "coordinator.Commit#decide, new" // Only the primary has committed.
  })
  void preparedTransaction_killed_followsItsPrimary(String breakpoint, String state)
      throws Exception {
    killDuring(UPDATE, breakpoint);

    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(cluster.metrics(NODE))
                .containsPattern("transactions_recovered_total [1-9]"));
    verifyItems(state);
  }

  @ParameterizedTest
  @CsvSource({
    "GrpcCommit#commit, old", // The rows are in hidden tables.
    "NodeCommit#applyPatches, new", // The directory has decided.
    "GrpcCommit#seal, new" // The patches are applied, but not published.
  })
  void stagedCommit_killed_followsTheDirectory(String breakpoint, String state) throws Exception {
    killDuring(
        "BEGIN; " + UPDATE + "; CREATE TABLE copies AS SELECT * FROM items; COMMIT", breakpoint);

    awaitNoClosedOrHiddenTable();
    try (Sql sql = cluster.connectSql()) {
      if (state.equals("new")) {
        assertThat(sql.rows("SELECT state, count(*) FROM copies GROUP BY 1"))
            .containsExactly("new " + ROWS);
      } else {
        assertThat(sql.state("SELECT * FROM copies")).isEqualTo("42P01");
      }
    }
    verifyItems(state);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SlotHandler#fork", // The parent has given its slots away, and the child is empty.
        "SplitApplier#begin", // The child has its files, but does not serve.
        "SplitApplier#release" // The child serves, and the parent has yet to clean up.
      })
  void split_killed_completes(String breakpoint) throws Exception {
    Debugger node = cluster.debug(NODE);
    try (Sql sql = cluster.connectSql()) {
      sql.run(UPDATE); // The old rows are in files, and the new ones in the log.
    }

    killDuringCommand(node, breakpoint, "partition", "split", "eu-west", "0");

    try (IsochroneClient client = connect()) {
      Region region = new Region("eu-west");
      PartitionSplit first =
          new PartitionSplit(
              /* number= */ 1, /* parent= */ 0, /* child= */ 2, List.of(), /* hasEnded= */ false);
      await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .until(() -> client.partitions().hasEnded(region, first));
      assertThat(client.partitions().layout(region).partitions()).hasSize(3);
    }
    verifyItems("new");
  }

  @Test
  void load_killedWhileItsClientGoesOn_commitsTheRowsOfBothReleases() throws Exception {
    cluster.startReleased();
    createLoadedItems();
    try (IsochroneClient client = connect();
        Load load = client.load("items")) {
      String hidden = load.hiddenTable("items");
      String unused = cluster.releasedCommand("import", hidden, writeRows(1, ROWS / 2, "new"));

      cluster.killAndUpgrade();

      unused = cluster.command("import", hidden, writeRows(ROWS / 2 + 1, ROWS, "new"));
      load.commit();
    }
    verifyItems("new");
  }

  /** At the kill, the hidden table has all rows, and both tables are sealed. */
  @Test
  void load_killedWithItsClient_rollsBack() throws Exception {
    Debugger controller = cluster.debug("eu-west-controller");
    createLoadedItems();

    killDuringCommand(
        controller, "LoadDriver#commit", "import", "items", writeRows(1, ROWS, "new"), "--replace");

    awaitNoClosedOrHiddenTable();
    assertThat(Files.readString(cluster.deployment().log("eu-west-controller")))
        .contains("items is being rolled back");
    verifyItems("old");
  }

  /** A load can't replace a table that SQL has defined. */
  private void createLoadedItems() throws Exception {
    try (Sql sql = cluster.connectSql()) {
      sql.run("DROP TABLE items");
    }
    String unused =
        cluster.releasedCommand(
            "table", "create", "items", "--key", "id:int64", "--pinned", "eu-west");
    unused = cluster.releasedCommand("import", "items", writeRows(1, ROWS, "old"));
  }

  private String writeRows(int first, int last, String state) throws Exception {
    List<String> rows =
        IntStream.rangeClosed(first, last)
            .mapToObj(id -> "{\"id\":%s,\"state\":\"%s\"}".formatted(id, state))
            .toList();
    return Files.write(dir.resolve(state + first + ".jsonl"), rows).toString();
  }

  private void killDuring(String statements, String breakpoint) throws Exception {
    Debugger node = cluster.debug(NODE);
    try (Sql sql = cluster.connectSql()) {
      var state = node.runUntil(breakpoint, () -> sql.start(statements));
      cluster.killAndUpgrade();
      assertThat(state.get()).as("a lost connection").isEqualTo("08006");
    }
  }

  /** Also kills the command, so that the servers must end its operation by themselves. */
  private void killDuringCommand(Debugger server, String breakpoint, String... arguments)
      throws Exception {
    Process command = server.runUntil(breakpoint, () -> cluster.startReleasedCommand(arguments));
    assertThat(command.destroyForcibly().waitFor()).isNotZero();
    cluster.killAndUpgrade();
  }

  private void awaitNoClosedOrHiddenTable() {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> {
          try (IsochroneClient client = connect()) {
            assertThat(client.directory().sqlTables().inLoads()).isEmpty();
          }
        });
  }

  private IsochroneClient connect() throws Exception {
    return IsochroneClient.connect(cluster.deployment().clientConfig().withTimeout(TIMEOUT));
  }

  /** Reads and writes all rows, before and after the end of the upgrade. */
  private void verifyItems(String state) throws Exception {
    assertItems(state);
    String unused = cluster.command("verify", "--timeout", "60");
    unused = cluster.command("import", "items", writeRows(1, ROWS, "upgraded"));
    cluster.finalizeUpgrade();
    assertItems("upgraded");
    unused = cluster.command("import", "items", writeRows(1, ROWS, "final"));
    assertItems("final");
  }

  private void assertItems(String state) throws Exception {
    Path rows = Files.createTempDirectory(dir, "export").resolve("rows.jsonl");
    var _ = cluster.command("export", "items", rows.toString(), "--timeout", "60");
    assertThat(Files.readAllLines(rows))
        .containsExactlyInAnyOrderElementsOf(
            Files.readAllLines(Path.of(writeRows(1, ROWS, state))));
  }
}
