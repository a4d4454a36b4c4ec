package dev.isochrone.chaos.drill;

import static dev.isochrone.chaos.drill.DrillTestCluster.withoutTimeLimits;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs what {@code isochrone chaos run --all} does not, on one cluster of three regions. How long
 * clients wait depends on the machine, so here the waits are only figures in the reports.
 */
@Tag("full")
@Tag("processes")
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

  /** Seeds of random drills that once found a bug. */
  @ParameterizedTest
  @ValueSource(longs = 2037)
  void randomDrill_thatOnceFailed_passes(long seed) throws Exception {
    Drill drill = RandomDrill.generate(seed, /* regions= */ 3, /* proxies= */ true);

    DrillRun.DrillResult result = cluster.run(withoutTimeLimits(drill), drill.name());

    leaderships.addAll(result.leaderships());
    List<CheckResult> results = result.record().checkResults();
    assertThat(DrillTestCluster.failed(results)).as("%s", results).isEmpty();
    assertThat(results).hasSizeGreaterThan(5);
  }
}
