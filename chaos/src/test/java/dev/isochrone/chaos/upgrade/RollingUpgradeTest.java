package dev.isochrone.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.command.ExitCode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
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

  private static final String[] SERVERS = {
    "eu-west-controller",
    "eu-west-a",
    "eu-west-b",
    "eu-west-c",
    "us-east-a",
    "us-east-controller",
    "witness-controller"
  };

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path dir;

  static List<String> versionsWithSql() throws Exception {
    return Release.versionsFrom("0.3.0");
  }

  @ParameterizedTest
  @MethodSource("versionsWithSql")
  void upgrade_ofAllServersAndBack_answersAllRequestsAndKeepsAllRows(String version)
      throws Exception {
    try (ReleasedCluster cluster = createCluster(Release.build(version))) {
      createTables(cluster);

      try (ClientLoad load = new ClientLoad(cluster, dir)) {
        load.upgrade(SERVERS);
        load.downgrade("eu-west-a", "eu-west-controller");
        load.stopAndVerify();
      }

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

      try (ClientLoad load = new ClientLoad(cluster, dir)) {
        load.upgrade(SERVERS);
        load.downgrade("eu-west-a", "eu-west-b", "eu-west-controller");
        assertThat(cluster.run("upgrade", "finalize").output()).contains("earlier release");
        load.upgrade("eu-west-controller", "eu-west-b");
        requireNotFinal(cluster);
        load.upgrade("eu-west-a");
        cluster.finalizeUpgrade();
        for (String server : List.of("eu-west-a", "eu-west-controller")) {
          cluster.awaitFinalized(server);
          assertThat(cluster.startReleasedFails(server)).contains("keep this directory");
          load.awaitProgress();
        }
        load.stopAndVerify();
      }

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
}
