package dev.isochrone.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.server.encryption.WrappingKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Takes the {@link Tenants} of the latest release, and their backup, through an upgrade. The first
 * three tests are the stages of one cluster. The last one restores the backup of the first.
 */
@Tag("ci")
@Tag("processes")
@Timeout(900)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init") // createWithRelease sets the fields.
class ReleasedTenantsTest {
  private ReleasedCluster cluster;
  private Tenants tenants;
  private String place;
  private String key;

  @BeforeAll
  void createWithRelease(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path dir) throws Exception {
    place = dir.resolve("backup").toString();
    key = WrappingKeys.createFile(dir.resolve("key")).toString();
    cluster = createCluster(dir.resolve("cluster"));
    tenants = new Tenants(cluster);
    tenants.create();
  }

  @AfterAll
  void stop() throws IOException {
    if (cluster != null) {
      cluster.close();
    }
  }

  /** The backup has one move in its scan, and the opposite move in its feed. */
  @Tag("full")
  @Order(1)
  @Test
  void backUp_withReleaseAfterEachMove_succeeds() throws Exception {
    try (Sql sql = cluster.connectSql()) {
      for (String home : List.of(Tenants.EU, Tenants.US)) {
        sql.run(Tenants.move("bob", home));
        var _ =
            cluster.releasedCommand(
                "backup", "run", "--once", "--to", place, "--key", key, "--timeout", "60");
      }
    }

    assertThat(cluster.release().isochrone("backup", "list", "--from", place, "--key", key))
        .contains("tenants");
  }

  /** Statements and commits travel between a region of the release and one of this build. */
  @Order(2)
  @Test
  void rollingUpgrade_ofOneRegionAndBack_keepsTenantsUsable() throws Exception {
    cluster.upgrade("eu-west-controller");
    cluster.upgrade("eu-west-a");
    tenants.addChildTable("drafts");
    tenants.verify();

    cluster.downgrade("eu-west-a");
    cluster.downgrade("eu-west-controller");
    tenants.verify();
    tenants.verifyChildTable("drafts");
  }

  /**
   * At the kill, us-east has written its half of the move, and eu-west has only prepared its half.
   */
  @Tag("full")
  @Order(3)
  @Test
  void start_afterKillDuringMove_completesItAndUsesAllObjects() throws Exception {
    Debugger node = cluster.debug("eu-west-a");
    try (Sql sql = cluster.connectSql(Tenants.EU)) {
      sql.run(Tenants.move("bob", Tenants.EU));
      var move =
          node.runUntil(
              "coordinator.Commit#decide", () -> sql.start(Tenants.move("bob", Tenants.US)));

      cluster.killAndUpgrade();

      assertThat(move.get()).as("a lost connection").isEqualTo("08006");
    }
    tenants.verify();
    cluster.finalizeUpgrade();
    tenants.verify();
    tenants.addChildTable("notes");
  }

  @Tag("full")
  @Order(4)
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restore_backupOfReleaseIntoEmptyCluster_usesAllObjects(
      boolean isFinal, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path dir) throws Exception {
    cluster.close();
    try (ReleasedCluster target = createCluster(dir)) {
      target.killAndUpgrade();
      if (isFinal) {
        target.finalizeUpgrade();
      }

      var _ = target.command("restore", "--from", place, "--key", key, "--timeout", "60");

      Tenants restored = new Tenants(target);
      restored.verify();
      restored.addChildTable("notes");
    }
  }

  private static ReleasedCluster createCluster(Path dir) throws Exception {
    return ReleasedCluster.create(Release.latest(), dir, Tenants.ZONES);
  }
}
