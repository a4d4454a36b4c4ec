package dev.isochrone.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.chaos.check.StrongReadChecker;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.drill.InstalledServers;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Level;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.history.Provenance;
import dev.isochrone.cli.ExitCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Upgrades a cluster of the released version server by server, goes back, upgrades again, and ends
 * the upgrade, as docs/operating/upgrade.md describes. Meanwhile a client of the release and one of
 * this build put and get rows. Every request must be answered, and the answers must agree with all
 * writes.
 */
@Tag("ci")
@Isolated
class RollingUpgradeTest {
  private static final List<String> REGIONS = ReleasedApiClient.REGIONS;

  private static final String TABLES =
      """
      %s:
        key: [{name: region, type: string}, {name: id, type: int64}]
        locality: regional-by-row
        partitioning: hash
      %s:
        key: [{name: region, type: string}, {name: id, type: int64}]
        locality: multi-master
        policy: vector
        partitioning: hash
      """
          .formatted(ReleasedApiClient.HOMED, ReleasedApiClient.MULTI_MASTER);

  /** A row that the clients don't write. */
  private static final String NOTE_KEY = REGIONS.get(0) + "/1000";

  private static final String NOTE = "written before the upgrade";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path dir;

  private final List<Operation> operations = new ArrayList<>();
  private int clients;

  /** The replacement of a server, by this build or by the release. */
  private record Step(String server, boolean isUpgrade) {
    static Step up(String server) {
      return new Step(server, /* isUpgrade= */ true);
    }

    static Step back(String server) {
      return new Step(server, /* isUpgrade= */ false);
    }

    void run(ReleasedCluster cluster) throws Exception {
      if (isUpgrade) {
        cluster.upgrade(server);
      } else {
        cluster.downgrade(server);
      }
    }
  }

  @Test
  @Timeout(1_800)
  void upgrade_serverByServerAndBack_answersAllRequestsAndKeepsAllRows() throws Exception {
    try (ReleasedCluster cluster =
        ReleasedCluster.create(Release.build(), dir.resolve("cluster"))) {
      createTables(cluster);

      replace(
          cluster,
          Step.up("eu-west-controller"),
          Step.up("eu-west-a"),
          Step.up("eu-west-b"),
          Step.up("eu-west-c"),
          Step.up("us-east-a"),
          Step.up("us-east-controller"),
          Step.up("witness-controller"));
      replace(
          cluster, Step.back("eu-west-a"), Step.back("eu-west-b"), Step.back("eu-west-controller"));
      assertThat(cluster.run("upgrade", "finalize").output()).contains("earlier release");
      replace(cluster, Step.up("eu-west-controller"), Step.up("eu-west-b"));
      requireNotFinal(cluster);
      replace(cluster, Step.up("eu-west-a"));
      finalizeUpgrade(cluster);
      replace(cluster, Step.up("eu-west-a"), Step.up("eu-west-controller"));

      String[] getNote = {"get", ReleasedApiClient.HOMED, NOTE_KEY};
      assertThat(cluster.releasedCommand(getNote)).contains(NOTE);
      assertThat(cluster.command(getNote)).contains(NOTE);
    }
  }

  private static void requireNotFinal(ReleasedCluster cluster) {
    ReleasedCluster.Result refused = cluster.run("upgrade", "finalize");
    assertThat(refused.exitCode()).isEqualTo(ExitCode.LATER.number());
    assertThat(refused.output())
        .contains("eu-west-a", "runs an earlier release")
        .doesNotContain("eu-west-b");
  }

  /** From then on, the release refuses the data directories, and the cluster uses new formats. */
  private static void finalizeUpgrade(ReleasedCluster cluster) throws Exception {
    assertThat(cluster.command("status")).contains("the upgrade is not final");
    assertThat(cluster.command("upgrade", "finalize")).contains("finalized");
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () -> assertThat(cluster.command("status")).doesNotContain("the upgrade is not final"));
    for (String server : List.of("eu-west-a", "eu-west-controller")) {
      cluster.awaitFinalized(server);
      assertThat(cluster.startReleasedFails(server)).contains("keep this directory");
    }
  }

  private void createTables(ReleasedCluster cluster) throws Exception {
    Path tables = Files.writeString(dir.resolve("tables.yaml"), TABLES);
    String unused = cluster.releasedCommand("table", "create", "-f", tables.toString());
    unused =
        cluster.releasedCommand(
            "put", ReleasedApiClient.HOMED, NOTE_KEY, "{\"note\": \"" + NOTE + "\"}");
  }

  /** Replaces servers under load. Then reads all rows with both clients and checks all answers. */
  private void replace(ReleasedCluster cluster, Step... steps) throws Exception {
    try (ClientProcess released = startClient(cluster, cluster.release().jars());
        ClientProcess current = startClient(cluster, InstalledServers.classPath())) {
      ClientProcess.awaitProgress(released, current);
      for (Step step : steps) {
        step.run(cluster);
        ClientProcess.awaitProgress(released, current);
      }
      released.stopLoad();
      current.stopLoad();
      cluster.awaitConvergence();
      operations.addAll(released.readAll());
      operations.addAll(current.readAll());
    }
    assertThat(operations).filteredOn(operation -> !operation.isAnswered()).isEmpty();
    assertThat(
            StrongReadChecker.check(
                new History(new Provenance("upgrade", 0, ""), operations, List.of()),
                Set.of(Level.STRONG, Level.REGION_STRONG)))
        .isInstanceOf(Verdict.Passed.class);
  }

  /** Starts a client. The clients of both releases take turns in the regions. */
  private ClientProcess startClient(ReleasedCluster cluster, String jars) throws Exception {
    int number = clients++;
    int region = (number + number / REGIONS.size()) % REGIONS.size();
    return ClientProcess.start(jars, cluster.endpoints(), REGIONS.get(region), number, dir);
  }
}
