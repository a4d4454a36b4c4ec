package dev.isochrone.chaos.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.drill.MutatedClass;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The seeds find faults that the product once had, although no workload aims at them. To save time,
 * each search skips the seeds without one workload.
 */
@Tag("full")
@Tag("processes")
class PlantedFaultsTest {
  @ParameterizedTest
  @CsvSource({
    "COMPLETED_WRITES_LISTED, PAYMENTS, listed as lost",
    "FOREIGN_READS_UNAWAITED, PAYMENTS, shipments of lost payments",
    "STRAYS_UNSEARCHED, SHOP, the lines of a moving order",
    "FORMER_HOMES_OMITTED, BANK, a new child table|children\\d",
    "DOUBTS_UNRULED, BANK, no progress in 45 s",
    "LISTENERS_STAY, BANK, a notification"
  })
  void seeds_withPlantedFault_findIt(
      MutatedClass fault, Play play, String violation, @TempDir Path dir)
      throws IOException, InterruptedException {
    Path mutated = fault.compile(dir, System.getProperty("java.class.path"));

    try (SeedsRun run =
        new SeedsRun(dir, List.of(mutated), "1-1000", "--playing=" + play, "--until-failure")) {
      List<SeedsRun.Result> results = run.await();
      SeedsRun.Result last = results.get(results.size() - 1);
      System.out.println("seed " + last.seed() + " finds " + fault);

      assertThat(last.text()).containsPattern(violation);
    }
  }
}
