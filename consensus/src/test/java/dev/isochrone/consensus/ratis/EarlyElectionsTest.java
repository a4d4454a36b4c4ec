package dev.isochrone.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.consensus.MemberId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class EarlyElectionsTest {
  private static final MemberId FIRST = new MemberId("m0");

  /** Ratis alone would wait for hours. */
  private static final GroupConfig PATIENT =
      new GroupConfig(
          Duration.ofSeconds(2),
          Duration.ofDays(1),
          Duration.ofSeconds(1),
          RatisGroupContractTest.CONFIG.entryBytesMax(),
          Long.MAX_VALUE);

  @Test
  void election_leadersStreamsEnd_needsNoRandomTimeout(@TempDir Path directory) throws IOException {
    try (RatisNodes nodes =
            new RatisNodes(
                3, directory, RatisGroupContractTest.CONFIG, EarlyElectionsTest::onlyFirstStands);
        RatisGroupHarness harness = new RatisGroupHarness(nodes)) {
      harness.until(
          "all follow the first member",
          () ->
              harness.members().stream()
                  .allMatch(member -> harness.group(member).commitIndex() >= 0));
      assertThat(harness.group(FIRST).leader()).contains(FIRST);

      harness.stop(FIRST);

      harness.until(
          "another leader",
          () -> harness.members().stream().anyMatch(member -> harness.group(member).isLeader()));
    }
  }

  @Test
  void election_onlyMember_needsNoTimeout(@TempDir Path directory) throws IOException {
    try (RatisNodes nodes = new RatisNodes(1, directory, PATIENT, config -> config);
        RatisGroupHarness harness = new RatisGroupHarness(nodes)) {
      harness.until("it leads", () -> harness.group(FIRST).isLeader());
    }
  }

  private static RatisConfig onlyFirstStands(RatisConfig config) {
    return config.listen().id().equals(FIRST)
        ? config
        : RatisConfig.of(config.listen(), config.directory(), PATIENT);
  }
}
