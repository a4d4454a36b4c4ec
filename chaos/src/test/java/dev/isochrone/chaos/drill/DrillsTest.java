package dev.isochrone.chaos.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.check.PartitionLog;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.run.DrillRun;
import dev.isochrone.chaos.scenario.Drill;
import dev.isochrone.chaos.scenario.DrillCatalogue;
import dev.isochrone.chaos.scenario.RandomDrill;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the most productive drills on one cluster of three regions. {@code isochrone chaos run
 * --all} runs all of them. They check how long clients wait and servers take to recover, so no
 * other test may use the CPU at the same time.
 */
@Tag("ci")
@Isolated
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(600)
class DrillsTest {
  private final List<PartitionLog.Leadership> leaderships = new ArrayList<>();
  private DrillTestCluster cluster;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster =
        DrillTestCluster.start(
            dir.resolve("world"),
            InstalledServers.program(),
            DrillCatalogue.find("region-isolation").orElseThrow(),
            "ap-south",
            "eu-west",
            "us-east");
  }

  /** Checks logs and rows on the disks after all drills. */
  @AfterAll
  void checkDisks(@TempDir Path scratch) throws Exception {
    if (cluster == null) {
      return; // Toxiproxy is missing, so no cluster was started.
    }
    try (DrillTestCluster closing = cluster) {
      List<CheckResult> results = closing.checkDisks(leaderships, scratch);

      assertThat(DrillTestCluster.failed(results)).as("%s", results).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"region-isolation", "leader-kill", "stale-leader", "empty-disk"})
  void drill_passes(String name) throws Exception {
    assertPasses(DrillCatalogue.find(name).orElseThrow().inOneRound());
  }

  /** Seeds of random drills that once found a bug. */
  @Tag("full")
  @ParameterizedTest
  @ValueSource(longs = 2037)
  void randomDrill_thatOnceFailed_passes(long seed) throws Exception {
    assertPasses(RandomDrill.generate(seed, /* regions= */ 3, /* proxies= */ true));
  }

  private void assertPasses(Drill drill) throws Exception {
    DrillRun.DrillResult result = cluster.run(drill, drill.name());

    leaderships.addAll(result.leaderships());
    List<CheckResult> results = result.record().checkResults();
    assertThat(DrillTestCluster.failed(results)).as("%s", results).isEmpty();
    assertThat(results).hasSizeGreaterThan(5);
  }
}
