package dev.isochrone.chaos.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.world.jvm.RareState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the seeds from 1 to {@code world.seeds}, in two JVMs at once. Their time is simulated, so
 * they can run in the background, and use the processors while other tests wait.
 */
@Tag("ci")
@Tag("background")
@Order(1)
class SimulationTest {
  private static final int SEEDS = Integer.getInteger("world.seeds", 4);

  /** Among so many seeds, several have an {@link Aim} that leads to each rare state. */
  private static final int SEEDS_FOR_ALL_STATES = 60;

  private static final List<SeedsRun.Result> RESULTS = new ArrayList<>();

  /** The first seed runs three times: in both new JVMs, and after other seeds. */
  @BeforeAll
  static void runSeeds(@TempDir Path dir) throws IOException, InterruptedException {
    try (SeedsRun lower = new SeedsRun(dir, List.of(), "1-" + SEEDS / 2 + ",1");
        SeedsRun upper = new SeedsRun(dir, List.of(), "1," + (SEEDS / 2 + 1) + "-" + SEEDS)) {
      RESULTS.addAll(lower.await());
      RESULTS.addAll(upper.await());
    }
  }

  @Test
  void seeds_pass() {
    assertThat(RESULTS).hasSize(SEEDS + 2);
    assertThat(RESULTS.stream().filter(result -> !result.hasPassed()).map(SeedsRun.Result::text))
        .isEmpty();
  }

  @Test
  void seed_onABusyMachine_repeatsItsTrace() {
    List<String> traces =
        RESULTS.stream().filter(result -> result.seed() == 1).map(SeedsRun.Result::trace).toList();

    assertThat(traces).hasSize(3).containsOnly(traces.get(0));
    assertThat(RESULTS.stream().map(SeedsRun.Result::trace).distinct()).hasSize(SEEDS);
  }

  @Test
  void seeds_reachTheRareStates() {
    List<RareState> missed = new ArrayList<>();
    for (RareState state : RareState.values()) {
      long count =
          RESULTS.stream()
              .filter(result -> result.hasReached(state))
              .map(SeedsRun.Result::seed)
              .distinct()
              .count();
      System.out.println("%s of %s seeds: %s".formatted(count, SEEDS, state.description()));
      if (count == 0) {
        missed.add(state);
      }
    }

    assertThat(missed)
        .hasSizeLessThan(SEEDS < SEEDS_FOR_ALL_STATES ? RareState.values().length : 1);
  }
}
