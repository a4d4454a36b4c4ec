package dev.isochrone.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.server.encryption.WrappingKeys;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Takes the {@link Tenants} of the latest release, and their backup, through an upgrade. */
@Tag("ci")
@Tag("processes")
@Timeout(900)
class ReleasedTenantsTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path dir;

  /**
   * At the kill, us-east has written its half of the move, and eu-west has only prepared its half.
   */
  @Test
  void start_afterKillDuringMove_completesItAndUsesAllObjects() throws Exception {
    try (ReleasedCluster cluster = createCluster("cluster")) {
      Tenants tenants = new Tenants(cluster);
      tenants.create();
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
  }

  /** The backup has one move in its scan, and the opposite move in its feed. */
  @Tag("full")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restore_backupOfReleaseIntoEmptyCluster_usesAllObjects(boolean isFinal) throws Exception {
    String place = dir.resolve("backup").toString();
    String key = WrappingKeys.createFile(dir.resolve("key")).toString();
    try (ReleasedCluster source = createCluster("source");
        Sql sql = source.connectSql()) {
      new Tenants(source).create();
      for (String home : List.of(Tenants.EU, Tenants.US)) {
        sql.run(Tenants.move("bob", home));
        String unused =
            source.releasedCommand(
                "backup", "run", "--once", "--to", place, "--key", key, "--timeout", "60");
      }
    }
    try (ReleasedCluster target = createCluster("target")) {
      target.killAndUpgrade();
      if (isFinal) {
        target.finalizeUpgrade();
      }

      String unused = target.command("restore", "--from", place, "--key", key, "--timeout", "60");

      Tenants tenants = new Tenants(target);
      tenants.verify();
      tenants.addChildTable("notes");
    }
  }

  private ReleasedCluster createCluster(String name) throws Exception {
    return ReleasedCluster.create(Release.latest(), dir.resolve(name), Tenants.ZONES);
  }
}
