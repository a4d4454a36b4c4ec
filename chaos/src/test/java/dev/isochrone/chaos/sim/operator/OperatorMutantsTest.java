package dev.isochrone.chaos.sim.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.isochrone.chaos.drill.MutatedClass;
import dev.isochrone.chaos.sim.SimulationScheduler;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The random operator finds planted bugs, if it has the actions that they need. */
@Tag("full")
class OperatorMutantsTest {
  /** Some bugs show in only one seed of thirty. */
  private static final int SEEDS = 300;

  private static final Logger LOG = LoggerFactory.getLogger(OperatorMutantsTest.class);

  /** Runs seeds until one fails. It is loaded together with the mutated class. */
  public record Search(long first, String actions) implements Runnable {
    @Override
    public void run() {
      LongStream.range(first, first + SEEDS).forEach(this::run);
    }

    void run(long seed) {
      Set<Action> allowed =
          Stream.of(actions.split(" ")).map(Action::valueOf).collect(Collectors.toSet());
      SimulationScheduler unused = OperatorRun.run(seed, allowed);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "FAILOVER_UNHEARD, FAIL_OVER ISOLATE, a row had two homes",
    "FORGOTTEN_UNFENCED, LEASES ISOLATE FORGET, a fenced region served",
    "LATE_WRITES_LEFT_TO_HEIR, FAIL_OVER CUT_LINK FORGET, an acknowledged write vanished",
    "HEIR_FORGOTTEN_AT_ONCE, LOSE_HEIR, a strong read was stale",
    "LOST_ROWS_GIVEN_UP, OLDER_DISKS FAIL_OVER FAIL_BACK, has different copies|vanished",
    // Harmless actions make failovers rarer; only one that stays alone has to match its preview.
    "MOVES_NOT_PREVIEWED, MOVE CUT_LINK PAUSE_LINK RESUME_LINK FAIL_OVER FAIL_BACK ROTATE_KEY ACCEPT_LOSS, lost more than its preview said",
    "ROWS_NOT_TAKEN_BACK, SPLIT MERGE, has different copies|vanished"
  })
  void run_withMutant_fails(
      MutatedClass mutant, String actions, String violation, @TempDir Path dir) throws Exception {
    search(mutant, 1, actions, violation, dir);
  }

  @ParameterizedTest
  @CsvSource({
    "RANGES_UNVALIDATED, MOVE, PHANTOM|SERIALIZABLE",
    "RANGES_UNLOCKED, MOVE, PHANTOM|SERIALIZABLE",
    "READS_UNVALIDATED, MOVE, SERIALIZABLE",
    "SNAPSHOTS_UNMARKED, WRONG_CLOCK, TOTAL_WRONG|SERIALIZABLE",
    "SNAPSHOTS_PASS_PREPARES, DOUBT, TOTAL_WRONG|SERIALIZABLE|PHANTOM",
    "STRONG_READS_PASS_PREPARES, DOUBT, SERIALIZABLE",
    "FREEZE_RECEIVED_BY_CLOSED, MOVE_TRANSACTIONAL DOUBT, TOTAL_WRONG|LOST|SERIALIZABLE|TORN|DIVERGE|PHANTOM",
    "PREPARES_RESOLVED, DOUBT, TOTAL_WRONG in the copies|a safe time has passed a prepare",
    "OWN_PREPARES_SAFE, MOVE_TRANSACTIONAL DOUBT, a safe time has passed a prepare",
    "ANSWERED_BEFORE_DECISIONS, MOVE, STALE_READ|TOTAL_WRONG|LOST|TORN",
    "DOUBTS_ABORTED, DOUBT, TOTAL_WRONG|TORN|LOST|PHANTOM",
    // The store itself refuses a late write to slots that a fork drops.
    "PREPARES_LEFT_BY_SPLIT, SPLIT MERGE DOUBT, TOTAL_WRONG|TORN|LOST|PHANTOM|SERIALIZABLE|a flush has failed",
    "PREPARES_LEFT_BY_DEPARTURE, REMOVE DOUBT, TOTAL_WRONG|TORN|LOST|PHANTOM",
    "CUT_NOT_REVERTED, FAIL_OVER_TO_STANDBYS DOUBT PAUSE CUT_LINK, TOTAL_WRONG|a failover has",
    "INTENTS_NOT_COMPLETED, FAIL_OVER_TO_STANDBYS DOUBT PAUSE CUT_LINK, TOTAL_WRONG|a failover has|append vanished",
    "HEIRS_NOT_AVOIDED, LOSE_STANDBY, TOTAL_WRONG|a failover has",
    "READS_BEYOND_CUT, LOSE_STANDBY, TOTAL_WRONG|a failover has"
  })
  void run_withMutantOfTransactions_fails(
      MutatedClass mutant, String actions, String violation, @TempDir Path dir) throws Exception {
    search(mutant, OperatorRun.TRANSACTIONS_FROM, actions, violation, dir);
  }

  @ParameterizedTest
  @CsvSource({
    "NOTHING_HANDED_OVER, RELOCATE, different copies|vanished|was stale|too low",
    "NOTHING_FORGOTTEN, RELOCATE, was not forgotten",
    "BORDERS_OPEN, RELOCATE, has crossed a border"
  })
  void run_withMutantOfRelocations_fails(
      MutatedClass mutant, String actions, String violation, @TempDir Path dir) throws Exception {
    search(mutant, Play.DOMAINS.firstSeed(), actions, violation, dir);
  }

  @Test
  void run_withMutantOfFeeds_fails(@TempDir Path dir) throws Exception {
    search(
        MutatedClass.FEEDS_PASS_PARTITIONS,
        Play.FEEDS.firstSeed(),
        "SPLIT",
        "a change|a mirror",
        dir);
  }

  private static void search(
      MutatedClass mutant, long first, String actions, String violation, Path dir)
      throws Exception {
    String classPath = System.getProperty("java.class.path");
    List<URL> urls = new ArrayList<>(List.of(mutant.compile(dir, classPath).toUri().toURL()));
    for (String entry : classPath.split(File.pathSeparator, -1)) {
      urls.add(Path.of(entry).toUri().toURL());
    }

    try (URLClassLoader loader =
        new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      Runnable search =
          (Runnable)
              loader
                  .loadClass(Search.class.getName())
                  .getConstructor(long.class, String.class)
                  .newInstance(first, actions);

      Throwable failure = catchThrowable(search::run);

      assertThat(failure).message().containsPattern("^seed .*(" + violation + ")");
      long seed = Long.parseLong(String.valueOf(failure.getMessage()).split("[ :]", -1)[1]);
      LOG.info("seed {} finds {}", seed, mutant);
      new Search(first, actions).run(seed); // The product itself passes.
    }
  }
}
