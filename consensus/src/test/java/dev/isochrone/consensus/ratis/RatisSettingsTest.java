package dev.isochrone.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Read;
import org.junit.jupiter.api.Test;

/**
 * Checks that the settings for durability, ordering and reads are set explicitly and do not depend
 * on Ratis' defaults.
 */
class RatisSettingsTest {
  private static final GroupConfig LARGE_ENTRIES =
      new GroupConfig(
          Duration.ofMillis(500),
          Duration.ofSeconds(1),
          Duration.ofSeconds(2),
          6 * 1024 * 1024,
          /* keptEntriesMax= */ Long.MAX_VALUE);

  private final RatisConfig config = config(GroupConfig.DEFAULT);
  private final RaftProperties properties = RatisSettings.of(config);

  @Test
  void durabilitySettings_areStrict() {
    assertThat(Log.unsafeFlushEnabled(properties)).isFalse();
    assertThat(Log.asyncFlushEnabled(properties)).isFalse();
    assertThat(Log.useMemory(properties)).isFalse();
    assertThat(Log.appendEntriesComposeEnabled(properties)).isFalse();
    assertThat(Log.corruptionPolicy(properties)).isEqualTo(Log.CorruptionPolicy.EXCEPTION);
  }

  @Test
  void directories_areBelowConfiguredDirectory() {
    Path ours = config.directory().toAbsolutePath();
    assertThat(RaftServerConfigKeys.storageDir(properties))
        .allSatisfy(dir -> assertThat(dir.toPath().toAbsolutePath()).startsWithRaw(ours));
    assertThat(RaftServerConfigKeys.removedGroupsDir(properties).toPath().toAbsolutePath())
        .startsWithRaw(ours);
  }

  /**
   * Ratis' defaults are below the temporary directory, which may be emptied when the machine
   * restarts.
   */
  @Test
  void directories_areNotTemporary() {
    Path temporary = Path.of("/tmp");
    assertThat(RaftServerConfigKeys.storageDir(properties))
        .isNotEmpty()
        .allSatisfy(
            dir -> assertThat(dir.toPath().toAbsolutePath().startsWith(temporary)).isFalse());
    assertThat(
            RaftServerConfigKeys.removedGroupsDir(properties)
                .toPath()
                .toAbsolutePath()
                .startsWith(temporary))
        .isFalse();
  }

  @Test
  void freeSpaceMin_isZeroSoThatFullDisksStart() {
    assertThat(RaftServerConfigKeys.storageFreeSpaceMin(properties).getSize()).isZero();
  }

  @Test
  void lease_isEnabledWithHeartbeatCheck() {
    assertThat(Read.option(properties)).isEqualTo(Read.Option.LINEARIZABLE);
    assertThat(Read.leaderLeaseEnabled(properties)).isTrue();
    assertThat(Read.leaderHeartbeatCheckEnabled(properties)).isTrue();
  }

  @Test
  void clientThreadPool_hasOneThread() {
    assertThat(RaftServerConfigKeys.ThreadPool.clientCached(properties)).isFalse();
    assertThat(RaftServerConfigKeys.ThreadPool.clientSize(properties)).isEqualTo(1);
  }

  @Test
  void bufferLimits_fitTheLargestEntry() {
    for (GroupConfig groups : new GroupConfig[] {GroupConfig.DEFAULT, LARGE_ENTRIES}) {
      RaftProperties fitted = RatisSettings.of(config(groups));
      long limit = Log.Appender.bufferByteLimit(fitted).getSize();
      assertThat(limit).isGreaterThan(groups.entryBytesMax());
      assertThat(Log.writeBufferSize(fitted).getSize()).isGreaterThan(limit);
    }
  }

  @Test
  void snapshotsAndPurging_areNotAutomatic() {
    assertThat(Log.Appender.installSnapshotEnabled(properties)).isFalse();
    assertThat(RaftServerConfigKeys.Snapshot.autoTriggerEnabled(properties)).isFalse();
    assertThat(Log.purgeUptoSnapshotIndex(properties)).isFalse();
  }

  @Test
  void config_invalidLimits_areRejected() {
    assertThatThrownBy(() ->
            new RatisConfig(
                config.listen(), config.directory(), config.groups(), 1, 1, 1, 1, Optional.empty()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("pendingBytesMax");
  }

  private static RatisConfig config(GroupConfig groups) {
    Member listen = new Member(new MemberId("m0"), "127.0.0.1", 1);
    return RatisConfig.of(listen, Path.of("/var/lib/isochrone/raft"), groups);
  }
}
