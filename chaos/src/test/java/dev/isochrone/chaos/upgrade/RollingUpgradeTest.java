package dev.isochrone.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.check.StrongReadChecker;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.drill.InstalledServers;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Level;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.history.Provenance;
import dev.isochrone.cli.command.ExitCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Upgrades a cluster of a released version server by server, and goes back, as
 * docs/operating/upgrade.md describes. Meanwhile the clients of all releases and of this build put
 * and get rows. Every request must be answered, and the answers must agree with all writes.
 */
@Tag("full")
@Tag("processes")
@Timeout(1_800)
class RollingUpgradeTest {
  private static final List<String> REGIONS = ReleasedApiClient.REGIONS;

  /** A row that the clients don't write. */
  private static final String NOTE_KEY = REGIONS.get(0) + "/1000";

  private static final String NOTE = "written before the upgrade";

  private static final Step[] UPGRADE_OF_ALL = {
    Step.up("eu-west-controller"),
    Step.up("eu-west-a"),
    Step.up("eu-west-b"),
    Step.up("eu-west-c"),
    Step.up("us-east-a"),
    Step.up("us-east-controller"),
    Step.up("witness-controller")
  };

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path dir;

  private final List<Operation> operations = new ArrayList<>();
  private int clientsStarted;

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

  static List<String> versionsWithSql() throws Exception {
    return Release.versionsFrom("0.3.0");
  }

  @ParameterizedTest
  @MethodSource("versionsWithSql")
  void upgrade_ofAllServersAndBack_answersAllRequestsAndKeepsAllRows(String version)
      throws Exception {
    try (ReleasedCluster cluster = createCluster(Release.build(version))) {
      createTables(cluster);

      replace(cluster, UPGRADE_OF_ALL);
      replace(cluster, Step.back("eu-west-a"), Step.back("eu-west-controller"));

      requireNote(cluster);
    }
  }

  /** The release must read what this build defines, and both must obey it. */
  @ParameterizedTest
  @MethodSource("versionsWithSql")
  void upgrade_withDdlInAMixedClusterAndBackAndToItsEnd_keepsAllSqlObjects(String version)
      throws Exception {
    try (ReleasedCluster cluster =
        ReleasedCluster.create(
            Release.build(version), dir.resolve("cluster"), Map.of("eu-west", List.of("a")))) {
      Shop shop = new Shop(cluster);
      shop.create();
      cluster.upgrade("eu-west-a");
      shop.alter("new_node");
      cluster.upgrade("eu-west-controller");
      shop.alter("all_new");

      cluster.downgrade("eu-west-a");
      shop.alter("new_controller");
      cluster.downgrade("eu-west-controller");
      shop.verifyAltered("all_new");

      cluster.upgrade("eu-west-controller");
      cluster.upgrade("eu-west-a");
      cluster.finalizeUpgrade();
      cluster.awaitFinalized("eu-west-a");
      assertThat(cluster.startReleasedFails("eu-west-a")).contains("data of a later release");
      shop.verifyAltered("new_node");
    }
  }

  @Test
  void upgrade_fromFirstReleaseAndBackAndToItsEnd_answersAllRequestsAndKeepsAllRows()
      throws Exception {
    try (ReleasedCluster cluster = createCluster(Release.build("0.1.0"))) {
      createTables(cluster);

      replace(cluster, UPGRADE_OF_ALL);
      replace(
          cluster, Step.back("eu-west-a"), Step.back("eu-west-b"), Step.back("eu-west-controller"));
      assertThat(cluster.run("upgrade", "finalize").output()).contains("earlier release");
      replace(cluster, Step.up("eu-west-controller"), Step.up("eu-west-b"));
      requireNotFinal(cluster);
      replace(cluster, Step.up("eu-west-a"));
      cluster.finalizeUpgrade();
      for (String server : List.of("eu-west-a", "eu-west-controller")) {
        cluster.awaitFinalized(server);
        assertThat(cluster.startReleasedFails(server)).contains("keep this directory");
      }
      replace(cluster, Step.up("eu-west-a"), Step.up("eu-west-controller"));

      requireNote(cluster);
    }
  }

  private ReleasedCluster createCluster(Release release) throws Exception {
    return ReleasedCluster.create(
        release,
        dir.resolve("cluster"),
        Map.of("eu-west", List.of("a", "b", "c"), "us-east", List.of("a")));
  }

  private static void requireNote(ReleasedCluster cluster) throws Exception {
    String[] getNote = {"get", ReleasedApiClient.HOMED, NOTE_KEY};
    assertThat(cluster.releasedCommand(getNote)).contains(NOTE);
    assertThat(cluster.command(getNote)).contains(NOTE);
  }

  private static void requireNotFinal(ReleasedCluster cluster) {
    ReleasedCluster.Result refused = cluster.run("upgrade", "finalize");
    assertThat(refused.exitCode()).isEqualTo(ExitCode.LATER.number());
    assertThat(refused.output())
        .contains("eu-west-a", "runs an earlier release")
        .doesNotContain("eu-west-b");
  }

  private static void createTables(ReleasedCluster cluster) throws Exception {
    cluster.createTables();
    var _ =
        cluster.releasedCommand(
            "put", ReleasedApiClient.HOMED, NOTE_KEY, "{\"note\": \"" + NOTE + "\"}");
  }

  /** Replaces servers under load. Then reads all rows with all clients and checks all answers. */
  private void replace(ReleasedCluster cluster, Step... steps) throws Exception {
    List<ClientProcess> clients = new ArrayList<>();
    try {
      for (String version : Release.versions()) {
        clients.add(startClient(cluster, Release.build(version).jars()));
      }
      clients.add(startClient(cluster, InstalledServers.classPath()));
      ClientProcess.awaitProgress(clients);
      for (Step step : steps) {
        step.run(cluster);
        ClientProcess.awaitProgress(clients);
      }
      for (ClientProcess client : clients) {
        client.stopLoad();
      }
      cluster.awaitConvergence();
      for (ClientProcess client : clients) {
        operations.addAll(client.readAll());
      }
    } finally {
      clients.forEach(ClientProcess::close);
    }
    assertThat(operations).filteredOn(operation -> !operation.isAnswered()).isEmpty();
    assertThat(
            StrongReadChecker.check(
                new History(new Provenance("upgrade", 0, ""), operations, List.of()),
                Set.of(Level.STRONG, Level.REGION_STRONG)))
        .isInstanceOf(Verdict.Passed.class);
  }

  /** Starts a client. The clients of each version take turns in the regions. */
  private ClientProcess startClient(ReleasedCluster cluster, String jars) throws Exception {
    int number = clientsStarted++;
    int versions = Release.versions().size() + 1;
    int region = (number / versions + number % versions) % REGIONS.size();
    return ClientProcess.start(jars, cluster.endpoints(), REGIONS.get(region), number, dir);
  }
}
