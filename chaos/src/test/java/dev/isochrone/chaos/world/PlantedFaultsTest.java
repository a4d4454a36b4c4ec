package dev.isochrone.chaos.world;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.isochrone.chaos.drill.MutatedClass;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The seeds find planted faults, although no workload aims at them. The product once had the first
 * six. To save time, each search skips the seeds without one workload.
 */
@Tag("mutants")
@Tag("processes")
class PlantedFaultsTest {
  @ParameterizedTest
  @CsvSource({
    "COMPLETED_WRITES_LISTED, PAYMENTS",
    "FOREIGN_READS_UNAWAITED, PAYMENTS",
    "STRAYS_UNSEARCHED, SHOP",
    "FORMER_HOMES_OMITTED, BANK",
    "DOUBTS_UNRULED, BANK",
    "LISTENERS_STAY, BANK",
    "SNAPSHOTS_PASS_PREPARES, BANK",
    "INTENTS_NOT_COMPLETED, BANK",
    "PREPARES_RESOLVED, DIARY",
    "RANGES_UNVALIDATED, ROOMS",
    "READS_UNVALIDATED, LISTS"
  })
  void seeds_withPlantedFault_findIt(MutatedClass fault, Play play, @TempDir Path dir)
      throws IOException, InterruptedException {
    assumeTrue(
        ("seeds/" + fault).matches(System.getProperty("mutants", ".*")),
        "not selected by -Dmutants");
    Path mutated = fault.compile(dir, System.getProperty("java.class.path"));

    SeedsRun.Result found =
        lastOf(
            new SeedsRun(dir, List.of(mutated), "1-1000", "--playing=" + play, "--until-failure"));
    assertThat(found.hasPassed()).as("whether all seeds pass with the fault").isFalse();
    System.out.println(fault + ": " + found.text());

    SeedsRun.Result control = lastOf(new SeedsRun(dir, List.of(), Long.toString(found.seed())));
    assertThat(control.hasPassed()).as("without the fault: %s", control.text()).isTrue();
  }

  private static SeedsRun.Result lastOf(SeedsRun run) throws IOException, InterruptedException {
    try (run) {
      List<SeedsRun.Result> results = run.await();
      return results.get(results.size() - 1);
    }
  }
}
